list(APPEND HISTORY_SOURCES webhooks/stub.cpp)
