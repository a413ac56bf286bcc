list(APPEND HISTORY_SOURCES history/change_json.cpp history/handle_history.cpp history/history_access.cpp history/stub.cpp)
