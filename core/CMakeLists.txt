file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_core STATIC ${SOURCES})
target_link_libraries(quorate_core PUBLIC quorate_base PRIVATE PkgConfig::SODIUM PkgConfig::XXHASH PkgConfig::ZSTD)
# tests/cluster/next_release.cpp replaces the first when it is linked. The second has a kVersion of its own.
compile_together(quorate_core ALONE wire/wire_codec.cpp data/table_description.cpp
  HOT "host|lanes|node|replica|writing")
precompile_headers(quorate_core)
