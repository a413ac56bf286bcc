# SQLite, compiled from the source that sqlite_source.sh fetches. Targets:
#
#   SQLite::SQLite3  the static library. SQLiteCpp links this name too, so nothing uses the system's SQLite.
#   sqlite_shared    sqlite/libsqlite3.so.0, without our patches, for tests that compare Quorate with plain SQLite
#
# Every preset compiles it with the same flags, and so only once with ccache. Sanitizers leave it out: its WAL index is
# read without locks by design.
set(SQLITE_DIRECTORY ${CMAKE_BINARY_DIR}/sqlite)
execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/sqlite_source.sh ${SQLITE_DIRECTORY}
                WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} COMMAND_ERROR_IS_FATAL ANY)
execute_process(COMMAND ${CMAKE_CURRENT_LIST_DIR}/sqlite_source.sh --plain ${SQLITE_DIRECTORY}/plain
                WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} COMMAND_ERROR_IS_FATAL ANY)
file(GLOB SQLITE_PATCHES CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/engines/sqlite/patches/*.diff)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/sqlite_source.sh ${SQLITE_PATCHES})

# The C compiler that belongs to the C++ compiler.
if(NOT CMAKE_C_COMPILER AND CMAKE_CXX_COMPILER MATCHES "^(.*)clang\\+\\+([^/]*)$")
  set(CMAKE_C_COMPILER ${CMAKE_MATCH_1}clang${CMAKE_MATCH_2})
endif()
enable_language(C)
set(CMAKE_C_FLAGS_RELEASE "")
set(CMAKE_C_FLAGS_DEBUG "")

set(SQLITE_OPTIONS
  # What SQL can notice of Debian's build.
  SQLITE_ALLOW_ROWID_IN_VIEW
  SQLITE_ENABLE_DBSTAT_VTAB
  SQLITE_ENABLE_FTS3
  SQLITE_ENABLE_FTS3_PARENTHESIS
  SQLITE_ENABLE_FTS4
  SQLITE_ENABLE_FTS5
  SQLITE_ENABLE_MATH_FUNCTIONS
  SQLITE_ENABLE_PERCENTILE
  SQLITE_ENABLE_RTREE
  SQLITE_ENABLE_UPDATE_DELETE_LIMIT
  SQLITE_LIKE_DOESNT_MATCH_BLOBS
  SQLITE_MAX_SCHEMA_RETRY=25
  SQLITE_MAX_VARIABLE_NUMBER=250000
  SQLITE_SECURE_DELETE
  SQLITE_SOUNDEX
  # What Quorate and SQLiteCpp use.
  SQLITE_ENABLE_COLUMN_METADATA
  SQLITE_ENABLE_DBPAGE_VTAB
  SQLITE_ENABLE_PREUPDATE_HOOK
  SQLITE_THREADSAFE=1
  SQLITE_USE_URI
  # What SQLite's configure script finds on Linux.
  HAVE_FDATASYNC HAVE_GMTIME_R HAVE_ISNAN HAVE_LOCALTIME_R HAVE_NANOSLEEP HAVE_STDINT_H HAVE_USLEEP)

add_library(sqlite_static STATIC ${SQLITE_DIRECTORY}/sqlite3.c)
target_compile_options(sqlite_static PRIVATE -O2 -fPIC -fno-semantic-interposition -fno-strict-aliasing)
target_compile_definitions(sqlite_static PRIVATE ${SQLITE_OPTIONS})
target_include_directories(sqlite_static INTERFACE ${SQLITE_DIRECTORY})
target_link_libraries(sqlite_static INTERFACE Threads::Threads ${CMAKE_DL_LIBS} m)
set_target_properties(sqlite_static PROPERTIES SYSTEM ON COMPILE_WARNING_AS_ERROR OFF ARCHIVE_OUTPUT_DIRECTORY ${SQLITE_DIRECTORY})
target_link_libraries(SQLite::SQLite3 INTERFACE sqlite_static)

# No benchmark loads it, and optimising it would take minutes.
add_library(sqlite_shared SHARED EXCLUDE_FROM_ALL ${SQLITE_DIRECTORY}/plain/sqlite3.c)
target_compile_options(sqlite_shared PRIVATE -O0 -fno-semantic-interposition)
target_compile_definitions(sqlite_shared PRIVATE ${SQLITE_OPTIONS})
target_link_libraries(sqlite_shared PRIVATE Threads::Threads ${CMAKE_DL_LIBS} m)
set_target_properties(sqlite_shared PROPERTIES
  COMPILE_WARNING_AS_ERROR OFF OUTPUT_NAME sqlite3 SOVERSION 0 LIBRARY_OUTPUT_DIRECTORY ${SQLITE_DIRECTORY})
