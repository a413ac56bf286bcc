# shellcheck shell=bash
# Builds and runs the groups of tests, and counts their results.
source tools/build.sh
source tools/releases.sh

readonly LAST_RELEASE=fde1d31b  # .ci/run names it too
readonly SANITIZER_PACKAGES=(libclang-rt-19-dev llvm-19)
readonly USUAL_GROUPS=(unit contract sim tools api)
readonly LONG_GROUPS=(sim_long openapi sdk fuzz_sql bench cluster mount released chaos packages)
readonly TEST_GROUPS=("${USUAL_GROUPS[@]}" "${LONG_GROUPS[@]}")
readonly CPP_GROUPS=(unit contract sim cluster)
readonly PATIENT_GROUPS=(cluster mount api sdk released chaos packages image)  # they wait for processes and timeouts more than they compute
# Each worker takes whole files; more of them would slow down the servers that they watch.
declare -rA WORKERS=([api]=2 [cluster]=3 [mount]=2 [released]=3)
readonly TEST_TIMEOUT_S=600  # tests/time_limit.hpp has the same for C++
readonly GROUP_TIMEOUT_S=2700
readonly SANITIZER_SIM_SEEDS=200  # the sanitizers make each seed about ten times slower

has_cpp_tests() { [[ -f tests/$1/CMakeLists.txt ]]; }
has_python_tests() { compgen -G "tests/$1/test_*.py" >/dev/null; }

# Sums up the output of `ctest -V` as "passed failed". A test that prints doctest's summary counts with its cases, and
# as one more failure if it ended badly although all its cases passed; any other test counts as one.
count_ctest() {
  sed 's/\x1b\[[0-9;]*m//g' "$1" | awk '
    /^[0-9]+: \[doctest\] test cases:/ { split($0, part, "|"); number = $1; cases[number] = 1
      split(part[2], p, " "); split(part[3], f, " "); passed += p[1]; failed += f[1]; bad[number] += f[1] }
    /^ *[0-9]+\/[0-9]+ Test +#[0-9]+:/ { match($0, /#[0-9]+:/); number = substr($0, RSTART + 1, RLENGTH - 1)
      if ($0 ~ / Passed +[0-9.]+ sec/) { if (!cases[number]) passed++ }
      else if ($0 ~ /\*\*\*/ && !bad[number]) failed++ }
    END { print passed + 0, failed + 0 }'
}

# Sums up pytest as "passed failed skipped": an error while collecting or setting up is a failure.
count_pytest() {
  tail -n 1 "$1" | awk '{ for (i = 2; i <= NF; i++) {
      if ($i ~ /^passed/) passed += $(i - 1)
      if ($i ~ /^(failed|error)/) failed += $(i - 1)
      if ($i ~ /^(skipped|xfailed)/) skipped += $(i - 1) } }
    END { print passed + 0, failed + 0, skipped + 0 }'
}

# run_group PRESET GROUP: runs one built group and prints its line, below what failed or was skipped.
run_group() {
  local preset=$1 group=$2 passed=0 failed=0 skipped=0 p f status started=$SECONDS log workers=()
  log=$(log_file "$preset-$group")
  if has_cpp_tests "$group"; then
    status=0
    ctest --test-dir "build/$preset/tests/$group" -V --timeout "$GROUP_TIMEOUT_S" --no-tests=ignore \
      >"$log" 2>&1 || status=$?
    read -r p f < <(count_ctest "$log")
    ((passed += p, failed += f == 0 && status != 0 ? 1 : f)) || true
    ((status == 0 && f == 0)) || show_failures "$log"
  fi
  if [[ $preset == release ]] && has_python_tests "$group"; then
    status=0
    [[ -z ${WORKERS[$group]:-} ]] || workers=(-n "${WORKERS[$group]}" --dist loadfile)
    timeout "$GROUP_TIMEOUT_S" /usr/bin/python3 -m pytest -q -p no:cacheprovider -r fEsx --durations 20 \
      --timeout "$TEST_TIMEOUT_S" "${workers[@]}" "tests/$group" >"$log.pytest" 2>&1 || status=$?
    read -r p f skipped < <(count_pytest "$log.pytest")
    ((passed += p, failed += f == 0 && status != 0 && status != 5 ? 1 : f)) || true
    if ((status == 0 || status == 5)); then grep -E '^(SKIPPED|XFAIL)' "$log.pytest" || true; else tail -n 200 "$log.pytest"; fi
  fi
  printf '%-9s %d passed, %d failed, %d skipped in %d s\n' "$group" "$passed" "$failed" "$skipped" $((SECONDS - started))
}

# run_groups PRESET GROUP...: one after the other.
run_groups() {
  local preset=$1 group
  shift
  for group in "$@"; do
    # All at once, for another group may print at the same time.
    run_group "$preset" "$group" >"$(log_file "$preset-$group.result")"
    cat "$(log_file "$preset-$group.result")"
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
  local preset=$1 group targets=()
  shift
  for group in "$@"; do
    [[ " ${TEST_GROUPS[*]} image " == *" $group "* ]] || die "no test group '$group'; there are: ${TEST_GROUPS[*]}"
    if has_cpp_tests "$group"; then targets+=("tests/$group/all"); fi
    if [[ $preset == release && $group != image ]] && has_python_tests "$group"; then targets+=(quorate); fi
    if [[ $group == mount ]]; then targets+=(sqlite_shared); fi
    if [[ $group == packages ]]; then targets+=(package_files archive_launcher archive_isolation); fi
  done
  if [[ $preset == release ]]; then setup; else install_packages "${BUILD_PACKAGES[@]}" "${SANITIZER_PACKAGES[@]}"; fi
  for group in "$@"; do install_for_group "$group"; done
  ((${#targets[@]} == 0)) || build "$preset" "${targets[@]}"
  if [[ $preset == release && " $* " == *" cluster "* ]]; then
    QUORATE_LAST_RELEASE=$(release_binary "$LAST_RELEASE")
    export QUORATE_LAST_RELEASE
  fi
}

# run_tests PRESET GROUP...: groups that compute run beside those that wait, and give way to them.
run_tests() {
  local preset=$1 group patient=() computing=() results=() passed failed skipped
  prepare "$@"
  shift
  for group in "$@"; do
    if [[ " ${PATIENT_GROUPS[*]} " == *" $group "* ]]; then patient+=("$group"); else computing+=("$group"); fi
    results+=("$(log_file "$preset-$group.result")")
  done
  export QUORATE_BINARY="$PWD/build/$preset/quorate"
  rm -f "${results[@]}"
  [[ " $* " != *" contract "* && " $* " != *" api "* ]] || start_postgres
  (
    renice -n 19 "$BASHPID" >/dev/null
    run_groups "$preset" "${computing[@]}"
  ) &
  local beside=$!  # which any <(...) changes
  run_groups "$preset" "${patient[@]}"
  wait "$beside"
  read -r passed failed skipped < <(awk '/ failed, [0-9]+ skipped in [0-9]+ s$/ { passed += $2; failed += $4; skipped += $6 }
    END { print passed, failed, skipped }' "${results[@]}")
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

command_test() {
  case $* in
    "") set -- "${USUAL_GROUPS[@]}" ;;
    long) set -- "${LONG_GROUPS[@]}" ;;
  esac
  run_tests release "$@"
}

command_asan() { sanitize asan "$@"; }
command_tsan() { sanitize tsan "$@"; }
