// Remembers on this machine how far an import has come, so that repeating it doubles no row.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "common/csv/csv_loader.hpp"

namespace quorate {

struct ImportState {
  // A transaction's idempotency key is this, followed by # and the number of rows before it.
  std::string key;
  // How many rows the table had at the start, if that is known.
  std::optional<std::uint64_t> table_rows = {};
  ImportPrefix committed = {};
  // How many of those rows the table has taken.
  std::uint64_t inserted = 0;
  // Up to the end of the last transaction that was sent.
  ImportPrefix sent = {};

  std::string next_key() const { return key + "#" + std::to_string(committed.rows); }
};

// A file in $XDG_STATE_HOME/quorate, which exists while its import is unfinished. If it cannot be
// written, or another process is using it, nothing is remembered.
class ImportJournal {
 public:
  // `identity` tells this import from others.
  explicit ImportJournal(const Digest& identity);
  ~ImportJournal();
  ImportJournal(const ImportJournal&) = delete;
  ImportJournal& operator=(const ImportJournal&) = delete;

  bool is_kept() const { return file_ >= 0; }
  std::optional<ImportState> load() const;
  void save(const ImportState& state);
  void remove();

 private:
  std::filesystem::path path_;
  int file_ = -1;
};

}  // namespace quorate
