# shellcheck shell=bash
# Builds and runs the groups of tests, and counts their results.
#
#   QUORATE_POSTGRES_PROGRAMS      the directory of initdb, in place of Debian's PostgreSQL
#   QUORATE_PGBOUNCER              the pooler's program, in place of Debian's
#   QUORATE_TEST_S3_PROGRAMS       a directory with weed or versitygw, in place of the one that test_tools.sh installs
#   QUORATE_TEST_PATIENCE_S        how long a test waits for an event; 90 by default
#   QUORATE_TEST_ALL_FAULTS        1 adds faults to tests/cluster/test_any_database.py
#   QUORATE_TEST_ALL_APPLICATIONS  1 also runs Chroma, Gitea and PocketBase on a volume; requires micromamba
#   QUORATE_TEST_DIFF_SEEDS        how many random schemas the tests of diffs and of undoing SQL try
#   QUORATE_TEST_SIZES             the cases of tests/volume/test_sizes.py, such as "1x5_000_000_000 200_000x1_000"
#   QUORATE_TEST_GATE_FAULTS       how many faults the group `machines` gives an owner behind the packet gate
#   QUORATE_TEST_TAKEOVERS         how many Compose hosts the group `machines` kills in a row
#   QUORATE_TEST_TYPO_S, _IDLE_S   how long it watches a project with a typo, and twenty idle ones
#
# With `pytest -p tests.further_database`, the tests of data in tests/api run on a further database. Those fail that
# expect URLs without its prefix, or its index from a route of the cluster.
source tools/build.sh
source tools/releases.sh
source tools/sanitizers.sh

readonly LAST_RELEASE=9742d606
readonly SANITIZER_PACKAGES=(libclang-rt-19-dev llvm-19)
readonly USUAL_PACKAGES=(
  python3 python3-{jsonschema,prometheus-client,pytest,pytest-timeout,pytest-xdist,requests,yaml} fuse3
)
readonly USUAL_GROUPS=(unit contract sim api cluster mount volume)
# `api` leaves little processor time, so it comes last, beside the groups that have no deadlines. The simulators of mounts
# and volumes compute, unlike the other tests in their directories, so they are groups of their own.
readonly LONG_GROUPS=(
  openapi sdk bench fuzz_sql cluster mount volume released chaos packages machines tools contract sim sim_long
  mount_sim volume_sim api
)
readonly TEST_GROUPS=(unit "${LONG_GROUPS[@]}")
readonly CPP_GROUPS=(unit contract sim cluster)
readonly PATIENT_GROUPS=(cluster mount volume api sdk released chaos packages machines image)  # they wait for processes and timeouts more than they compute
# Each worker takes whole files; more of them would slow down the servers that they watch.
declare -rA WORKERS=([api]=2 [cluster]=3 [mount]=2 [volume]=2 [released]=3)
readonly TEST_TIMEOUT_S=600  # tests/time_limit.hpp has the same for C++
readonly GROUP_TIMEOUT_S=2700
readonly SANITIZER_SIM_SEEDS=150  # for each test; the sanitizers make a seed about ten times slower

# Which part of each group runs: usual, long, all, or a part of `./dev quick`. tests/suites.py divides the Python tests,
# and CTest's label `long` those of `contract` and `sim`.
suite=all
pytest_options=()
# Whether the suite may install any server or program that its groups use.
is_equipped() { [[ $suite =~ ^(all|long|changed)$ ]]; }

# Otherwise Python's requests searches the environment for proxies twice in each request.
export no_proxy=127.0.0.1,localhost,${no_proxy:-${NO_PROXY:-::1}}

has_cpp_tests() { [[ -f tests/$1/CMakeLists.txt && ($suite != usual || $1 =~ ^(unit|contract|sim)$) ]]; }
# Some groups only build programs for their Python tests. Those of `volume` all run as `volume_sim`.
has_ctest_tests() {
  [[ $1 == *_sim ]] || { [[ $1 != volume && $suite != changed ]] && has_cpp_tests "$1" && grep -q add_test "tests/$1/CMakeLists.txt"; }
}
has_python_tests() { [[ $1 == api ]] || compgen -G "tests/$1/test_*.py" >/dev/null; }
result_file() { log_file "$1-$suite-$2.result"; }

