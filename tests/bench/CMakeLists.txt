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
  postgres_connection.cpp
  postgres_target.cpp
  work/applications.cpp
  work/delayed_links.cpp
  work/disciplines.cpp
  work/entrant.cpp
  work/http_clients.cpp
  work/postgres_client.cpp
  work/side_by_side.cpp
  work/stream_connection.cpp
  work/work.cpp
  event_feed.cpp
  history.cpp
  databases/databases.cpp
  databases/fairness.cpp
  databases/flood.cpp
  databases/many.cpp
  databases/neighbours.cpp
  databases/spread.cpp
  databases/tenants.cpp
  running_server.cpp
  competitors/peer_target.cpp
  competitors/key_value.cpp
  ${PROJECT_SOURCE_DIR}/server/tls/certificate_authority.cpp
  ${PROJECT_SOURCE_DIR}/server/tls/received_bytes.cpp
  ${PROJECT_SOURCE_DIR}/server/tls/tls_context.cpp
  competitors/one_at_a_time.cpp
  competitors/rqlite_target.cpp
  competitors/etcd_target.cpp
  competitors/dqlite_wire.cpp
  competitors/dqlite_target.cpp
)
target_link_libraries(bench_kit PUBLIC Boost::headers nlohmann_json::nlohmann_json fmt::fmt SQLiteCpp Threads::Threads
                      OpenSSL::SSL PkgConfig::LIBPQ PRIVATE spdlog::spdlog quorate_core)
compile_together(bench_kit HOT databases)

add_executable(quorate-bench main.cpp)
target_link_libraries(quorate-bench PRIVATE bench_kit CLI11::CLI11)

add_executable(quorate-delay delay.cpp)
target_link_libraries(quorate-delay PRIVATE bench_kit)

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

# The cases that start a peer need its program, and so are run by hand: see tools/bench.sh.
add_executable(bench_peer_tests competitors/peers_test.cpp competitors/peer_targets_test.cpp)
target_link_libraries(bench_peer_tests PRIVATE bench_kit doctest_main)
add_test(NAME bench_peer_tests COMMAND bench_peer_tests --source-file-exclude=*peer_targets_test.cpp)

# Every measurement once, briefly: a wrong answer or a server that does not stop fails it.
if(TARGET quorate)
  add_dependencies(quorate-bench quorate)
  set(smoke_of_work)
  set(smoke_of_table --table)
  set(smoke_of_curves --curves)
  set(smoke_of_compare --compare $<TARGET_FILE:quorate> --with io-threads=1 --loads UUID)
  set(smoke_of_history --history --subscribers 100)
  set(smoke_of_databases --databases)
  foreach(kind IN ITEMS work table curves compare history databases)
    add_test(NAME bench_smoke_of_${kind}
             COMMAND quorate-bench --quick ${smoke_of_${kind}} --server $<TARGET_FILE:quorate>
             --folder ${CMAKE_CURRENT_BINARY_DIR}/smoke)
    set_tests_properties(bench_smoke_of_${kind} PROPERTIES TIMEOUT 600)
  endforeach()
endif()
