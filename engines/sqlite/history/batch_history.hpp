// What the open batch of a draft adds to the history of rows. Whatever SQLite rolls back is cut off
// again, and what is left at the end becomes blocks for the batch's log entry.
//
// Threads: the engine's. Everything here may throw ThrownError with disk_full or io_error.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "core/history/history_settings.hpp"
#include "engines/sqlite/pages/files/spill_file.hpp"
#include "engines/sqlite/pages/history/history_items.hpp"

namespace quorate {

class BatchHistory {
 public:
  // `settings` are those of the copy. Only what is recorded counts in them, not since when.
  BatchHistory(const std::filesystem::path& database, HistorySettings settings);

  // As of the last transaction that was kept.
  const HistorySettings& settings() const { return settings_; }
  // Changes whenever they may have.
  std::uint64_t settings_version() const { return settings_version_; }

  // --- the current transaction ---

  // Forgets what came after the last transaction that was kept.
  void begin_transaction();
  // The rows are in the format of value_bytes.
  void add_row(const std::shared_ptr<const HistoryTable>& table, RowOperation operation,
               std::string_view before, std::string_view after);
  void add_definition(std::string_view table, std::string_view sql);
  // Must come before the definitions of the same statement.
  void add_move(const TableMove& move);
  // Puts the transaction into the history even if it has no rows or definitions.
  void add_presence();
  void set_settings(HistorySettings wanted);
  void set_note(std::string_view key, std::optional<std::string_view> value);
  bool has_changes() const { return size() > kept_size(); }
  void keep_transaction(const std::string& id, const std::string& user,
                        std::vector<std::string> unrecorded);

  // Of the rows and definitions in the batch. A size is also a mark to go back to.
  std::uint64_t size() const { return spilled_ + buffer_.size(); }
  void cut_to(std::uint64_t size);

  // --- the batch ---

  // Whether no transaction has added anything to it.
  bool is_empty() const { return kept_.empty() && kept_items_.empty(); }
  void discard();
  // Returns the next items for its log entry, about `max_bytes` of them. After the last ones, the
  // batch is sealed and the next one begins.
  std::string take(std::size_t max_bytes);
  bool has_more() const { return next_kept_ < kept_.size(); }

 private:
  struct Kept {
    std::string id;
    std::string user;
    std::vector<std::string> unrecorded;
    // Where its records end.
    std::uint64_t end = 0;
  };

  std::uint64_t kept_size() const { return kept_.empty() ? 0 : kept_.back().end; }
  void add_record(char kind, std::uint32_t table, std::string_view first, std::string_view second);
  void spill();
  std::string_view read(std::size_t size);
  void write_next_record();
  void clear();

  HistorySettings sealed_settings_;
  HistorySettings settings_;
  std::uint64_t settings_version_ = 0;
  // Settings and notes: of the current transaction, and of those that were kept.
  std::optional<HistorySettings> wanted_;
  std::string new_items_;
  std::string kept_items_;

  // The first `spilled_` bytes of the records are in the file, and the rest in the buffer.
  pages::SpillFile file_;
  std::uint64_t spilled_ = 0;
  std::string buffer_;
  // Records refer to these by their place.
  std::vector<std::shared_ptr<const HistoryTable>> tables_;
  std::vector<Kept> kept_;

  // How far take() has come.
  HistoryBlockWriter blocks_;
  std::size_t next_kept_ = 0;
  // That transaction has had more than moves, with which alone it is not in the history.
  bool has_records_ = false;
  std::uint64_t read_at_ = 0;
  std::string window_;
  std::uint64_t window_at_ = 0;
};

}  // namespace quorate
