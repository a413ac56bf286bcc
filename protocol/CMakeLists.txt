file(GLOB_RECURSE SOURCES CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
add_library(quorate_protocol STATIC ${SOURCES})
target_link_libraries(quorate_protocol PUBLIC quorate_base)
compile_together(quorate_protocol)
