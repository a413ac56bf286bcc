// Reads the history of rows from a node's state database, on any thread, while the node goes on.
#pragma once

#include <filesystem>

#include "engines/sqlite/pages/history/history_store.hpp"
#include "engines/sqlite/pages/state/state_database.hpp"

namespace quorate {

// Throws SQLite::Exception.
class HistoryReader {
 public:
  explicit HistoryReader(const std::filesystem::path& state_file);

  // The node must have stored all entries up to `applied` before the call.
  HistoryPage read(const HistoryQuery& query, std::uint64_t applied);

 private:
  pages::StateDatabase state_;
  pages::HistoryStore store_;
  // While this has a row, all reads see the same moment.
  RawStatement moment_;
};

}  // namespace quorate
