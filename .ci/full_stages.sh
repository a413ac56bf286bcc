# shellcheck shell=bash
# shellcheck disable=SC2034  # .ci/full reads the lists
# The stages of .ci/full, each a name and a command.
declare -A COMMANDS=()
WAITING=()
COMPUTING=()

# These have deadlines, so they run one at a time, in this order.
waiting() { WAITING+=("$1"); COMMANDS[$1]=${*:2}; }
# These run beside them, in this order.
computing() { COMPUTING+=("$1"); COMMANDS[$1]=${*:2}; }

waiting lint ./dev lint
waiting usual ./dev test
for group in openapi sdk cluster mount volume released chaos packages machines api; do
  waiting "$group" ./dev test long "$group"
done
waiting upgrades ./dev upgrades
waiting tsan ./dev tsan cluster
waiting asan-fuse ./dev asan mount volume
waiting tsan-fuse ./dev tsan mount volume
waiting image ./dev image

computing build-tsan chrt --idle 0 ./dev prepare tsan cluster mount volume
computing build-asan chrt --idle 0 ./dev prepare asan contract sim mount volume
computing build-image chrt --idle 0 ./dev image --build-only
for group in bench fuzz_sql tools contract sim sim_long mount_sim volume_sim; do
  computing "$group" ./dev test long "$group"
done
computing wal ./dev chaos-wal
computing wal-controls ./dev chaos-wal --controls
computing seeds ./dev quick seeds
# The sanitizers get the parts that handle memory by hand, and those that run threads. The other C++ tests take too long
# to build twice more, so `./dev asan` and `./dev tsan` run them before a release.
# With these options, ASan finds the same a fifth sooner, but does not show where memory was allocated. A seed takes
# nearly three seconds under it.
computing asan env ASAN_OPTIONS=malloc_context_size=2:allocator_release_to_os_interval_ms=-1 QUORATE_SIM_SEEDS=15 \
  ./dev asan contract sim
computing fuzz ./dev fuzz
computing gcc chrt --idle 0 ./dev gcc
computing lint-new chrt --idle 0 ./dev lint-new
