# Fuzzers of what reads bytes from other processes or from disk. They compile what they test once more, with the fuzzer's
# eyes. By hand, until something is found:
#   fuzz_seeds DIRECTORY && fuzz_wire_codec -max_len=65536 DIRECTORY/fuzz_wire_codec
option(QUORATE_FUZZ "Build the fuzzers (needs clang and libclang-rt-dev)" OFF)
if(NOT QUORATE_FUZZ)
  return()
endif()

set(codec
  ${PROJECT_SOURCE_DIR}/core/cluster/accounts.cpp
  ${PROJECT_SOURCE_DIR}/core/cluster/cluster_settings.cpp
  ${PROJECT_SOURCE_DIR}/core/cluster/database_info.cpp
  ${PROJECT_SOURCE_DIR}/protocol/databases/database_names.cpp
  ${PROJECT_SOURCE_DIR}/base/util/error.cpp
  ${PROJECT_SOURCE_DIR}/core/cluster/membership.cpp
  ${PROJECT_SOURCE_DIR}/base/data/parameter_rows.cpp
  ${PROJECT_SOURCE_DIR}/base/data/value_bytes.cpp
  ${PROJECT_SOURCE_DIR}/core/consensus/message_bounds.cpp
  ${PROJECT_SOURCE_DIR}/core/history/history_settings.cpp
  ${PROJECT_SOURCE_DIR}/protocol/pages/page_list.cpp
  ${PROJECT_SOURCE_DIR}/protocol/pages/page_step.cpp
  ${PROJECT_SOURCE_DIR}/protocol/volumes/edit_script.cpp
  ${PROJECT_SOURCE_DIR}/protocol/volumes/volume_bytes.cpp
  ${PROJECT_SOURCE_DIR}/protocol/volumes/volume_query.cpp
  ${PROJECT_SOURCE_DIR}/protocol/volumes/volume_rows.cpp
  ${PROJECT_SOURCE_DIR}/protocol/volumes/volume_step.cpp
  ${PROJECT_SOURCE_DIR}/core/wire/command_codec.cpp
  ${PROJECT_SOURCE_DIR}/core/wire/transaction_codec.cpp
  ${PROJECT_SOURCE_DIR}/core/wire/chunk_compression.cpp
  ${PROJECT_SOURCE_DIR}/core/wire/wire_codec.cpp
)
set(catalog
  ${PROJECT_SOURCE_DIR}/core/catalog/catalog.cpp
  ${PROJECT_SOURCE_DIR}/core/catalog/catalog_file.cpp
  ${PROJECT_SOURCE_DIR}/core/catalog/cluster_record.cpp
  ${PROJECT_SOURCE_DIR}/base/util/digest.cpp
  ${PROJECT_SOURCE_DIR}/base/util/error_reason.cpp
  ${PROJECT_SOURCE_DIR}/base/util/hex.cpp
  ${PROJECT_SOURCE_DIR}/core/wire/batch_codec.cpp
  ${PROJECT_SOURCE_DIR}/core/wire/result_codec.cpp
)
set(frames ${PROJECT_SOURCE_DIR}/server/peer/peer_frame.cpp)
set(log
  ${PROJECT_SOURCE_DIR}/core/runtime/contention.cpp
  ${PROJECT_SOURCE_DIR}/core/runtime/thread_executor.cpp
  ${PROJECT_SOURCE_DIR}/core/storage/background_close.cpp
  ${PROJECT_SOURCE_DIR}/base/files/directory_lock.cpp
  ${PROJECT_SOURCE_DIR}/base/files/durable_directories.cpp
  ${PROJECT_SOURCE_DIR}/base/files/file.cpp
  ${PROJECT_SOURCE_DIR}/core/storage/file_log_store.cpp
  ${PROJECT_SOURCE_DIR}/core/storage/log_segments.cpp
  ${PROJECT_SOURCE_DIR}/core/storage/segment_guard.cpp
  ${PROJECT_SOURCE_DIR}/core/storage/space_ledger.cpp
  ${PROJECT_SOURCE_DIR}/core/storage/space_reserve.cpp
  ${PROJECT_SOURCE_DIR}/base/files/system_disk.cpp
  ${PROJECT_SOURCE_DIR}/tests/sim/sim_disk.cpp
)
set(sanitizers address,undefined)

add_library(fuzzed STATIC ${codec} ${catalog} ${frames} ${log})
target_compile_options(fuzzed PUBLIC -fsanitize=fuzzer-no-link,${sanitizers} -fno-sanitize-recover=all)
target_link_options(fuzzed PUBLIC -fsanitize=${sanitizers})
target_link_libraries(fuzzed PUBLIC fmt::fmt PkgConfig::SODIUM PkgConfig::XXHASH PkgConfig::ZSTD)
compile_together(fuzzed ALONE ${frames})

# Writes what the fuzzers start from: fuzz_seeds DIRECTORY makes a directory in it for each.
add_executable(fuzz_seeds fuzz_seeds.cpp)
target_link_libraries(fuzz_seeds PRIVATE fuzzed)
set(seeds ${CMAKE_CURRENT_BINARY_DIR}/seeds)
add_test(NAME fuzz_seeds COMMAND fuzz_seeds ${seeds})
set_tests_properties(fuzz_seeds PROPERTIES FIXTURES_SETUP fuzz_seeds)

foreach(name fuzz_accounts fuzz_wire_codec fuzz_peer_frames fuzz_chunk_compression fuzz_log_frames)
  add_executable(${name} ${name}.cpp)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  target_link_libraries(${name} PRIVATE fuzzed)
  # About ten seconds each, and with a fixed seed the same inputs every time.
  set(runs 600000)
  if(name STREQUAL fuzz_peer_frames OR name STREQUAL fuzz_log_frames)
    set(runs 60000)
  endif()
  add_test(NAME ${name} COMMAND ${name} -runs=${runs} -max_len=65536 -seed=1 -timeout=10 -rss_limit_mb=2048
           -malloc_limit_mb=64 -print_final_stats=1 ${seeds}/${name})
  set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED fuzz_seeds TIMEOUT 1200)
endforeach()
