# Sourced by the other scripts: installs what is missing, configures and builds. Quiet and quick when there is
# nothing to do. Never removes a package.
# shellcheck shell=bash

squall_root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# What a build needs beside its tools (check_tools), as Debian and Ubuntu name it.
squall_packages=(
  ninja-build ccache git libc6-dev
  libboost-dev libboost-filesystem-dev
  libfmt-dev nlohmann-json3-dev libcli11-dev zlib1g-dev libsqlite3-dev libtomlplusplus-dev libre2-dev
  libgtest-dev libgmock-dev librapidcheck-dev
)

# with_huge_pages COMMAND...: transparent huge pages spare compilers page faults. Systems under test must not
# inherit this setting.
with_huge_pages() {
  GLIBC_TUNABLES=glibc.malloc.hugetlb=1${GLIBC_TUNABLES:+:$GLIBC_TUNABLES} "$@"
}

# In a build directory: empty, or the reason why report.html could not be bundled.
npm_status=harness/verdict/report/web/npm.status

# install_missing PACKAGE... returns 3 when they cannot be installed, 4 where packages are not Debian's.
install_missing() {
  local package missing=()
  for package in "$@"; do
    # A Rust or Go that came from elsewhere serves as well, and Debian's could be in conflict with it.
    case $package in
      cargo | rustfmt) command -v "$package" >/dev/null && continue ;;
      golang-go) [[ $(GOTOOLCHAIN=local go version 2>/dev/null) =~ \ go1\.(19|[2-9][0-9]) ]] && continue ;;
    esac
    [ "$(dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  if ! command -v apt-get >/dev/null; then
    # Other distributions name them differently; the build says what it does not find.
    echo "squall: no apt-get here; install what Debian calls: ${missing[*]}" >&2
    return 4
  fi
  local as_root=()
  if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null; then
      echo "squall: these packages are missing and there is no sudo to install them: ${missing[*]}" >&2
      return 3
    fi
    as_root=(sudo)
  fi
  echo "squall: installing ${missing[*]}" >&2
  local log
  log=$(mktemp)
  # --no-remove: rather fail than take something away from the user. Another installation may hold apt's locks, so a
  # failed update is no error, and the installation waits.
  if ! { { [ -n "${apt_updated:-}" ] || "${as_root[@]}" apt-get update -q || true; } && apt_updated=yes &&
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
      apt-get install -y --no-install-recommends --no-remove -o DPkg::Lock::Timeout=120 \
      "${missing[@]}"; } >"$log" 2>&1; then
    echo "squall: could not install ${missing[*]}; apt-get said:" >&2
    tail -n 20 "$log" >&2
    rm -f "$log"
    return 3
  fi
  rm -f "$log"
}

# has_version LEAST COMMAND...: whether the first number that the command prints is at least LEAST.
has_version() {
  [[ $("${@:2}" 2>/dev/null) =~ [0-9]+(\.[0-9]+)* ]] && printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort -VC
}

