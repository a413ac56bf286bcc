file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_core STATIC ${SOURCES})
set_source_files_properties(util/version.cpp PROPERTIES COMPILE_DEFINITIONS QUORATE_VERSION="${PROJECT_VERSION}")
target_link_libraries(quorate_core PUBLIC Threads::Threads
                      PRIVATE Boost::url PkgConfig::SODIUM PkgConfig::XXHASH PkgConfig::ZSTD)
# tests/cluster/next_release.cpp replaces the first two when it is linked. The third has a kVersion of its own.
compile_together(quorate_core ALONE util/version.cpp wire/wire_codec.cpp data/table_description.cpp
  HOT "host|lanes|node|replica|writing")
precompile_headers(quorate_core)
