file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
list(FILTER SOURCES EXCLUDE REGEX "^(memory|sqlite/format)/")
add_subdirectory(sqlite/format)
add_library(quorate_engines STATIC ${SOURCES})
target_link_libraries(quorate_engines
  PUBLIC quorate_core quorate_sqlite_format
  PRIVATE SQLiteCpp SQLite::SQLite3 fmt::fmt PkgConfig::XXHASH PkgConfig::LIBPQ ${RE2_LINK_LIBRARIES})
target_compile_definitions(quorate_engines PRIVATE SQLITE_ENABLE_PREUPDATE_HOOK)
compile_together(quorate_engines WARM "postgres|sqlite/(connection|diff|import|undo)")
precompile_headers(quorate_engines)
