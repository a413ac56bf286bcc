# shellcheck shell=bash
# The parts of .ci/run besides `./dev test` and the linters. None of them compiles the server a second time.
#
#   faults    kills, power cuts, damaged files and lost members; the C++ tests of clusters and of the SQLite engine
#   mounts    real mounts and volumes
#   docker    one Compose project, and the packet gate, on machines with a real Docker
#   controls  every negative control of the three simulators, and seeds that follow from the commit's hash
#   stored    what all earlier releases have stored
#   surface   the cheap tests of the API, the commands and the manual that need no browser or further server
#   changed   the group that most changed paths belong to, beginning with the files nearest to them
source tools/test.sh

# The groups of each part. tests/quick.toml chooses their Python tests.
declare -rA QUICK_GROUPS=([faults]="cluster api contract" [mounts]="mount volume" [docker]=machines [stored]=released
  [surface]="api tools")
# Each simulator, with the number of its seeds that follow from the commit.
declare -rA COMMIT_SEEDS=([sim/quorate-sim]=100 [mount/quorate-mount-sim]=15 [volume/quorate-volume-sim]=10)
# The changed paths' group starts no further test after this time.
readonly CHANGED_TESTS_S=180

# Installs first, because a later package could change the headers.
prepare_quick() {
  local group targets=(quorate sqlite_shared)
  install_for_build "${TEST_PACKAGES[@]}" "${CHAOS_PACKAGES[@]}" "${SANITIZER_PACKAGES[@]}"
  install_for_group tools
  install_sqlite_ciphers
  install_for_machines
  for group in unit contract sim cluster mount volume; do targets+=("tests/$group/all"); done
  build release "${targets[@]}"
}

# simulate with_controls|without_controls: each commit tries other seeds, and always the same ones.
simulate() {
  local first simulator options run runs passed=0 failed=0
  first=$((16#$(git rev-parse HEAD | cut -c 1-8)))
  build release "${simulators[@]##*/}"
  for simulator in "${simulators[@]}"; do
    runs=("--first $first --seeds ${COMMIT_SEEDS[$simulator]}")
    [[ $1 == without_controls ]] || runs+=(--controls)
    for run in "${runs[@]}"; do
      read -ra options <<<"$run"
      echo "${simulator##*/} $run"
      if timeout "$GROUP_TIMEOUT_S" "build/release/tests/$simulator" "${options[@]}" >"$(log_file simulator)" 2>&1; then
        ((++passed))
      else
        ((++failed))
        tail -n 100 "$(log_file simulator)"
      fi
    done
  done
  echo "$passed passed, $failed failed"
  ((failed == 0))
}

run_changed_group() {
  local group paths
  paths=$(log_file changed-paths)
  group=$(/usr/bin/python3 -m tools.changed_group "$paths")
  if [[ -z $group ]]; then
    echo "No group of tests belongs to the changed paths."
    return
  fi
  suite=changed
  pytest_options=(--changed-paths "$paths" --budget-s "$CHANGED_TESTS_S")
  run_tests release "$group"
}

# quick PART
command_quick() {
  local groups simulators=("${!COMMIT_SEEDS[@]}")
  case $* in
    prepare) prepare_quick ;;
    controls) simulate with_controls ;;
    seeds) simulate without_controls ;;
    changed) run_changed_group ;;
    faults | mounts | docker | stored | surface)
      suite=$1
      read -ra groups <<<"${QUICK_GROUPS[$1]}"
      run_tests release "${groups[@]}"
      ;;
    *) die "usage: ./dev quick prepare|faults|mounts|docker|controls|seeds|stored|surface|changed" ;;
  esac
}
