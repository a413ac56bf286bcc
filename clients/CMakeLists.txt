file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} child/*.cpp cli/*.cpp cpp/*.cpp fuse/*.cpp
     mount/*.cpp volume/*.cpp)
add_library(quorate_clients STATIC ${SOURCES})
target_link_libraries(quorate_clients PUBLIC quorate_common quorate_config
                      PRIVATE Boost::url CLI11::CLI11 PkgConfig::FUSE PkgConfig::LIBEDIT PkgConfig::MNL SQLiteCpp
                              SQLite::SQLite3)
compile_together(quorate_clients WARM ".*" "volume"
                 COLD "cli/(commands|migrations|status)|cpp/client_command|mount/mount_command" "volume/(cli|copy)"
                      "volume/(address|compose|service)")
precompile_headers(quorate_clients <CLI/CLI.hpp> <base/json/json_tree.hpp> <spdlog/spdlog.h>)
