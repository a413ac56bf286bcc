add_executable(contract_tests
  support.cpp
  ticking_clock.cpp
  work_clock.cpp
  batch_test.cpp
  content_test.cpp
  cursor_test.cpp
  error_test.cpp
  key_test.cpp
  memory_disk_test.cpp
  meta_test.cpp
  parameter_rows_test.cpp
  reader_test.cpp
  repetition_test.cpp
  write_lock_test.cpp
  restore_test.cpp
  rights_test.cpp
  schema_test.cpp
  value_test.cpp
  example/example_engine.cpp
  example/sqlite_calls.cpp
  postgres/copy_test.cpp
  postgres/text_test.cpp
  sqlite/authorizer_test.cpp
  sqlite/batch_group_test.cpp
  sqlite/bounded_functions_test.cpp
  sqlite/checked_pages_test.cpp
  sqlite/checkpoint_test.cpp
  sqlite/gathered_frames_test.cpp
  sqlite/constraint_test.cpp
  sqlite/deep_sql_test.cpp
  sqlite/durability_test.cpp
  sqlite/edit_log_test.cpp
  sqlite/ended_request_test.cpp
  sqlite/foreign_test.cpp
  sqlite/history_test.cpp
  sqlite/large_values_test.cpp
  sqlite/limits_test.cpp
  sqlite/lineage_test.cpp
  sqlite/mapping_guard_test.cpp
  sqlite/names_test.cpp
  sqlite/functions_test.cpp
  sqlite/full_text_random_test.cpp
  sqlite/full_text_replication_test.cpp
  sqlite/replication_test.cpp
  sqlite/failed_sync_test.cpp
  sqlite/plain_database_test.cpp
  sqlite/point_read_test.cpp
  sqlite/rollback_test.cpp
  sqlite/schema_test.cpp
  sqlite/self_damage_test.cpp
  sqlite/session_test.cpp
  sqlite/cost_test.cpp
  sqlite/page_log_test.cpp
  sqlite/page_damage_test.cpp
  sqlite/statement_test.cpp
)
target_link_libraries(contract_tests PRIVATE quorate_memory_engine SQLiteCpp SQLite::SQLite3 PkgConfig::XXHASH engine_main)
set(sqlite_cases *contract/sqlite/*)
add_test(NAME contract COMMAND contract_tests --source-file-exclude=${sqlite_cases})
set_tests_properties(contract PROPERTIES ENVIRONMENT QUORATE_TEST_POSTGRES=)
add_test(NAME contract_sqlite COMMAND contract_tests --source-file=${sqlite_cases})
# Only for `ctest -C with_postgres`, with a server in QUORATE_TEST_POSTGRES.
add_test(NAME contract_postgres CONFIGURATIONS with_postgres
  COMMAND contract_tests --source-file-exclude=${sqlite_cases} --subcase=postgres --subcase-filter-levels=1)
set_tests_properties(contract_sqlite contract_postgres PROPERTIES LABELS long)
target_compile_options(contract_tests PRIVATE ${OPTIONS_OF_COLD})
compile_together(contract_tests ALONE ticking_clock.cpp COLD sqlite)
