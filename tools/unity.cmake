# Compiles many sources as one unit, because each unit spends about 20 s on the headers and templates that all share.
# Names in anonymous namespaces must therefore be unique within a unit.
#
# CMake's own unity build includes the sources by absolute paths, which ccache cannot share between checkouts.
set(QUORATE_UNIT_SOURCES "" CACHE STRING "The most sources that are compiled as one; empty for no limit")

# Warm code runs for each row or entry, but not for each transaction. Cold code runs at the start, for administration,
# or between waits for the disk or the network. Sanitizers and debug builds keep their own level for warm code.
set(OPTIONS_OF_WARM $<$<CONFIG:Release,RelWithDebInfo>:-Os>)
set(OPTIONS_OF_COLD -O0)

# Sets UNIT in the caller, such as COLD1, from the arguments of compile_together().
function(find_unit SOURCE)
  set(UNIT HOT0 PARENT_SCOPE)
  foreach(KIND HOT WARM COLD)
    set(NUMBER 0)
    foreach(PATTERN ${ARG_${KIND}})
      math(EXPR NUMBER "${NUMBER} + 1")
      if(SOURCE MATCHES "^(${PATTERN})[/.]")
        set(UNIT ${KIND}${NUMBER} PARENT_SCOPE)
      endif()
    endforeach()
  endforeach()
endfunction()

# compile_together(TARGET [ALONE SOURCE...] [HOT PATTERN...] [WARM PATTERN...] [COLD PATTERN...])
#
# Each pattern makes a unit of the directories and files that it names, such as "tls|http/session". Of several that
# match, the coldest counts. All other sources make one hot unit. Generated sources, and those with definitions of their
# own, are compiled alone.
function(compile_together TARGET)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "ALONE;HOT;WARM;COLD")
  if(QUORATE_UNIT_SOURCES EQUAL 1)
    return()
  endif()
  get_target_property(SOURCES ${TARGET} SOURCES)
  set(COMPILED "")
  set(UNITS "")
  foreach(SOURCE ${SOURCES})
    cmake_path(ABSOLUTE_PATH SOURCE NORMALIZE OUTPUT_VARIABLE PATH)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${PATH} IS_GENERATED)
    get_source_file_property(DEFINITIONS ${SOURCE} COMPILE_DEFINITIONS)
    if(IS_GENERATED OR DEFINITIONS OR SOURCE IN_LIST ARG_ALONE OR NOT SOURCE MATCHES "\\.cpp$")
      list(APPEND COMPILED ${SOURCE})
      continue()
    endif()
    cmake_path(RELATIVE_PATH PATH OUTPUT_VARIABLE BELOW)
    find_unit(${BELOW})
    if(QUORATE_UNIT_SOURCES)
      list(LENGTH MEMBERS_${UNIT} COUNT)
      list(APPEND MEMBERS_${UNIT} ${BELOW})
      math(EXPR PART "${COUNT} / ${QUORATE_UNIT_SOURCES}")
      string(APPEND UNIT _${PART})
    endif()
    cmake_path(RELATIVE_PATH PATH BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    list(APPEND UNITS ${UNIT})
    string(APPEND INCLUDES_${UNIT} "#include \"${PATH}\"\n")
  endforeach()
  list(REMOVE_DUPLICATES UNITS)
  foreach(UNIT ${UNITS})
    string(TOLOWER ${UNIT} NAME)
    string(REGEX MATCH "^[A-Z]+" KIND ${UNIT})
    set(FILE ${CMAKE_CURRENT_BINARY_DIR}/Unity/${TARGET}-${NAME}.cpp)
    file(CONFIGURE OUTPUT ${FILE} CONTENT "${INCLUDES_${UNIT}}" @ONLY)
    set_property(SOURCE ${FILE} PROPERTY COMPILE_OPTIONS ${OPTIONS_OF_${KIND}})
    list(APPEND COMPILED ${FILE})
  endforeach()
  set_property(TARGET ${TARGET} PROPERTY SOURCES ${COMPILED})
endfunction()

# link_hot_first(PROGRAM LIBRARY...)
#
# Every unit has its own copy of the templates and inline functions that it calls, and the linker keeps the first. In
# any other order, hot code could call a copy that was not optimised.
function(link_hot_first PROGRAM)
  foreach(KIND hot warm)
    foreach(LIBRARY ${ARGN})
      target_sources(${PROGRAM} PRIVATE "$<FILTER:$<TARGET_OBJECTS:${LIBRARY}>,INCLUDE,-${KIND}[0-9_]+\\.cpp>")
    endforeach()
  endforeach()
endfunction()

# precompile_headers(TARGET HEADER...)
#
# Only small units gain by it. It also keeps ccache from sharing results between checkouts.
function(precompile_headers TARGET)
  if(QUORATE_UNIT_SOURCES GREATER 1)
    target_precompile_headers(${TARGET} PRIVATE <algorithm> <chrono> <filesystem> <functional> <map> <mutex> <ranges> <set>
                              <thread> <core/storage/engine.hpp> ${ARGN})
  endif()
endfunction()
