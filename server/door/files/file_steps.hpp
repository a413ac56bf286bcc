// Looks at and changes the files of a node that is not open. Blocks.
#pragma once

#include <SQLiteCpp/Database.h>

#include <filesystem>

#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate::door {

// As guarded(), but failures of the file system are those of the disk.
template <typename Operation>
auto attempt(Operation operation) -> decltype(operation()) {
  return guarded([&]() -> decltype(operation()) {
    try {
      return operation();
    } catch (const std::filesystem::filesystem_error& error) {
      return fail(ErrorCode::io_error, error.what());
    }
  });
}

// Whether a retry may help, because the files are not at fault.
inline bool is_failure_of_disk(const Error& error) {
  return error.code == ErrorCode::io_error || error.code == ErrorCode::disk_full;
}

// Without its WAL, this creates no file beside it. Throws SQLite::Exception.
SQLite::Database open_for_reading(const std::filesystem::path& file, bool with_wal);

bool has_wal(const std::filesystem::path& file);

}  // namespace quorate::door
