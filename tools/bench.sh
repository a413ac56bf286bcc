# shellcheck shell=bash
# Measures speed, failover and catching up.
# Reports are JSON in build/bench, with the plots beside them.
#
# It installs PostgreSQL, and measures another peer if a variable names it:
#
#   QUORATE_BENCH_RQLITED      rqlite's server, rqlited
#   QUORATE_BENCH_ETCD         etcd's server, for `table` and `curves`; Debian 12's is too old
#   QUORATE_BENCH_DQLITE_DEMO  dqlite-demo of dqlite's Go binding, for the same two
#   QUORATE_BENCH_LITEFS       the directory of a running LiteFS primary, for `mount`
#   QUORATE_BENCH_POSTGRES     the directory of another PostgreSQL's programs; empty leaves it out, except from `app`
#                              and `mount`
#
# With these set, bench_peer_tests checks the drivers against the peers. A new target implements tests/bench/target.hpp,
# and has a line in targets.cpp. A new load is a line in work/disciplines.cpp.
#
# `compare BINARY` alternates with another build; name one twice to see the noise. On the large database, that requires
# five times --large-gb of disk for each. For volumes and mounts, compare one part of `app`:
#
#   ./dev bench app --compare BINARY --parts transfers --targets response --delays 0 --workers 1
#
# QUORATE_BINARY names the build under test, and QUORATE_BENCH_DELAY the relay quorate-delay, if that build lacks it.
source tools/test.sh

readonly PLOT_PACKAGES=(python3 python3-venv)
readonly CPU_PACKAGES=(valgrind)

command_bench() {
  local commit report log status=0
  case ${1:-} in
    table) set -- --table "${@:2}" ;;
    curves) set -- --curves "${@:2}" ;;
    compare) set -- --compare "${@:2}" ;;
    history | databases)
      commit=$(git describe --always --dirty 2>/dev/null || echo unknown)
      build release quorate quorate-bench
      exec build/release/tests/bench/quorate-bench --server build/release/quorate --commit "$commit" "--$1" "${@:2}"
      ;;
    diff | dump | large | write-lock | vectors)
      install_packages "${TEST_PACKAGES[@]}"
      build release quorate
      exec /usr/bin/python3 -m "tests.bench.${1//-/_}" "${@:2}"
      ;;
    app)
      install_packages "${TEST_PACKAGES[@]}" rsync
      install_postgres
      build release quorate quorate-delay
      if [[ " $* " == *" compose "* ]]; then
        install_for_machines
        ./dev package
        install_machine_system build/packages/*.deb
      fi
      QUORATE_BENCH_POSTGRES=${QUORATE_BENCH_POSTGRES:-$(postgres_programs)} exec /usr/bin/python3 -m tests.bench.app "${@:2}"
      ;;
    volume)
      install_packages "${TEST_PACKAGES[@]}"
      build release quorate
      exec /usr/bin/python3 -m tests.bench.app --parts reads transfer transfers --targets local mount commit response \
        --delays 0 --workers 1 --seconds 1 "${@:2}"
      ;;
    bucket)
      install_packages "${TEST_PACKAGES[@]}"
      install_s3_server
      build release quorate
      exec /usr/bin/python3 -m tests.bench.bucket "${@:2}"
      ;;
    mount)
      install_packages "${TEST_PACKAGES[@]}"
      install_postgres
      build release quorate
      QUORATE_BENCH_POSTGRES=$(postgres_programs) exec /usr/bin/python3 -m tests.bench.mount "${@:2}"
      ;;
    pgbench)
      install_postgres
      build release quorate quorate-bench
      start_postgres
      /usr/bin/python3 -m tests.bench.pgbench "${@:2}"
      return
      ;;
    cpu)
      install_packages "${CPU_PACKAGES[@]}"
      set -- --cpu "${@:2}"
      ;;
  esac
  install_packages "${PLOT_PACKAGES[@]}"
  if [[ ! -v QUORATE_BENCH_POSTGRES ]]; then
    install_postgres
    QUORATE_BENCH_POSTGRES=$(postgres_programs)
    export QUORATE_BENCH_POSTGRES
  fi
  install_tool matplotlib "$MATPLOTLIB" get_matplotlib
  commit=$(git describe --always --dirty 2>/dev/null || echo unknown)
  build release quorate quorate-bench
  log=$(log_file bench)
  build/release/tests/bench/quorate-bench --server build/release/quorate --commit "$commit" "$@" | tee "$log" || status=$?
  report=$(sed -n 's/^Written to //p' "$log")
  [[ -z $report ]] || build/tools/matplotlib/bin/python -m tests.bench.plot "$report"
  return "$status"
}

command_failover() {
  install_packages "${CHAOS_PACKAGES[@]}"
  build release quorate
  exec /usr/bin/python3 -m tests.chaos.failover "$@"
}

command_catchup() {
  install_packages "${TEST_PACKAGES[@]}"
  build release quorate quorate-bench
  exec /usr/bin/python3 -m tests.bench.catch_up "$@"
}
