file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_base STATIC ${SOURCES})
set_source_files_properties(util/version.cpp PROPERTIES COMPILE_DEFINITIONS QUORATE_VERSION="${PROJECT_VERSION}")
target_link_libraries(quorate_base PUBLIC Threads::Threads nlohmann_json::nlohmann_json spdlog::spdlog
                      PRIVATE Boost::url CURL::libcurl OpenSSL::SSL PkgConfig::SODIUM PkgConfig::XXHASH)
# tests/cluster/next_release.cpp replaces the version when it is linked.
compile_together(quorate_base ALONE util/version.cpp)
