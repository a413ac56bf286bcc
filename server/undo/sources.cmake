list(APPEND HISTORY_SOURCES undo/stub.cpp)
