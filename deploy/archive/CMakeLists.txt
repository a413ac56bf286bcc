# What the release's archive has besides the server and its libraries. tools/archive.sh puts it together.
add_compile_options(-O2)
add_compile_definitions(_GNU_SOURCE)

# With the version in this name, a running server keeps its own files when the next release is unpacked over it.
add_executable(archive_launcher EXCLUDE_FROM_ALL launcher.c)
target_compile_definitions(archive_launcher PRIVATE LIBRARY_DIRECTORY="lib/quorate-${PROJECT_VERSION}")
target_link_options(archive_launcher PRIVATE -static-pie -s)

add_library(archive_isolation MODULE EXCLUDE_FROM_ALL isolation.c)
target_link_libraries(archive_isolation PRIVATE OpenSSL::Crypto)
set_target_properties(archive_isolation PROPERTIES OUTPUT_NAME isolation)
