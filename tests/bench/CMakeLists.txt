find_package(fmt REQUIRED)

add_library(bench_kit STATIC
  histogram.cpp
  http.cpp
  load.cpp
  workloads.cpp
  floor.cpp
  child_process.cpp
  process_usage.cpp
  quorate_target.cpp
  plain_targets.cpp
  targets.cpp
  report.cpp
  goals.cpp
  run_target.cpp
  speed.cpp
  curves.cpp
  load_curves.cpp
  size_curves.cpp
  failover_curve.cpp
  instructions.cpp
  compare.cpp
  event_feed.cpp
  history.cpp
  running_server.cpp
  competitors/peer_target.cpp
  competitors/key_value.cpp
  ${PROJECT_SOURCE_DIR}/server/json/base64.cpp
  competitors/one_at_a_time.cpp
  competitors/rqlite_target.cpp
  competitors/etcd_target.cpp
  competitors/dqlite_wire.cpp
  competitors/dqlite_target.cpp
)
target_link_libraries(bench_kit PUBLIC Boost::headers nlohmann_json::nlohmann_json fmt::fmt SQLiteCpp Threads::Threads
                      PRIVATE PkgConfig::SODIUM)

# PostgreSQL is measured where its client library is installed.
pkg_check_modules(LIBPQ IMPORTED_TARGET libpq)
if(LIBPQ_FOUND)
  target_sources(bench_kit PRIVATE postgres_connection.cpp postgres_target.cpp)
  target_compile_definitions(bench_kit PUBLIC QUORATE_BENCH_LIBPQ)
  target_link_libraries(bench_kit PUBLIC PkgConfig::LIBPQ)
endif()
compile_by_directory(bench_kit)

add_executable(quorate-bench main.cpp)
target_link_libraries(quorate-bench PRIVATE bench_kit CLI11::CLI11)

add_executable(quorate-echo echo.cpp)
target_link_libraries(quorate-echo PRIVATE
  Boost::headers nlohmann_json::nlohmann_json fmt::fmt Threads::Threads quorate_allocator
)
add_executable(quorate-copies copies.cpp)
target_link_libraries(quorate-copies PRIVATE
  Boost::headers SQLiteCpp fmt::fmt Threads::Threads quorate_allocator
)
add_dependencies(quorate-bench quorate-echo quorate-copies)

add_executable(bench_tests bench_test.cpp goals_test.cpp load_test.cpp)
target_link_libraries(bench_tests PRIVATE bench_kit doctest_main)
add_test(NAME bench_tests COMMAND bench_tests)

# A peer is tested when its environment variable names its program.
add_executable(bench_peer_tests competitors/peers_test.cpp competitors/peer_targets_test.cpp)
target_link_libraries(bench_peer_tests PRIVATE bench_kit doctest_main)
add_test(NAME bench_peer_tests COMMAND bench_peer_tests)

# Every measurement once, briefly: a wrong answer or a server that does not stop fails it.
if(TARGET quorate)
  add_dependencies(quorate-bench quorate)
  set(smoke_of_table)
  set(smoke_of_curves --curves)
  set(smoke_of_compare --compare $<TARGET_FILE:quorate> --with io-threads=1)
  set(smoke_of_history --history --subscribers 100)
  foreach(kind IN ITEMS table curves compare history)
    add_test(NAME bench_smoke_of_${kind}
             COMMAND quorate-bench --quick ${smoke_of_${kind}} --server $<TARGET_FILE:quorate>
             --folder ${CMAKE_CURRENT_BINARY_DIR}/smoke)
    set_tests_properties(bench_smoke_of_${kind} PROPERTIES TIMEOUT 120)
  endforeach()
endif()
