# Sourced by scripts/squall, after setup.sh: chooses between the quick and the optimized build.
# shellcheck shell=bash
# shellcheck disable=SC2154  # setup.sh sets squall_root.

# needs_speed ARGS...: whether these arguments of squall ask for a command that finds more when it runs faster.
needs_speed() {
  local command=${1:-} previous='' argument needs=false
  case "$command ${2:-}" in
    "suite merge" | "suite mute") ;;
    "suite "* | "compare "* | "bisect "* | "zoo "* | "explore "*) needs=true ;;
  esac
  for argument in "$@"; do
    case $argument in
      --) break ;; # The rest is the command of the tested program.
      -h | --help) return 1 ;;
      --search | --for | --for=* | --budget | --budget=* | --keep-going) [[ ! $command =~ ^(run|sim)$ ]] || needs=true ;;
    esac
    # A seed has the same result in both builds, but a long sweep is likely to repay the optimized one.
    if [[ $command == sim && "$previous=$argument" =~ --seeds=([0-9]+)$ ]] && ((10#${BASH_REMATCH[1]} >= 500)); then
      needs=true
    fi
    previous=$argument
  done
  "$needs"
}

# only_raft_changed: whether C++ files in raft/ are the only sources that are newer than the optimized program.
only_raft_changed() (
  cd "$squall_root" && is_built release || exit
  newer=$(find CMakeLists.txt cmake raft checker harness history nemesis workloads -type f ! -name '*.md' \
    -newer build/release/bin/squall 2>/dev/null)
  [ -n "$newer" ] && ! grep -qv '^raft/.*pp$' <<<"$newer"
)

# choose_preset ARGS...: prints the preset that runs these arguments. Returns 64 for a wrong SQUALL_BUILD.
choose_preset() {
  if [[ ${SQUALL_BUILD:-} =~ ^(quick|release)$ ]]; then
    echo "$SQUALL_BUILD"
  elif [ -n "${SQUALL_BUILD:-}" ]; then
    echo "squall: SQUALL_BUILD is \"$SQUALL_BUILD\"; set it to quick or release, or unset it" >&2
    return 64
  elif is_built release; then
    echo release
  elif needs_speed "$@"; then
    echo "squall: this command depends on speed, so it needs the optimized build" >&2
    echo release
  else
    if [[ ${1:-} =~ ^(check|shrink)$ ]]; then
      echo "squall: using the quick build; if the time budget runs out, repeat with SQUALL_BUILD=release" >&2
    fi
    echo quick
  fi
}
