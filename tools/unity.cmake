# Compiles the sources of a directory, or of some neighbouring directories, as one, because most of the time goes to the
# headers and templates that they share. Names in anonymous namespaces must therefore be unique within such a group.
#
# CMake's own unity build includes the sources by absolute paths, which ccache cannot share between checkouts.
option(QUORATE_UNITY "Compile the sources of a directory together" ON)

# Sets GROUP in the caller: the name of the group of the source at the absolute PATH.
function(group_of PATH TOGETHER)
  cmake_path(GET PATH PARENT_PATH DIRECTORY)
  cmake_path(RELATIVE_PATH DIRECTORY OUTPUT_VARIABLE BELOW)
  cmake_path(RELATIVE_PATH DIRECTORY BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE GROUP)
  foreach(NEIGHBOURS ${TOGETHER})
    if(BELOW MATCHES "^(${NEIGHBOURS})(/|$)")
      set(GROUP ${NEIGHBOURS})
    endif()
  endforeach()
  string(MAKE_C_IDENTIFIER ${GROUP} GROUP)
  set(GROUP ${GROUP} PARENT_SCOPE)
endfunction()

# compile_by_directory(TARGET [ALONE SOURCE...] [TOGETHER GROUP...])
#
# A group such as "cli|client" names directories below the current one, and includes their subdirectories. Generated
# sources, and those with definitions of their own, are compiled alone.
function(compile_by_directory TARGET)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "ALONE;TOGETHER")
  if(NOT QUORATE_UNITY)
    return()
  endif()
  get_target_property(SOURCES ${TARGET} SOURCES)
  set(COMPILED "")
  set(GROUPS "")
  foreach(SOURCE ${SOURCES})
    cmake_path(ABSOLUTE_PATH SOURCE NORMALIZE OUTPUT_VARIABLE PATH)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${PATH} IS_GENERATED)
    get_source_file_property(DEFINITIONS ${SOURCE} COMPILE_DEFINITIONS)
    if(IS_GENERATED OR DEFINITIONS OR SOURCE IN_LIST ARG_ALONE OR NOT SOURCE MATCHES "\\.cpp$")
      list(APPEND COMPILED ${SOURCE})
      continue()
    endif()
    group_of(${PATH} "${ARG_TOGETHER}")
    cmake_path(RELATIVE_PATH PATH BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    list(APPEND GROUPS ${GROUP})
    string(APPEND INCLUDES_${GROUP} "#include \"${PATH}\"\n")
  endforeach()
  list(REMOVE_DUPLICATES GROUPS)
  foreach(GROUP ${GROUPS})
    set(FILE ${CMAKE_CURRENT_BINARY_DIR}/Unity/${TARGET}-${GROUP}.cpp)
    file(CONFIGURE OUTPUT ${FILE} CONTENT "${INCLUDES_${GROUP}}" @ONLY)
    list(APPEND COMPILED ${FILE})
  endforeach()
  set_property(TARGET ${TARGET} PROPERTY SOURCES ${COMPILED})
endfunction()
