list(APPEND UNDO_SOURCES
  sqlite/undo/foreign_key.cpp
  sqlite/undo/net_changes.cpp
  sqlite/undo/reference_check.cpp
  sqlite/undo/reversal.cpp
  sqlite/undo/row_difference.cpp
  sqlite/undo/table_match.cpp
  sqlite/undo/table_writer.cpp
  sqlite/undo/text_indexes.cpp
  sqlite/undo/undo_report.cpp
  sqlite/undo/undo_runner.cpp
)
