file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_engines STATIC ${SOURCES})
target_link_libraries(quorate_engines
  PUBLIC quorate_core
  PRIVATE SQLiteCpp SQLite::SQLite3 PkgConfig::XXHASH PkgConfig::LIBPQ ${RE2_LINK_LIBRARIES})
target_compile_definitions(quorate_engines PRIVATE SQLITE_ENABLE_PREUPDATE_HOOK)
# That file includes xxHash in another way.
compile_together(quorate_engines ALONE sqlite/pages/page_layout.cpp
  WARM "memory|postgres|sqlite/(connection|import|legacy/(cluster_keys|table_shape)|undo)")
precompile_headers(quorate_engines)
