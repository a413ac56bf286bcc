list(APPEND HISTORY_SOURCES
  history/backward_scan.cpp
  history/change_json.cpp
  history/handle_history.cpp
  history/handle_timeline.cpp
  history/history_access.cpp
  history/past_rows.cpp
  rows/handle_row_versions.cpp
)
