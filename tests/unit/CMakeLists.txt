file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cpp)
add_executable(unit_tests ${sources} ../sim/sim_disk.cpp ../sim/sim_log.cpp)
target_link_libraries(unit_tests PRIVATE doctest_main idle_clock quorate_memory_engine quorate_server quorate_clients)
set_source_files_properties(core/consensus/raft_traces_test.cpp PROPERTIES
  COMPILE_DEFINITIONS "QUORATE_TRACES=\"${CMAKE_CURRENT_SOURCE_DIR}/core/consensus/traces\"")
set_source_files_properties(example/basic_engine_test.cpp PROPERTIES
  COMPILE_DEFINITIONS "QUORATE_EXAMPLE_HEADER=\"${CMAKE_CURRENT_SOURCE_DIR}/example/counter_engine.hpp\"")
add_test(NAME unit_tests COMMAND unit_tests)
set_tests_properties(unit_tests PROPERTIES TIMEOUT 600)
target_compile_options(unit_tests PRIVATE ${OPTIONS_OF_COLD})
compile_together(unit_tests
  COLD "base/(files|sql|text|util)" "core/(catalog|cluster|consensus|storage|writing/commit_queue_test)|server/json"
       "core/wire|server/http" server/peer)
