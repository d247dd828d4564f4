# Sourced by scripts/test and .ci/run, after setup.sh: timed steps and their summary.
# shellcheck shell=bash

# begin_steps DIRECTORY: empties the directory for the logs and JUnit files of the steps.
begin_steps() {
  results=$1
  rm -rf "$results"
  mkdir -p "$results"
}

# step NAME COMMAND...: runs the command, and records its time and its exit code, which it returns.
step() {
  local name=$1 began=$SECONDS code=0
  shift
  printf '\n== %s\n' "$name"
  "$@" || code=$?
  printf '%s\t%d\t%d\n' "$name" $((SECONDS - began)) "$code" >>"$results/steps.tsv"
  echo "== $name: $((SECONDS - began)) s"
  return "$code"
}

# test_step NAME PRESET CTEST_ARGS...: a failure does not stop later steps; end_steps reports it.
test_step() {
  step "$1" run_ctest "$results/${1// /-}" "${@:2}" || true
}

# background_test_step NAME PRESET CTEST_ARGS...: a test_step that uses the processor time that the next steps leave.
# Its output is held back until await_background_step.
background_test_step() {
  # Unlike `&`, a process substitution leaves SIGINT enabled, so Ctrl-C ends these tests too.
  exec {background}< <(
    renice -n $(($(nice) + 5)) -p "$BASHPID" >/dev/null || true
    test_step "$@" >"$results/background.out" 2>&1
    cat "$results/background.out"
  )
}

await_background_step() {
  cat <&"$background"
  exec {background}<&-
}

# Tests that pass in under ten seconds appear in the log only.
run_ctest() {
  ctest --test-dir "build/$2" --output-on-failure --no-tests=error --no-label-summary --test-output-truncation head \
    --output-junit "$1.xml" "${@:3}" | tee "$1.log" |
    sed -uE '/^$|^Internal ctest|^Test project|^Total Test|^ +Start +[0-9]+: | Passed +[0-9][.][0-9]+ sec$/d'
  return "${PIPESTATUS[0]}"
}

# end_steps [DIRECTORY...]: prints the summary, including the steps in those directories, and exits.
end_steps() {
  exec python3 scripts/test_summary.py "$@" "$results"
}
