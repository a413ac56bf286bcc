file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_core STATIC ${SOURCES})
target_link_libraries(quorate_core PUBLIC quorate_protocol PRIVATE PkgConfig::XXHASH PkgConfig::ZSTD)
# tests/cluster/next_release.cpp replaces the codec when it is linked.
compile_together(quorate_core ALONE wire/wire_codec.cpp HOT "lanes|node|replica|services|writing")
precompile_headers(quorate_core)
