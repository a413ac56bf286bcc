# One folder per kind of test; each makes its own executable and add_test()s it, and `./dev test` runs them by folder.

add_subdirectory(${PROJECT_SOURCE_DIR}/engines/memory memory_engine)

# The main() of a doctest executable, without and with the engines.
add_library(doctest_main STATIC doctest_main.cpp)
target_link_libraries(doctest_main PUBLIC doctest::doctest)
add_library(engine_main STATIC engine_main.cpp)
target_link_libraries(engine_main PUBLIC doctest::doctest PRIVATE quorate_engines)
target_compile_options(doctest_main PRIVATE ${OPTIONS_OF_COLD})
target_compile_options(engine_main PRIVATE ${OPTIONS_OF_COLD})

add_library(idle_clock STATIC idle_clock.cpp)
target_link_options(idle_clock INTERFACE LINKER:--wrap=pthread_cond_clockwait)

file(GLOB groups CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(group ${groups})
  get_filename_component(folder ${group} DIRECTORY)
  if(QUORATE_LONG_TESTS OR folder MATCHES "/(unit|contract|sim)$")
    add_subdirectory(${folder})
  endif()
endforeach()
