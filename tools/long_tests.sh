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
command_chaos_wal() {
  install_for_build "${TEST_PACKAGES[@]}"
  install_sqlite_ciphers
  install_newest_apsw
  build release quorate quorate-broken
  exec /usr/bin/python3 tests/volume/wal_differential.py "$@"
}
command_chaos_service() {
  install_prometheus
  run_fuse_chaos tests/volume/service_chaos.py "$@"
}

command_soak() {
  install_packages "${TEST_PACKAGES[@]}"
  build release quorate
  exec /usr/bin/python3 tests/cluster/soak.py "$@"
}

command_soak_machines() {
  prepare release machines
  # A busy computer must not end a run of hours.
  QUORATE_TEST_PATIENCE_S=${QUORATE_TEST_PATIENCE_S:-600} exec /usr/bin/python3 -m tests.machines.soak "$@"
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

command_upgrades() {
  local binary file tests=(cluster/test_rolling_upgrade.py mount/test_upgrade_under_mount.py
    volume/test_upgrade_under_host.py released/test_both_ways.py)
  setup
  build release quorate
  binary=$(release_binary "$LAST_RELEASE")
  # One at a time, since each group has a conftest.py of its own.
  for file in "${tests[@]}"; do
    QUORATE_LAST_RELEASE=$binary /usr/bin/python3 -m pytest -q -s -p no:cacheprovider \
      --timeout "$TEST_TIMEOUT_S" "tests/$file"
  done
}

command_generators() {
  install_packages "${TEST_PACKAGES[@]}" "${CSHARP_PACKAGES[@]}"
  install_for_group sdk
  build release quorate
  exec /usr/bin/python3 tests/sdk/generators.py "$@"
}
