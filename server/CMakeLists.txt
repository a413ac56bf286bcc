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
list(REMOVE_ITEM SOURCES main.cpp)
add_library(quorate_server STATIC ${SOURCES}
  ${CMAKE_CURRENT_BINARY_DIR}/docs_script.cpp
  ${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp
)
# Asio keeps frames of coroutines for the next one, but only small ones. Ours are larger, so that it
# would look for a frame in vain and then throw one away.
target_compile_definitions(quorate_server PUBLIC BOOST_ASIO_DISABLE_AWAITABLE_FRAME_RECYCLING)
target_link_libraries(quorate_server
  PUBLIC quorate_core quorate_engines quorate_config Boost::url nlohmann_json::nlohmann_json spdlog::spdlog
         CLI11::CLI11 OpenSSL::SSL
  PRIVATE quorate_console quorate_clients PkgConfig::XXHASH PkgConfig::SODIUM PkgConfig::EXPAT PkgConfig::CJOSE ZLIB::ZLIB PkgConfig::LIBEDIT CURL::libcurl
          PkgConfig::FUSE SQLiteCpp SQLite::SQLite3
)
if(QUORATE_SANITIZE)
  target_compile_options(quorate_server PRIVATE ${QUICK_TO_COMPILE})
endif()
compile_by_directory(quorate_server
  TOGETHER "api|app|health" "mounts|scripts" "rows|libsql|json" "peer|tls" "cluster|legacy" "access|backup")

add_executable(quorate main.cpp)
target_link_libraries(quorate PRIVATE quorate_server quorate_allocator)
set_target_properties(quorate PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
