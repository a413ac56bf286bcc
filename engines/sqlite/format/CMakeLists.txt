# SQLite's file formats. This links nothing, not even SQLite.
file(GLOB SOURCES CONFIGURE_DEPENDS *.cpp)
add_library(quorate_sqlite_format STATIC ${SOURCES})