# check_tools: Debian's versions of these are too old, so apt cannot install them. CMake checks a compiler in CXX.
check_tools() {
  local missing=()
  [ -n "${CXX:-}" ] || has_version 16 c++ -dumpversion || missing+=("GCC 16")
  has_version 4.4 cmake --version || missing+=("CMake 4.4")
  has_version 3.15 python3 --version || missing+=("Python 3.15")
  [ ${#missing[@]} -gt 0 ] || return 0
  printf 'squall: the build needs %s or later on PATH\n' "${missing[@]}" >&2
  echo "squall: scripts/provide-tools can install them (docs/guides/install.md)" >&2
  return 3
}

# ready_to_build: installs what a build needs, where there is going to be one.
ready_to_build() {
  may_build || return 0
  check_tools || return
  install_missing "${squall_packages[@]}" || [ $? -eq 4 ] || return 3
  # These are optional, so their installation is also tried once: libfuse3 for disk faults, libssl for TLS, and
  # libmimalloc for a faster compiler.
  local library
  for library in libfuse3 libssl libmimalloc; do
    if [ ! -f "$squall_root/build/$library.tried" ]; then
      install_missing "$library-dev" || true
      mkdir -p "$squall_root/build" && touch "$squall_root/build/$library.tried"
    fi
  done
}

# may_build: whether this user can write what a build writes.
may_build() {
  local directory=$squall_root/build
  [ -d "$directory" ] || directory=$squall_root
  [ -w "$directory" ]
}

# is_built PRESET: whether that build has its own squall, and not only a link to the quick one.
is_built() {
  [ -x "$squall_root/build/$1/bin/squall" ] && [ ! -L "$squall_root/build/$1/bin/squall" ]
}

# build_preset PRESET [-DNAME:TYPE=VALUE] TARGET...: configures if necessary, then builds. It shows progress, and the
# output on failure. A second call waits for the first one. Whoever may not write here runs what was built.
build_preset() {
  if ! may_build; then
    if [ -x "$squall_root/build/$1/bin/squall" ]; then
      is_built "$1" || echo "squall: using the slower quick build, because $(id -un) may not build here" >&2
      return 0
    fi
    echo "squall: $squall_root is not built, and $(id -un) may not write there; build it as its owner, or clone it" >&2
    return 3
  fi
  mkdir -p "$squall_root/build"
  local lock result=0
  exec {lock}>"$squall_root/build/lock"
  if ! flock --nonblock "$lock"; then
    echo "squall: waiting for another build of this checkout" >&2
    flock "$lock"
  fi
  # The lock is closed in the build: what that leaves running must not keep it.
  (exec {lock}>&- && build_locked "$@") || result=$?
  if is_built quick && ! is_built release; then
    link_quick_programs || result=$?
  fi
  exec {lock}>&-
  return "$result"
}

# provide_clang: installs the compiler of the quick build, unless one on PATH fits. Without it, g++ is used.
provide_clang() {
  ! cmake -P "$squall_root/cmake/QuickCompiler.cmake" 2>/dev/null || return 0
  install_missing clang-22 lld-22 ||
    echo "squall: continuing without clang, so the build takes longer than estimated" >&2
}

# configure_preset PRESET [-DNAME:TYPE=VALUE]: does nothing if the build exists and has that setting.
configure_preset() {
  local directory=$squall_root/build/$1 log=$squall_root/build/$1.log
  if [ -f "$directory/build.ninja" ] && { [ $# -eq 1 ] || grep -qxF -- "${2#-D}" "$directory/CMakeCache.txt"; }; then
    return 0
  fi
  [ "$1" != quick ] || provide_clang
  echo "squall: configuring $1" >&2
  if ! (cd "$squall_root" && cmake --preset "$@") >"$log" 2>&1; then
    tail -n 40 "$log" >&2
    [ -f "$directory/build.ninja" ] || rm -rf "$directory"
    return 3
  fi
}

# announce_build PRESET. The figures are the CPU seconds of all programs and of the longest unit, on a 2.0 GHz core.
announce_build() {
  local total longest jobs estimate=
  case $1 in
    quick) total=460 longest=125 ;;
    release) total=1150 longest=160 ;;
  esac
  jobs=$(grep -sA1 '^pool squall_compile' "$squall_root/build/$1/CMakeFiles/rules.ninja" | tr -dc 0-9)
  if [ -n "${total:-}" ] && [ -n "$jobs" ]; then
    estimate="; the programs take about $((((total / jobs > longest ? total / jobs : longest) + 59) / 60)) minutes"
    estimate+=" with $jobs of this machine's cores"
  fi
  echo "squall: building $1 for the first time$estimate (log: build/$1.log)" >&2
}

# link_quick_programs: scripts of users rely on build/release being configured and having the programs after any call of
# scripts/squall. Until the optimized programs are built, links to the quick ones take their place.
link_quick_programs() {
  local name bin=$squall_root/build/release/bin
  configure_preset release && mkdir -p "$bin" || return
  for name in squall raft-node squall-disk squall-image libsquall_clock.so libsquall_disk.so; do
    [ -e "$bin/$name" ] || [ ! -e "$bin/../../quick/bin/$name" ] || ln -sf "../../quick/bin/$name" "$bin/$name"
  done
}

# copy_built_sources DIRECTORY: keeps raft/ as it was built. After an edit, `compare` can then still take the objects of
# its base from this build.
copy_built_sources() {
  [ -d "$squall_root/raft" ] && [ "$1/.ninja_deps" -nt "$1/built-from/stamp" ] || return 0
  rm -rf "$1/built-from"
  mkdir "$1/built-from" && cp -Rp "$squall_root/raft" "$1/built-from" && touch "$1/built-from/stamp"
}

build_locked() {
  local preset=$1 setting=()
  shift
  if [[ ${1:-} == -D* ]]; then
    setting=("$1")
    shift
  fi
  local directory=$squall_root/build/$preset log=$squall_root/build/$preset.log targets=()
  local target
  for target in "$@"; do
    targets+=(--target "$target")
  done
  configure_preset "$preset" "${setting[@]}" || return
  if ! is_built "$preset"; then
    [[ -f $directory/.built && $* != *squall_programs* ]] || announce_build "$preset"
    [ ! -d "$directory/bin" ] || find "$directory/bin" -lname '../../quick/*' -delete
  fi
  # In its depend mode, ccache does not run the preprocessor a second time after a miss.
  CCACHE_DEPEND=1 NINJA_STATUS='[%f/%t] ' with_huge_pages cmake --build "$directory" "${targets[@]}" 2>&1 |
    tee "$log" | show_progress "$preset"
  if [ "${PIPESTATUS[0]}" -ne 0 ]; then
    # Ninja misses the headers of an upgraded package, because they keep their dates, but clang does not.
    if grep -q 'please rebuild precompiled' "$log" && [ -z "${rebuilds_header:-}" ]; then
      echo "squall: system headers have changed, so the tests are compiled again" >&2
      # Other presets take their test objects from the quick build.
      find "$directory" "$squall_root/build/quick" -name '*.pch' -delete 2>/dev/null || true
      rebuilds_header=yes build_locked "$preset" "${setting[@]}" "$@"
      return
    fi
    tail -n 60 "$log" >&2
    echo "squall: the build failed; all of its output is in build/$preset.log" >&2
    return 3
  fi
  touch "$directory/.built"
  [ "$preset" != release ] || copy_built_sources "$directory"
  if [ -s "$directory/$npm_status" ]; then
    echo "squall: report.html is text only: $(<"$directory/$npm_status")." >&2
    echo "squall: terminal, Markdown and JUnit reports are complete. To try again: rm $directory/$npm_status" >&2
  fi
}

# show_progress NAME [SECONDS]: reads Ninja's output. Draws a bar if standard error is a terminal, and otherwise prints a
# line every SECONDS (20). A build with nothing to do ends before either appears.
show_progress() {
  local name=$1 period=${2:-20} began=$SECONDS line finished=0 total=0 elapsed bar state drawn=
  local due=$period
  if [ -t 2 ] && [ "${TERM:-}" != dumb ]; then
    due=2 period=1 drawn=no
  fi
  # Exit codes above 128 are timeouts.
  while read -r -t 1 line || [ $? -gt 128 ]; do
    if [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]]; then
      finished=${BASH_REMATCH[1]} total=${BASH_REMATCH[2]}
    fi
    elapsed=$((SECONDS - began))
    [ "$elapsed" -ge "$due" ] || continue
    due=$((elapsed + period))
    printf -v state '%d:%02d' $((elapsed / 60)) $((elapsed % 60))
    [ "$total" -eq 0 ] || state="$finished of $total steps, $state"
    if [ -n "$drawn" ]; then
      printf -v bar '%*s' $((total > 0 ? 24 * finished / total : 0)) ''
      printf '\rsquall: building %s [%-24s] %s\033[K' "$name" "${bar// /#}" "$state" >&2
      drawn=yes
    else
      echo "squall: building $name: $state" >&2
    fi
  done
  [ "$drawn" != yes ] || printf '\r\033[K' >&2
}

# unpack_debian PACKAGE DIRECTORY [SOURCE]. The source `debian-dependencies` adds those that are not installed. Needs no
# root: without current package lists it fetches its own.
unpack_debian() (
  mkdir -p "$2/apt/lists/partial" && cd "$2/apt" || exit
  own_lists=(-o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD")
  package=$1 source=${3:-debian}
  download() {
    local needed=()
    [ "$source" = debian ] ||
      mapfile -t needed < <(apt-get "$@" install -s --no-install-recommends "$package" | awk '$1 == "Inst" { print $2 }')
    apt-get "$@" download -q "$package" "${needed[@]}"
  }
  download || { apt-get "${own_lists[@]}" update -q && download "${own_lists[@]}"; } || exit
  for archive in ./*.deb; do
    dpkg -x "$archive" "$2" || exit
  done
  rm -rf "$2/apt"
)

# build_go_program MODULE@VERSION DIRECTORY
build_go_program() {
  provide_go && CGO_ENABLED=0 GOBIN=$2/bin "$SQUALL_GO" install "$1"
}

# fetch_peer SOURCE PACKAGE[=VERSION]: unpacks a package of debian or conda-forge, or builds one of go, into
# build/peers/PACKAGE[-VERSION] without installing it. Returns 1 if that is impossible. Conda packages record their path,
# so a marker tells a complete directory from an interrupted one.
fetch_peer() (
  package=$2 directory=$squall_root/build/peers/${2//[=\/]/-}
  [ ! -f "$directory/.complete" ] || exit 0
  may_build && mkdir -p "$squall_root/build/peers" || exit 1
  exec 9>"$directory.lock"
  flock 9
  [ ! -f "$directory/.complete" ] || exit 0
  echo "squall: unpacking $package ($1) into build/peers" >&2
  rm -rf "$directory"
  unpack=(micromamba create -y -p "$directory" --override-channels -c conda-forge "$package")
  [[ $1 != debian* ]] || unpack=(unpack_debian "$package" "$directory" "$1")
  [ "$1" != go ] || unpack=(build_go_program "$package" "$directory")
  if ! "${unpack[@]}" >"$directory.log" 2>&1 </dev/null; then
    echo "squall: could not fetch $package; see $directory.log" >&2
    rm -rf "$directory"
    exit 1
  fi
  touch "$directory/.complete"
)

# provide_clang_tidy: exports the command as SQUALL_CLANG_TIDY.
provide_clang_tidy() {
  [ -n "${SQUALL_CLANG_TIDY:-}" ] || install_missing clang-tidy-22 || return
  export SQUALL_CLANG_TIDY=${SQUALL_CLANG_TIDY:-clang-tidy-22}
}

# hosts/provide reads this line for its cache key.
squall_go_version=1.26.3

# provide_go: exports as SQUALL_GO a toolchain that hosts/sdk/go/go_overlay.py supports, preferably the installed one.
provide_go() {
  local version=$squall_go_version
  local directory=$squall_root/build/peers/go-nocgo-$version
  if [ -n "${SQUALL_GO:-}" ]; then
    return 0
  elif [[ $(GOTOOLCHAIN=local go version 2>/dev/null) == *" go1.2"[67].* ]]; then
    SQUALL_GO=$(command -v go)
  elif [ -f "$directory/.complete" ] || command -v micromamba >/dev/null; then
    fetch_peer conda-forge "go-nocgo=$version" || return
    SQUALL_GO=$directory/bin/go
  else
    echo "squall: could not fetch Go $version without micromamba; install either, and put it on PATH" >&2
    return 1
  fi
  export SQUALL_GO
}

# go_cache: prints the directory that keeps compiled Go packages, beside the toolchain. Fails in a read-only checkout.
go_cache() {
  may_build && echo "$squall_root/build/peers/go-cache"
}

# resolve_python: puts the real interpreter first in PATH. The shim of a version manager slows every start.
resolve_python() {
  local interpreter
  interpreter=$(python3 -c 'import sys; print(sys.executable)') || return 0
  [ "$interpreter" -ef "$(command -v python3)" ] || PATH=${interpreter%/*}:$PATH
}

# names_system SYSTEM ARGS...: whether the arguments of squall, or a suite file among them, select this shipped system.
names_system() {
  local system=$1 previous='' argument
  shift
  for argument in "$@"; do
    case "$previous $argument" in
      "--system $system" | "check $system" | *" --system=$system" | *"harness/systems/$system.toml") return 0 ;;
      "suite nightly") grep -qE "^[^#]*\"${system}\"" "$squall_root/scripts/suites/nightly.toml" && return 0 ;;
      *.toml) [ "$1" = suite ] && [ -f "$argument" ] && grep -qE "^[^#]*[\"']${system}[\"']" -- "$argument" && return 0 ;;
    esac
    previous=$argument
  done
  return 1
}

# wrap_programs DIRECTORY: gives each program of an unpacked Debian package a script in DIRECTORY/bin that adds the
# unpacked libraries. The script does not fork, which the simulator forbids.
wrap_programs() {
  local program
  for program in "$1"/usr/{bin,sbin}/*; do
    # shellcheck disable=SC2016  # The wrapper expands them.
    [ ! -f "$program" ] || [ -x "$1/bin/${program##*/}" ] || printf '%s\n' '#!/bin/sh' 'root=${0%/*}/..' \
      'for LD_LIBRARY_PATH in "$root"/usr/lib/*-linux-gnu*; do export LD_LIBRARY_PATH; done' \
      "exec \"\$root${program#"$1"}\" \"\$@\"" | install -D /dev/stdin "$1/bin/${program##*/}"
  done
}

# provide_systems ARGS...: unpacks the shipped systems that the arguments of squall select, unless they are installed.
# Appends all unpacked ones to PATH, because stored plans need them too. If one stays missing, squall prints its install
# command.
provide_systems() {
  local system program source package directory
  while read -r system program source package; do
    if [[ $system == '#'* ]] || command -v "$program" >/dev/null; then
      continue
    fi
    if names_system "$system" "$@" && fetch_peer "$source" "$package" && [ "$source" = debian-dependencies ]; then
      wrap_programs "$squall_root/build/peers/$package" || true
    fi
    for directory in "$squall_root/build/peers/${package//\//-}"/{bin,usr/bin}; do
      [ ! -x "$directory/$program" ] || PATH=$PATH:$directory
    done
  done <"$squall_root/harness/systems/packages.txt"
  provide_hosts "$@"
}

# install_host_packages NAME: installs what the build of a shipped host needs.
install_host_packages() {
  local packages
  mapfile -t packages <"$squall_root/hosts/$1/packages.txt"
  install_missing "${packages[@]}" || [ $? -eq 4 ]
}

# build_host NAME: builds a shipped host with Debian's version of its library, as build/hosts/NAME-host.
build_host() {
  install_host_packages "$1" && SQUALL_LIBRARY='' SQUALL_LIBRARY_VERSION='' "$squall_root/hosts/provide" "$1" >/dev/null
}

# provide_hosts ARGS...: installs the packages of the shipped hosts that the arguments of squall select; squall builds
# these itself. Other commands may name a built host as their program.
provide_hosts() {
  local script name wanted=''
  for script in "$squall_root"/hosts/*/build; do
    name=${script%/build} name=${name##*/}
    if names_system "$name" "$@"; then
      wanted=yes
      ! may_build || install_host_packages "$name" || true
    fi
  done
  [ -n "$wanted" ] || PATH=$PATH:$squall_root/build/hosts
}
