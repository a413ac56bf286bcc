list(APPEND HISTORY_SOURCES changes/stub.cpp)
