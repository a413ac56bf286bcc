cmake_minimum_required(VERSION 3.25)
project(quorate VERSION 0.4.0 LANGUAGES CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 14)
  message(FATAL_ERROR "g++ ${CMAKE_CXX_COMPILER_VERSION} miscompiles coroutines. Build with clang 19 "
                      "(./dev build does), or with g++ 14 or later.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# Before the warnings and sanitizers, which are for our own code.
find_package(Threads REQUIRED)
include(tools/sqlite.cmake)
include(tools/unity.cmake)

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Werror
                    -Wno-missing-designated-field-initializers)

# For code that takes far longer to optimise than to run.
set(QUICK_TO_COMPILE -O0)

set(QUORATE_SANITIZE "" CACHE STRING "Sanitizers to build with: empty, 'address,undefined' or 'thread'")
if(QUORATE_SANITIZE)
  add_compile_options(-fsanitize=${QUORATE_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${QUORATE_SANITIZE})
endif()

find_package(SQLiteCpp REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(spdlog REQUIRED)
find_package(CLI11 REQUIRED)
find_package(doctest REQUIRED)
find_package(Boost 1.83 REQUIRED CONFIG COMPONENTS url)  # or later
# Debian 12 has its shared library in backports only, which a machine that runs Quorate should not need.
find_library(BOOST_URL_ARCHIVE libboost_url.a HINTS ${Boost_DIR}/../.. REQUIRED)
set_target_properties(Boost::url PROPERTIES IMPORTED_LOCATION_RELEASE ${BOOST_URL_ARCHIVE})
find_package(OpenSSL 3 REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
# Only its libraries are used, because its compile flags on Debian 12 would select C++11.
pkg_check_modules(RE2 REQUIRED re2)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(CJOSE REQUIRED IMPORTED_TARGET cjose)
find_package(ZLIB REQUIRED)
find_package(CURL REQUIRED)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)
pkg_check_modules(LIBEDIT REQUIRED IMPORTED_TARGET libedit)
pkg_check_modules(FUSE REQUIRED IMPORTED_TARGET fuse3>=3.12)
pkg_check_modules(LIBPQ REQUIRED IMPORTED_TARGET libpq)

# What one thread allocates another one frees here, which tcmalloc does better than the C library (decision 0012).
add_library(quorate_allocator INTERFACE)
if(NOT QUORATE_SANITIZE)  # sanitizers have allocators of their own
  pkg_check_modules(TCMALLOC REQUIRED IMPORTED_TARGET libtcmalloc_minimal)
  target_link_libraries(quorate_allocator INTERFACE PkgConfig::TCMALLOC)
endif()

# One folder, one library; includes point server -> core <- engines, and the link lines below enforce it.
include_directories(${PROJECT_SOURCE_DIR})
enable_testing()
add_subdirectory(core)
add_subdirectory(engines)
add_subdirectory(config)
add_subdirectory(common)
add_subdirectory(clients)
add_subdirectory(server)
add_subdirectory(tests)
add_subdirectory(deploy)
