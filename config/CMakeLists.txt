# Plain option structs, and how they are made of flags, environment and file.
file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_config STATIC ${SOURCES})
target_link_libraries(quorate_config PUBLIC quorate_core)
compile_together(quorate_config COLD ".*")