# run_ctest PRESET GROUP REPORT: the report keeps the end of each output, which has doctest's summary.
run_ctest() {
  local filter=()
  [[ -z ${QUORATE_TEST_POSTGRES:-} ]] || filter=(-C with_postgres)
  case $suite-$2 in
    usual-contract | usual-sim) filter+=(--label-exclude long) ;;
    long-contract | long-sim | faults-contract) filter+=(--label-regex long) ;;
    *-mount) filter+=(--exclude-regex ^mount_sim) ;;
    *-mount_sim) filter+=(--tests-regex ^mount_sim) ;;
  esac
  ctest --test-dir "build/$1/tests/${2%_sim}" -V "${filter[@]}" \
    --timeout "$GROUP_TIMEOUT_S" --output-junit "$PWD/$3" --test-output-truncation head
}

# Chromium's engine without its windows takes half the processor time.
use_headless_shell() {
  mkdir -p build/headless
  ln -sf /usr/bin/chromium-headless-shell build/headless/chromium
  PATH=$PWD/build/headless:$PATH
}

# run_pytest GROUP REPORT
run_pytest() {
  local workers=() limit_s=$GROUP_TIMEOUT_S
  # Its tests run one at a time, and take half an hour on a quiet computer.
  [[ $1 != machines ]] || limit_s=$((2 * GROUP_TIMEOUT_S))
  if [[ -n ${WORKERS[$1]:-} && ($suite != usual || $1 == api) ]]; then workers=(-n "${WORKERS[$1]}" --dist loadfile); fi
  timeout "$limit_s" /usr/bin/python3 -m pytest -q -p no:cacheprovider -p tests.suites --suite="$suite" \
    -p tests.live_directories -r fEsx --durations 20 --junitxml="$2" --timeout "$TEST_TIMEOUT_S" \
    "${workers[@]}" "${pytest_options[@]}" "tests/$1"
}

# children_cpu_s PID: of those that have ended, which excludes daemons such as PostgreSQL.
children_cpu_s() {
  local fields
  read -ra fields <"/proc/$1/stat"
  echo $(((fields[15] + fields[16]) / $(getconf CLK_TCK)))
}

