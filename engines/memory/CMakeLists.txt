# Only the tests link this engine, so tests/CMakeLists.txt adds it.
file(GLOB SOURCES CONFIGURE_DEPENDS *.cpp)
add_library(quorate_memory_engine STATIC ${SOURCES})
target_link_libraries(quorate_memory_engine PUBLIC quorate_engines)
compile_together(quorate_memory_engine WARM ".*")
