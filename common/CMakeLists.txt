file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_common STATIC ${SOURCES})
target_link_libraries(quorate_common PUBLIC quorate_engines nlohmann_json::nlohmann_json spdlog::spdlog
                      PRIVATE CURL::libcurl OpenSSL::SSL PkgConfig::SODIUM)
compile_together(quorate_common)
precompile_headers(quorate_common)