# run_group PRESET GROUP: runs one built group and prints its line, below what failed or was skipped.
run_group() (
  local preset=$1 group=$2 status started=$SECONDS shell=$BASHPID log counts runs=()
  log=$(log_file "$preset-$suite-$group")
  rm -f "$log.xml" "$log.pytest.xml"
  if has_ctest_tests "$group"; then
    status=0
    run_ctest "$preset" "$group" "$log.xml" >"$log" 2>&1 || status=$?
    runs+=("$log.xml=$status")
    ((status == 0)) || show_failures "$log"
  fi
  if has_sanitized_python_tests "$preset" "$group" || { [[ $preset == release ]] && has_python_tests "$group"; }; then
    status=0
    [[ $preset == release ]] || use_sanitized_binary "$preset"
    run_pytest "$group" "$log.pytest.xml" >"$log.pytest" 2>&1 || status=$?
    runs+=("$log.pytest.xml=$status")
    if ((status == 0)); then grep -E '^(SKIPPED|XFAIL)' "$log.pytest" || true; else tail -n 200 "$log.pytest"; fi
  fi
  ((${#runs[@]})) || die "the group '$group' has no tests for the preset '$preset'"
  counts=$(/usr/bin/python3 -m tools.junit "${runs[@]}")
  printf '%-9s %s in %d s, with %d s of processor time\n' "$group" "$counts" $((SECONDS - started)) "$(children_cpu_s "$shell")"
)

# run_groups PRESET GROUP...: one after the other.
run_groups() {
  local preset=$1 group
  shift
  for group in "$@"; do
    # All at once, for another group may print at the same time.
    run_group "$preset" "$group" >"$(result_file "$preset" "$group")"
    cat "$(result_file "$preset" "$group")"
  done
}

# The parts of a ctest log that tell what went wrong.
show_failures() {
  echo "--- from $1"
  grep -vE '^[0-9]+: *$|^(test [0-9]+|UpdateCTest|Constructing|Done|Checking)' "$1" | grep -vE ' Passed +[0-9.]+ sec' |
    tail -n 200
}

postgres_programs() {
  echo "${QUORATE_POSTGRES_PROGRAMS:-$(dirname "$(find /usr/lib/postgresql -name initdb | sort -V | tail -n 1)")}"
}

# Starts a server of PostgreSQL for the tests, which find it by QUORATE_TEST_POSTGRES. It ends with this script.
# QUORATE_POSTGRES_PROGRAMS names the folder of initdb and pg_ctl, if they are not to be Debian's.
start_postgres() {
  local programs folder as_owner=()
  programs=$(postgres_programs)
  folder=$(mktemp -d /tmp/quorate-postgres-XXXXXX)
  if ((EUID == 0)); then  # as which it does not run
    chown postgres "$folder"
    as_owner=(runuser -u postgres --)
  fi
  "${as_owner[@]}" "$programs/initdb" -D "$folder/data" -A trust -U postgres -E UTF8 --locale=C --no-sync >/dev/null
  "${as_owner[@]}" "$programs/pg_ctl" -D "$folder/data" -l "$folder/log" -w start \
    -o "-k $folder -c listen_addresses= -c max_connections=200" >/dev/null || { cat "$folder/log" >&2; die "PostgreSQL does not start"; }
  # shellcheck disable=SC2064  # the values of now
  trap "${as_owner[*]} '$programs/pg_ctl' -D '$folder/data' -m immediate stop >/dev/null; rm -rf '$folder'" EXIT
  export QUORATE_TEST_POSTGRES="postgresql://postgres@${folder//\//%2F}/postgres"
}

# prepare PRESET GROUP...: installs and builds what these groups need.
prepare() {
  local preset=$1 group groups=${*:2} targets=()
  shift
  set -- "${@%_sim}"
  for group in "$@"; do
    [[ " ${TEST_GROUPS[*]} image " == *" $group "* ]] || die "no test group '$group'; there are: ${TEST_GROUPS[*]}"
    if has_cpp_tests "$group"; then targets+=("tests/$group/all"); fi
    if [[ $preset == release && $group != image ]] && has_python_tests "$group"; then targets+=(quorate); fi
    if [[ $group =~ ^(mount|volume)$ && $suite != usual ]]; then targets+=(sqlite_shared); fi
    if [[ $group == machines && $suite =~ ^(all|long)$ ]]; then targets+=(quorate-broken); fi
    if [[ $group == packages ]]; then targets+=(package_files archive_launcher archive_isolation); fi
  done
  if [[ $suite == usual ]]; then
    install_for_build "${USUAL_PACKAGES[@]}"
    build "$preset" "${targets[@]}"
    return
  fi
  if [[ $preset == release ]]; then setup; else install_packages "${BUILD_PACKAGES[@]}" "${SANITIZER_PACKAGES[@]}" python3; fi
  if is_equipped; then
    for group in "$@"; do install_for_group "$group"; done
  else
    install_packages "${CHAOS_PACKAGES[@]}"
  fi
  ((${#targets[@]} == 0)) || build "$preset" "${targets[@]}"
  if [[ $preset == release && $suite =~ ^(all|long)$ && " $groups " =~ \ (cluster|mount|volume|machines)\  ]]; then
    QUORATE_LAST_RELEASE=$(release_binary "$LAST_RELEASE")
    export QUORATE_LAST_RELEASE
  fi
  if [[ " $* " == *" machines "* ]]; then
    ./dev package
    install_machine_system build/packages/*.deb
  fi
  if has_sanitized_python_tests "$preset" "$@"; then prepare_sanitized_python_tests "$preset"; fi
}

# run_tests PRESET GROUP...: groups that compute run beside those that wait, and give way to them.
# The usual groups must also finish on a busy machine, and `openapi` has deadlines, so these keep their priority.
run_tests() {
  local preset=$1 group patient=() urgent=() computing=() results=()
  prepare "$@"
  shift
  # All tests of a directory include its simulator.
  for group in mount volume; do
    if [[ $preset-$suite == release-all && " $* " == *" $group "* && " $* " != *" ${group}_sim "* ]]; then set -- "$@" "${group}_sim"; fi
  done
  for group in "$@"; do
    if [[ " ${PATIENT_GROUPS[*]} " == *" $group "* ]]; then
      patient+=("$group")
    elif [[ $suite == usual || $group == openapi || $# == 1 ]]; then
      urgent+=("$group")
    else
      computing+=("$group")
    fi
    results+=("$(result_file "$preset" "$group")")
  done
  export QUORATE_BINARY="$PWD/build/$preset/quorate"
  rm -f "${results[@]}"
  # Otherwise the nodes of clusters starve on a busy machine.
  [[ $suite != usual ]] || export QUORATE_TEST_NICENESS=0
  if ! is_equipped; then
    unset QUORATE_TEST_POSTGRES
  elif [[ " $* " == *" contract "* || " $* " == *" api "* ]]; then
    start_postgres
    use_headless_shell
  fi
  (
    run_groups "$preset" "${urgent[@]}"
    renice -n 10 "$BASHPID" >/dev/null
    run_groups "$preset" "${computing[@]}"
  ) &
  local beside=$!  # which any <(...) changes
  run_groups "$preset" "${patient[@]}"
  wait "$beside"
  judge_results "${results[@]}"
}

# judge_results FILE...: adds up the lines of the groups.
judge_results() {
  local result line passed=0 failed=0 skipped=0
  for result in "$@"; do
    line=$(tail -n 1 "$result")
    [[ $line =~ ([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped ]] || die "$result has no result"
    ((passed += BASH_REMATCH[1], failed += BASH_REMATCH[2], skipped += BASH_REMATCH[3])) || true
  done
  echo "$passed passed, $failed failed, $skipped skipped"
  [[ -z ${QUORATE_TEST_FAIL_SKIPS:-} ]] || ((skipped == 0)) || die "QUORATE_TEST_FAIL_SKIPS allows no skipped test"
  ((failed == 0 && passed > 0))
}

# sanitize PRESET [GROUP...]
sanitize() {
  local preset=$1
  shift
  (($#)) || set -- "${CPP_GROUPS[@]}"
  export QUORATE_SIM_SEEDS=${QUORATE_SIM_SEEDS:-$SANITIZER_SIM_SEEDS}
  export ASAN_SYMBOLIZER_PATH=/usr/lib/llvm-19/bin/llvm-symbolizer
  export UBSAN_OPTIONS=${UBSAN_OPTIONS:-print_stacktrace=1} TSAN_OPTIONS=${TSAN_OPTIONS:-second_deadlock_stack=1}
  run_tests "$preset" "$@"
}

# prepare PRESET GROUP...|all
command_prepare() {
  (($# > 1)) || die "name a preset, and groups of tests or 'all'"
  if [[ $2 == all ]]; then
    # They can upgrade the C library. If that came later, ccache would miss everything that was compiled before.
    install_packages "${SANITIZER_PACKAGES[@]}"
    set -- "$1" "${TEST_GROUPS[@]}" image
  fi
  prepare "$@"
}

# image [RELEASE] [--build-only]
command_image() {
  local release=trixie
  if [[ ${1:-} == [!-]* ]]; then
    release=$1
    shift
  fi
  prepare release image
  build_image "$release"
  export QUORATE_TEST_IMAGE=localhost/quorate:$release
  [[ ${1:-} == --build-only ]] || run_tests release image
}

# Prints why nothing can be mounted here, if that is so.
fuse_obstacle() {
  local capabilities sys_admin=21
  capabilities=0x$(sed -n 's/^CapBnd:\s*//p' /proc/self/status)
  if [[ ! -c /dev/fuse ]] || ! (: <>/dev/fuse) 2>/dev/null; then
    echo "/dev/fuse cannot be opened"
  elif ((!(capabilities >> sys_admin & 1))); then
    echo "this container lacks the capability SYS_ADMIN"
  fi
}

run_usual_tests() {
  local obstacle group groups=()
  obstacle=$(fuse_obstacle)
  [[ -z $obstacle || -z ${QUORATE_TEST_FAIL_SKIPS:-} ]] || die "QUORATE_TEST_FAIL_SKIPS needs FUSE, but $obstacle"
  for group in "${USUAL_GROUPS[@]}"; do
    [[ $group =~ ^(mount|volume)$ && -n $obstacle ]] || groups+=("$group")
  done
  run_tests release "${groups[@]}"
  [[ -z $obstacle ]] || echo "Left out: the tests of a mount and a volume. They need FUSE, but $obstacle."
}

command_test() {
  case $* in
    "") suite=usual; run_usual_tests ;;
    long) suite=long; run_tests release "${LONG_GROUPS[@]}" ;;
    "long "[!-]*)
      [[ " $* " != *" unit "* ]] || die "usage: ./dev test long [GROUP...]; all tests of 'unit' are usual ones"
      suite=long
      run_tests release "${@:2}"
      ;;
    -* | "long "*) die "usage: ./dev test [long] [GROUP...]; the groups are: ${TEST_GROUPS[*]}" ;;
    *) run_tests release "$@" ;;
  esac
}

command_asan() { sanitize asan "$@"; }
command_tsan() { sanitize tsan "$@"; }
