# For `./dev fuzz-sql --topology engines`.
add_executable(quorate-two-engines two_engines.cpp ../contract/ticking_clock.cpp ../contract/work_clock.cpp)
target_link_libraries(quorate-two-engines PRIVATE quorate_server quorate_engines nlohmann_json::nlohmann_json)
add_dependencies(quorate-two-engines sqlite_shared)
