# The files of the web console become a part of the binary, compressed, and so do the two libraries that it uses,
# under their licences.
set(SOURCES index.html console.css app.js api.js values.js ui.js overview.js tables.js row_editor.js sql.js plan.js
            accounts.js backup.js)
list(TRANSFORM SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${SOURCES})

# add_library_file(NAME VERSION SHA256 MODULE OUTPUT) makes one module of an npm package a file of the console.
function(add_library_file NAME VERSION SHA256 MODULE OUTPUT)
  set(FOLDER ${CMAKE_CURRENT_BINARY_DIR}/${NAME}-${VERSION})
  execute_process(COMMAND ${PROJECT_SOURCE_DIR}/tools/npm_package.sh ${NAME}@${VERSION} ${SHA256} ${FOLDER}.tgz
                  COMMAND_ERROR_IS_FATAL ANY)
  file(ARCHIVE_EXTRACT INPUT ${FOLDER}.tgz DESTINATION ${FOLDER})
  file(READ ${FOLDER}/package/LICENSE LICENCE)
  file(READ ${FOLDER}/package/${MODULE} SCRIPT)
  # Without a bundler, browsers need a path.
  string(REPLACE "from\"preact\"" "from\"./preact.js\"" SCRIPT "${SCRIPT}")
  string(REGEX REPLACE "\n//# sourceMappingURL=[^\n]*" "" SCRIPT "${SCRIPT}")
  file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/${OUTPUT} "/*! ${NAME} ${VERSION}\n${LICENCE}*/\n${SCRIPT}")
  set(SOURCES ${SOURCES} ${CMAKE_CURRENT_BINARY_DIR}/${OUTPUT} PARENT_SCOPE)
endfunction()

set(PREACT preact 11.3.0 71d9220b2cab59f8c3a67dda7eca0329206a16b417cd50a1a06974a32bd09a71)
add_library_file(${PREACT} dist/preact.mjs preact.js)
add_library_file(${PREACT} hooks/dist/hooks.mjs preact_hooks.js)
add_library_file(htm 3.1.1 2425b9bee11409177bcabc7f32e319926fc6690c1701c0b257c88bdff2d5ba90 dist/htm.mjs htm.js)

# Each file lies between its own label and the next one.
set(LABEL 0)
foreach(SOURCE ${SOURCES})
  cmake_path(GET SOURCE FILENAME NAME)
  set(COMPRESSED ${CMAKE_CURRENT_BINARY_DIR}/${NAME}.gz)
  file(ARCHIVE_CREATE OUTPUT ${COMPRESSED} PATHS ${SOURCE} FORMAT raw COMPRESSION GZip COMPRESSION_LEVEL 9)
  file(SHA256 ${SOURCE} HASH)
  string(SUBSTRING ${HASH} 0 16 HASH)
  string(APPEND CONSOLE_BYTES "    \"console_${LABEL}: .incbin \\\"${COMPRESSED}\\\"\\n\"\n")
  string(APPEND CONSOLE_LABELS "console_${LABEL}[], ")
  math(EXPR NEXT "${LABEL} + 1")
  string(APPEND CONSOLE_TABLE
         "      ConsoleFile{\"${NAME}\", {console_${LABEL}, console_${NEXT}}, \"\\\"${HASH}\\\"\"},\n")
  set(LABEL ${NEXT})
endforeach()
set(CONSOLE_END console_${LABEL})
configure_file(console_files.cpp.in console_files.cpp @ONLY)

add_library(quorate_console STATIC ${CMAKE_CURRENT_BINARY_DIR}/console_files.cpp)
target_include_directories(quorate_console PUBLIC ${PROJECT_SOURCE_DIR})
