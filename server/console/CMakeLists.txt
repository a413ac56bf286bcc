# The files of the web console become a part of the binary, compressed, and so do the libraries that it uses.
set(SOURCES index.html console.css tables.css app.js api.js values.js ui.js overview.js accounts.js backup.js
            tables.js schema.js filters.js row_grid.js cell_editor.js row_editor.js fields.js field_values.js
            structure.js new_table.js csv_import.js csv_upload.js sql.js sql_editor.js sql_language.js plan.js
            backup_state.js history.css history.js history_settings.js changes.js transaction.js undo.js
            row_versions.js live.js watch.js stream_slots.js chosen_database.js databases.js database_roles.js
            leader_list.js mounts.js volumes.js owner.js add_node.js admin.css settings.js setting_dialog.js
            backup_report.js backup_diff.js backup_timeline.js
            application.js volume_state.js volume_restore.js volume_move.js volume_files.js
            alter_table.js column_change.js consequences.js dependents.js foreign_keys.js export.js
            login_owner.js row_query.js row_picker.js selection.js saved_queries.js sizes.js sql_destructive.js sql_tokens.js
            sql_warning.js row_checks.js webhooks.js csv_format.js unsaved_work.js sql_texts.js
            session.js point_picker.js listing.js projects.js events.js)
list(TRANSFORM SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${SOURCES})

include(libraries.cmake)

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
