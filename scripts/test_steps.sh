# Sourced by scripts/test and .ci/run, after setup.sh: timed steps and their summary.
# shellcheck shell=bash

# The groups of tests that run on the optimized build. CONTRIBUTING.md describes them.
# shellcheck disable=SC2034
test_groups=(harness hosts library browser package optimized)

# among WORD LIST...
among() {
  local each
  for each in "${@:2}"; do
    [ "$each" != "$1" ] || return 0
  done
  return 1
}

# build_tests PRESET TARGET...: builds with the test code of the quick build (cmake/SharedTestObjects.cmake).
build_tests() {
  build_preset quick squall_test_main && build_preset "$1" -DSQUALL_SHARE_TEST_OBJECTS:BOOL=ON "${@:2}"
}

# begin_steps DIRECTORY: empties the directory for the logs and JUnit files of the steps.
begin_steps() {
  results=$1
  rm -rf "$results"
  mkdir -p "$results"
  touch "$results/steps.tsv"
}

# read_cpu_seconds VARIABLE: the CPU time of the children that this shell has waited for.
read_cpu_seconds() {
  local stat fields
  read -r stat <"/proc/$BASHPID/stat"
  read -ra fields <<<"${stat##*) }"
  printf -v "$1" %d $(((fields[13] + fields[14]) / $(getconf CLK_TCK)))
}

# step NAME COMMAND...: runs the command, and records its wall time, its CPU time and its exit code, which it returns.
step() {
  local name=$1 began=$SECONDS code=0 before after
  shift
  read_cpu_seconds before
  printf '\n== %s\n' "$name"
  "$@" || code=$?
  read_cpu_seconds after
  printf '%s\t%d\t%d\t%d\n' "$name" $((SECONDS - began)) "$code" $((after - before)) >>"$results/steps.tsv"
  echo "== $name: $((SECONDS - began)) s, $((after - before)) s of CPU"
  return "$code"
}

# test_step NAME PRESET CTEST_ARGS...: a failure does not stop later steps; end_steps reports it.
test_step() {
  step "$1" run_ctest "$results/${1// /-}" "${@:2}" || true
}

# background_test_step NAME PRESET CTEST_ARGS...: a test_step that uses the processor time that the next steps leave.
# Its output is held back until await_background_step.
background_test_step() {
  # The step's shell ends only when await_background_step releases this lock. Otherwise its CPU time would be added to
  # the step that is running.
  exec {background_gate}>"$results/background.lock"
  flock "$background_gate"
  # Unlike `&`, a process substitution leaves SIGINT enabled, so Ctrl-C ends these tests too.
  exec {background}< <(
    exec {background_gate}>&-
    renice -n $(($(nice) + 5)) -p "$BASHPID" >/dev/null || true
    test_step "$@" >"$results/background.out" 2>&1
    flock "$results/background.lock" cat "$results/background.out"
  )
  background_pid=$!
}

await_background_step() {
  flock --unlock "$background_gate"
  cat <&"$background"
  exec {background}<&- {background_gate}>&-
  wait "$background_pid" || true
}

# Tests that pass in under ten seconds appear in the log only, and the summary reports skipped ones.
run_ctest() {
  ctest --test-dir "build/$2" --output-on-failure --no-tests=error --no-label-summary --test-output-truncation head \
    --output-junit "$1.xml" "${@:3}" | tee "$1.log" |
    sed -uE -e '/[*]Skipped |[(]Skipped[)]|^The following tests did not run/d' \
      -e '/^$|^Internal ctest|^Test project|^Total Test|^ +Start +[0-9]+: | Passed +[0-9][.][0-9]+ sec$/d'
  return "${PIPESTATUS[0]}"
}

# end_steps [DIRECTORY...]: prints the summary, including the steps in those directories, and exits.
end_steps() {
  exec python3 scripts/test_summary.py "$@" "$results"
}
