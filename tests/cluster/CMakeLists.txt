# Whole clusters on real SQLite files, in one process.
add_executable(cluster_tests embedded_cluster_test.cpp files_test.cpp distrusted_copies_test.cpp harness.cpp)
target_link_libraries(cluster_tests PRIVATE engine_main idle_clock quorate_server SQLiteCpp)

# Takes the place of this release in test_upgrades.py, and is replaced by it.
if(NOT QUORATE_SANITIZE)
  add_executable(quorate-next next_release.cpp ${PROJECT_SOURCE_DIR}/server/main.cpp)
  target_link_libraries(quorate-next PRIVATE quorate_cli quorate_allocator)
  set_target_properties(quorate-next PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endif()

add_test(NAME cluster_tests COMMAND cluster_tests)
target_compile_options(cluster_tests PRIVATE ${OPTIONS_OF_COLD})
compile_together(cluster_tests)
