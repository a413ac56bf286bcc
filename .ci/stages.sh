# shellcheck shell=bash
# Runs the stages of .ci/run and .ci/full, and reports their times. A stage that fails does not stop the others.
export QUORATE_TEST_FAIL_SKIPS=1
mkdir -p build/logs
readonly TIMES=build/logs/ci-times.log
: >"$TIMES"
rm -f build/logs/*.result.log

machine_busy_s() {
  local user nice system irq softirq
  read -r _ user nice system _ _ irq softirq _ </proc/stat
  echo $(((user + nice + system + irq + softirq) / $(getconf CLK_TCK)))
}
busy_before_s=$(machine_busy_s)

# stage COMMAND...: its processor time lacks that of daemons, such as PostgreSQL.
# BUDGET_S is the processor time that it should take. More is reported but does not fail, because machines differ.
stage() {
  local TIMEFORMAT='%0R %0U %0S' result=passed times wall user system budget=
  echo "=== $*"
  { times=$({ time "$@" >&3 2>&3 3>&-; } 2>&1) || result=FAILED; } 3>&1
  read -r wall user system <<<"${times##*$'\n'}"
  if [[ -n ${BUDGET_S:-} ]]; then
    budget=", within its budget of $BUDGET_S s"
    ((user + system <= BUDGET_S)) || budget=", OVER its budget of $BUDGET_S s"
  fi
  printf '%5d s  %5d s of processor time  %s  %s%s%s\n' "$wall" $((user + system)) "$result" "$*" \
    "${LANE:+ ($LANE)}" "$budget" | tee -a "$TIMES"
  [[ $result == passed ]]
}

# beside COMMAND...: starts stages that compute, at a lower priority than those with deadlines.
beside() {
  set -m
  (
    renice -n 10 "$BASHPID" >/dev/null
    LANE="beside the others" "$@"
  ) >build/logs/ci-beside.log 2>&1 &
  lane=$!
  set +m
  trap 'kill -- "-$lane" 2>/dev/null' EXIT
}

finish_beside() {
  wait "$lane"
  trap - EXIT
  cat build/logs/ci-beside.log
}

# Hosts of CI often keep only the end of the output.
repeat_failures() {
  local result
  for result in build/logs/*.result.log; do
    grep -qsE ' [1-9][0-9]* (failed|skipped)(,| in)' "$result" || continue
    echo "=== what failed, from $result"
    grep -E '^(E  |FAILED|ERROR|SKIPPED|_+ .* _+$)|^tests/.*: |ERROR: |values: |TEST CASE|\*\*\*|[Ss]eed [0-9]+' "$result" |
      cut -c 1-300 | tail -n 60
  done
}

# Fails if a stage has failed.
report_stages() {
  repeat_failures
  echo "=== $SECONDS s in all, and $(($(machine_busy_s) - busy_before_s)) s of processor time on this machine"
  cat "$TIMES"
  ! grep -q FAILED "$TIMES"
}
