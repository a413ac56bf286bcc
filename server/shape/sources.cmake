list(APPEND HISTORY_SOURCES shape/stub.cpp)
