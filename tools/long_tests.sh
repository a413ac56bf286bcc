# shellcheck shell=bash
# The tests that have a command of their own: simulation, faults, fuzzers, earlier releases and
# generated clients.
source tools/test.sh

readonly CSHARP_PACKAGES=(
  mono-mcs libnewtonsoft-json5.0-cil libmono-system-componentmodel-dataannotations4.0-cil libmono-system-net-http4.0-cil
  libmono-system-runtime-serialization4.0-cil libmono-system-web4.0-cil
)

command_sim() {
  build release quorate-sim
  exec build/release/tests/sim/quorate-sim "$@"
}

command_sim_mount() {
  build release quorate-mount-sim
  exec build/release/tests/mount/quorate-mount-sim "$@"
}

command_sim_volume() {
  build release quorate-volume-sim
  exec build/release/tests/volume/quorate-volume-sim "$@"
}

command_chaos() {
  install_packages "${CHAOS_PACKAGES[@]}"
  build release quorate
  exec /usr/bin/python3 -m tests.chaos "$@"
}

command_chaos_postgres() {
  install_packages "${CHAOS_PACKAGES[@]}"
  install_patroni
  build release quorate
  exec /usr/bin/python3 -m tests.chaos.postgres "$@"
}

command_chaos_interactive() {
  install_packages "${CHAOS_PACKAGES[@]}"
  build release quorate
  exec /usr/bin/python3 tests/cluster/interactive.py "$@"
}

# run_fuse_chaos SCRIPT ARGUMENT...
run_fuse_chaos() {
  install_packages "${TEST_PACKAGES[@]}" "${CHAOS_PACKAGES[@]}"
  build release quorate sqlite_shared
  exec /usr/bin/python3 "$@"
}

command_chaos_mount() { run_fuse_chaos tests/mount/chaos_run.py "$@"; }
command_chaos_volume() { run_fuse_chaos tests/volume/volume_chaos.py "$@"; }

command_soak() {
  install_packages "${TEST_PACKAGES[@]}"
  build release quorate
  exec /usr/bin/python3 tests/cluster/soak.py "$@"
}

command_fuzz() {
  install_packages "${BUILD_PACKAGES[@]}" "${SANITIZER_PACKAGES[@]}"
  build fuzz tests/fuzz/all
  exec ctest --test-dir build/fuzz/tests/fuzz --output-on-failure
}

command_fuzz_sql() {
  install_packages "${TEST_PACKAGES[@]}"
  build release quorate sqlite_shared
  exec /usr/bin/python3 -m tests.fuzz_sql "$@"
}

command_fuzz_api() {
  install_packages "${TEST_PACKAGES[@]}"
  install_for_group openapi
  build release quorate
  exec /usr/bin/python3 -m tests.openapi.fuzz "$@"
}

command_released() {
  local release binary servers=()
  setup
  build release quorate
  [[ ${1:-} == 2aa78ee ]] || { install_for_group api; start_postgres; }
  install_for_group sdk
  for release in 2aa78ee 661975b de06dacc "$LAST_RELEASE"; do
    # A build takes a quarter of an hour, so --changed does without the older ones that are missing.
    if [[ $release == "$LAST_RELEASE" || -x $(kept_release "$release") ||
      ($* != *--changed* && ${1:-$release} == "$release") ]]; then
      binary=$(release_binary "$release")
      servers+=("--server=$release=$binary")
    fi
  done
  /usr/bin/python3 -m tools.released "$@" "${servers[@]}"
}

# upgrades [REF]: from the last release, or from 0.2 or 0.3.
command_upgrades() {
  local release=${1:-$LAST_RELEASE} binary tests=(test_rolling_upgrade.py)
  setup
  build release quorate
  binary=$(release_binary "$release")
  [[ $release != 661975b* ]] || tests=(test_previous_release.py)
  [[ $release != de06dacc* ]] || tests+=(test_databases_upgrade.py)
  QUORATE_LAST_RELEASE=$binary QUORATE_PREVIOUS=$binary /usr/bin/python3 -m pytest -q -s -p no:cacheprovider \
    "${tests[@]/#/tests/cluster/}"
}

command_generators() {
  install_packages "${TEST_PACKAGES[@]}" "${CSHARP_PACKAGES[@]}"
  install_for_group sdk
  build release quorate
  exec /usr/bin/python3 tests/sdk/generators.py "$@"
}
