cmake_minimum_required(VERSION 3.25)

# Without a choice, the build is the one that is tested and released: optimised, with its assertions.
set(CMAKE_BUILD_TYPE_INIT Release)
set(CMAKE_CXX_FLAGS_RELEASE -O2 CACHE STRING "Flags of the C++ compiler for Release builds")

# Debian 12's own compiler is too old, so its clang 19 is the default there.
cmake_host_system_information(RESULT CODENAME QUERY DISTRIB_VERSION_CODENAME)
if(CODENAME STREQUAL bookworm AND NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(CMAKE_CXX_COMPILER NAMES clang++-19 c++)
endif()

project(quorate VERSION 1.0.0 LANGUAGES CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 14)
  message(FATAL_ERROR "g++ ${CMAKE_CXX_COMPILER_VERSION} miscompiles coroutines. Install clang 19 (in Debian: clang-19), "
                      "or g++ 14 or later, and configure again with --fresh; CXX chooses the compiler.")
endif()

option(BUILD_TESTING "Build the unit tests, the contract of the engines and the simulator" ON)
option(QUORATE_LONG_TESTS "Also build the benchmarks and the programs of the long tests" OFF)
option(QUORATE_PACKAGE "Also install what the Debian package has: units for systemd, and /etc/quorate" OFF)
set(QUORATE_SANITIZE "" CACHE STRING "Sanitizers to build with: empty, 'address,undefined' or 'thread'")

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
# No library waits for another to be compiled.
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)

# Before the warnings and sanitizers, which are for our own code.
include(tools/libraries.cmake)
include(tools/sqlite.cmake)
include(tools/unity.cmake)

add_compile_definitions(_GLIBCXX_ASSERTIONS)
add_compile_options(-Wall -Wextra -Wpedantic $<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ takes the sources of a unit for headers, and warns of their anonymous namespaces.
  add_compile_options(-Wno-missing-field-initializers $<$<COMPILE_LANGUAGE:CXX>:-Wno-subobject-linkage>)
else()
  # The last checks the annotations of base/util/checked_mutex.hpp.
  add_compile_options(-Wshadow -Wno-missing-designated-field-initializers -Werror=thread-safety)
  # This saves a fifth of the time to compile. A stream of inserts gets a tenth slower, so it is only for tests.
  set(LESS_INLINING -mllvm=-inlinedefault-threshold=100 -mllvm=-inlinehint-threshold=150)
endif()

if(QUORATE_SANITIZE)
  add_compile_options(-fsanitize=${QUORATE_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all ${LESS_INLINING})
  add_link_options(-fsanitize=${QUORATE_SANITIZE})
endif()

# Each directory includes only those above it here, which tools/includes.py checks.
include_directories(${PROJECT_SOURCE_DIR})
add_subdirectory(base)
add_subdirectory(protocol)
add_subdirectory(core)
add_subdirectory(engines)
add_subdirectory(config)
add_subdirectory(common)
add_subdirectory(clients)
add_subdirectory(server)
add_subdirectory(deploy)
# The image's context has no tests.
if(BUILD_TESTING AND EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/tests)
  enable_testing()
  add_compile_options(${LESS_INLINING})
  add_subdirectory(tests)
endif()
