list(APPEND HISTORY_SOURCES
  undo/handle_undo.cpp
  undo/handle_undo_rows.cpp
  undo/staged_undo.cpp
  undo/transaction_search.cpp
  undo/undo_response.cpp
)
