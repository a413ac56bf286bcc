# openapi.yaml becomes a part of the binary, so that a server describes exactly itself.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/openapi.yaml)
file(READ ${PROJECT_SOURCE_DIR}/openapi.yaml QUORATE_OPENAPI_TEXT)
configure_file(api/pages/openapi_text.cpp.in openapi_text.cpp @ONLY)
# It is longer than every compiler must take a literal to be (64 KiB); clang takes it.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)

# /docs shows it with Redoc, which becomes a part of the binary too, under its licence.
set(REDOC ${CMAKE_BINARY_DIR}/redoc)
execute_process(COMMAND ${PROJECT_SOURCE_DIR}/tools/npm_package.sh redoc@3.0.1
                        d9666cd5a1cb6c08c6d23f2433b025774a11354823d70357c8f506b988dac189 ${REDOC}/redoc.tgz
                COMMAND_ERROR_IS_FATAL ANY)
file(ARCHIVE_EXTRACT INPUT ${REDOC}/redoc.tgz DESTINATION ${REDOC})
file(READ ${REDOC}/package/LICENSE REDOC_LICENSE)
file(WRITE ${REDOC}/redoc.js "/*! Redoc 3.0.1\n${REDOC_LICENSE}*/\n")
file(READ ${REDOC}/package/bundles/redoc.standalone.js REDOC_SCRIPT)
file(APPEND ${REDOC}/redoc.js "${REDOC_SCRIPT}")
set(QUORATE_DOCS_SCRIPT ${REDOC}/redoc.js.gz)
file(ARCHIVE_CREATE OUTPUT ${QUORATE_DOCS_SCRIPT} PATHS ${REDOC}/redoc.js FORMAT raw COMPRESSION GZip
     COMPRESSION_LEVEL 9)
configure_file(api/pages/docs_script.cpp.in docs_script.cpp @ONLY)

add_subdirectory(console)

file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
list(FILTER SOURCES EXCLUDE REGEX "^(cli/|main\\.cpp)")
add_library(quorate_server STATIC ${SOURCES}
  ${CMAKE_CURRENT_BINARY_DIR}/docs_script.cpp
  ${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp
)
# Asio keeps frames of coroutines for the next one, but only small ones. Ours are larger, so that it
# would look for a frame in vain and then throw one away.
target_compile_definitions(quorate_server PUBLIC BOOST_ASIO_DISABLE_AWAITABLE_FRAME_RECYCLING)
target_link_libraries(quorate_server
  PUBLIC quorate_common quorate_config Boost::url OpenSSL::SSL
  PRIVATE quorate_console PkgConfig::XXHASH PkgConfig::SODIUM PkgConfig::EXPAT PkgConfig::CJOSE ZLIB::ZLIB CURL::libcurl
          SQLiteCpp SQLite::SQLite3)
if(QUORATE_SANITIZE)
  target_compile_options(quorate_server PRIVATE ${OPTIONS_OF_COLD})
endif()
compile_together(quorate_server
  HOT "http|json|rows"
  WARM "backup|diff|history|http/web_socket_session|libsql|scripts|telemetry"
  COLD "api/(admin|pages)|backup/stores|cluster|door|health|history/(undo|webhooks)|joining|settings")
precompile_headers(quorate_server <boost/asio/co_spawn.hpp> <boost/asio/steady_timer.hpp> <base/json/json_tree.hpp>
                   <core/node/node.hpp> <server/api/handler_tools.hpp> <spdlog/spdlog.h>)

# The composition root: the only library that knows both the server and the clients.
file(GLOB SOURCES CONFIGURE_DEPENDS cli/*.cpp)
add_library(quorate_cli STATIC ${SOURCES})
target_link_libraries(quorate_cli PUBLIC quorate_server quorate_clients PRIVATE CLI11::CLI11 SQLiteCpp SQLite::SQLite3)
compile_together(quorate_cli COLD ".*")
precompile_headers(quorate_cli <CLI/CLI.hpp> <base/json/json_tree.hpp> <server/app/api.hpp> <spdlog/spdlog.h>)

add_executable(quorate main.cpp)
target_link_libraries(quorate PRIVATE quorate_cli quorate_allocator)
link_hot_first(quorate quorate_base quorate_protocol quorate_core quorate_engines quorate_common quorate_server
               quorate_clients)
set_target_properties(quorate PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
