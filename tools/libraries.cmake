# Finds the libraries. One error names all that are missing, each with its package in Debian.
#
# A new library also needs a line in packages.sh and in deploy/licences.tsv. If it has no shared file, name it in
# components.sh and deploy/CMakeLists.txt too.
set(MISSING "")

# need(FOUND WHAT PACKAGE): FOUND is the name of a variable.
macro(need FOUND WHAT PACKAGE)
  if(NOT ${FOUND})
    string(APPEND MISSING "\n  ${WHAT}: ${PACKAGE}")
  endif()
endmacro()

# need_package(PACKAGE NAME [VERSION])
macro(need_package PACKAGE NAME)
  find_package(${NAME} ${ARGN} QUIET)
  string(JOIN " >= " WHAT ${NAME} ${ARGN})
  need(${NAME}_FOUND "${WHAT}" ${PACKAGE})
endmacro()

# need_module(PACKAGE NAME MODULE) makes the target PkgConfig::NAME.
macro(need_module PACKAGE NAME MODULE)
  if(PkgConfig_FOUND)
    pkg_check_modules(${NAME} QUIET IMPORTED_TARGET ${MODULE})
    need(${NAME}_FOUND ${MODULE} ${PACKAGE})
  endif()
endmacro()

find_package(Threads REQUIRED)
# SQLiteCpp looks for the system's SQLite, and then links whichever target has this name. sqlite.cmake fills it.
add_library(SQLite::SQLite3 INTERFACE IMPORTED)
need_package(libsqlite3-dev SQLite3)
if(SQLite3_FOUND)
  find_package(SQLiteCpp QUIET)
endif()
need(SQLiteCpp_FOUND SQLiteCpp libsqlitecpp-dev)
need_package(nlohmann-json3-dev nlohmann_json 3.11)
need_package(libfmt-dev fmt)
need_package(libspdlog-dev spdlog)
need_package(libcli11-dev CLI11)
need_package(libtomlplusplus-dev tomlplusplus)
need_package(libssl-dev OpenSSL 3)
need_package(zlib1g-dev ZLIB)
need_package(libcurl4-gnutls-dev CURL)
if(BUILD_TESTING)
  need_package(doctest-dev doctest)
endif()

find_package(Boost 1.83 QUIET CONFIG COMPONENTS url)
# Debian 12 has its shared library in backports only, which a machine that runs Quorate should not need.
find_library(BOOST_URL_ARCHIVE libboost_url.a HINTS ${Boost_DIR}/../..)
need(Boost_FOUND "Boost >= 1.83 with Boost.URL" libboost-url1.83-dev)
if(Boost_FOUND AND BOOST_URL_ARCHIVE)
  set_target_properties(Boost::url PROPERTIES IMPORTED_LOCATION_RELEASE ${BOOST_URL_ARCHIVE})
endif()

need_package(pkg-config PkgConfig)
need_module(libxxhash-dev XXHASH libxxhash)
need_module(libzstd-dev ZSTD libzstd)
# Only its libraries are used, because its compile flags on Debian 12 would select C++11.
need_module(libre2-dev RE2 re2)
need_module(libsodium-dev SODIUM libsodium)
need_module(libjansson-dev JANSSON jansson)
need_module(libcjose-dev CJOSE cjose)
need_module(libexpat1-dev EXPAT expat)
need_module(libedit-dev LIBEDIT libedit)
need_module(libfuse3-dev FUSE fuse3>=3.12)
need_module(libmnl-dev MNL libmnl)
need_module(libpq-dev LIBPQ libpq)

# What one thread allocates another one frees here, which tcmalloc does better than the C library (decision 0012).
add_library(quorate_allocator INTERFACE)
if(NOT QUORATE_SANITIZE)  # sanitizers have allocators of their own
  need_module(libgoogle-perftools-dev TCMALLOC libtcmalloc_minimal)
  target_link_libraries(quorate_allocator INTERFACE PkgConfig::TCMALLOC)
endif()

find_program(PATCH_PROGRAM patch)
need(PATCH_PROGRAM "the program patch" patch)

if(MISSING)
  message(FATAL_ERROR "These are missing, each with its package in Debian:${MISSING}\n"
                      "On Debian, `./dev setup build` installs them.")
endif()
