# The simulator of volumes. Like that of mounts, it cannot run with the sanitizers.
if(NOT QUORATE_SANITIZE)
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} sim/*.cpp)
  add_executable(quorate-volume-sim ${sources})
  target_link_libraries(quorate-volume-sim PRIVATE simulated_system)
  compile_together(quorate-volume-sim)
  add_test(NAME volume_sim COMMAND quorate-volume-sim --seeds 30)
  add_test(NAME volume_sim_replay COMMAND quorate-volume-sim --twice --first 30 --seeds 2)
  # A WAL gets its first commits while others are copied.
  add_test(NAME volume_sim_new_wal COMMAND quorate-volume-sim --first 49461 --seeds 1)
  add_test(NAME volume_sim_controls COMMAND quorate-volume-sim --controls)

  add_executable(quorate-broken broken_rule.cpp ${PROJECT_SOURCE_DIR}/server/main.cpp)
  target_link_libraries(quorate-broken PRIVATE quorate_cli quorate_allocator)
  set_target_properties(quorate-broken PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
endif()
