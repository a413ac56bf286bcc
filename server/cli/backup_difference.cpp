#include "server/cli/backup_difference.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iostream>

#include "clients/cli/terminal/progress.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "core/cluster/database_info.hpp"
#include "core/storage/file.hpp"
#include "core/util/ascii.hpp"
#include "engines/sqlite/diff/blocks/row_difference.hpp"
#include "server/cli/backup_history.hpp"
#include "server/history/undo/block_frames.hpp"

namespace quorate {
namespace {

constexpr std::size_t kShownEntries = 20;

bool has_changed(const LoggedEntry& entry, const std::string& table) {
  return std::ranges::any_of(
      entry.tables, [&table](const std::string& each) { return equal_ignoring_case(each, table); });
}

std::string line_of(const LoggedEntry& entry) {
  return time_text(entry.time_ms) + "  index " + std::to_string(entry.index) + "  " +
         on_one_line(entry.text);
}

std::unexpected<Error> no_such_entry(const OpenBackup& backup, const std::string& moment) {
  std::string message = "The backup has no change to these rows at " + moment +
                        ". `quorate backup log` lists what it has.";
  if (const std::vector<BackupLog>& logs = backup.catalog.logs; !logs.empty()) {
    message += " It ends at " + place_text(logs.back().last, logs.back().time_ms) +
               "; newer writes follow with the next backup.";
  }
  return fail(ErrorCode::not_found, std::move(message));
}

Result<LoggedEntry> choose_entry(const OpenBackup& backup, const std::string& database,
                                 const std::string& moment,
                                 const std::vector<std::string>& tables) {
  Result<std::vector<LoggedEntry>> entries =
      find_entries(*backup.store, backup.catalog, backup.moment, database);
  if (!entries) return fail(entries);
  std::erase_if(*entries, [&](const LoggedEntry& entry) {
    return !tables.empty() && std::ranges::none_of(tables, [&entry](const std::string& table) {
      return has_changed(entry, table);
    });
  });
  if (entries->empty()) return no_such_entry(backup, moment);
  if (entries->size() == 1) return std::move(entries->front());
  std::string message =
      std::to_string(entries->size()) + " log entries have that time. Name one by its index:";
  entries->resize(std::min(entries->size(), kShownEntries));
  for (const LoggedEntry& entry : *entries) message += "\n" + line_of(entry);
  return fail(ErrorCode::malformed_request, std::move(message));
}

// Returns them as the entry spells them.
Result<std::vector<std::string>> choose_tables(const LoggedEntry& entry,
                                               const std::vector<std::string>& wanted) {
  if (entry.tables.empty() || (entry.has_definitions && wanted.empty())) {
    return fail(ErrorCode::precondition_failed,
                "This entry did more than change rows, which is all that can be undone. " +
                    std::string(entry.tables.empty() ? "" : "Choose its rows with --table. ") +
                    "`quorate restore` gives the database as it was before.");
  }
  if (entry.is_shared && wanted.empty()) {
    return fail(ErrorCode::precondition_failed,
                "This entry has several transactions, which may be of several clients. Choose what "
                "to undo with --table, and read the dry run.");
  }
  for (const std::string& table : wanted) {
    if (!has_changed(entry, table))
      return fail(ErrorCode::not_found,
                  "This entry changed no rows of " + on_one_line(table) + ".");
  }
  std::vector<std::string> tables = entry.tables;
  std::erase_if(tables, [&wanted](const std::string& table) {
    return !wanted.empty() && std::ranges::none_of(wanted, [&table](const std::string& each) {
      return equal_ignoring_case(each, table);
    });
  });
  return tables;
}

Result<void> restore_state(const OpenBackup& backup, const std::string& database, Index index,
                           const std::filesystem::path& file) {
  const NodeConfig node{
      .id = "n1", .preferred_leader = true, .database = file, .log = file.string() + "-log"};
  const Result<RestoredNode> restored = show_progress("restoring", [&](const OnRead& on_read) {
    return restore_node(*backup.store, backup.catalog, {.index = index}, database, node, on_read);
  });
  if (!restored) return fail(restored);
  std::error_code ignored;
  std::filesystem::remove_all(node.log, ignored);
  return {};
}

Result<BackupDifference> compare_states(const std::filesystem::path& directory,
                                        const std::vector<std::string>& tables,
                                        const DeletedRows& deleted) {
  const std::filesystem::path file = directory / "difference";
  std::ofstream out(file, std::ios::binary);
  Progress progress("comparing", 0);
  std::uint64_t bytes = 0;
  Result<RowDifference> difference =
      find_row_difference(directory / "before.db", directory / "after.db", tables, deleted,
                          [&](const std::string& block) -> Result<void> {
                            progress.show(bytes += block.size(), "bytes differ");
                            if (out << framed_block(block) << std::flush) return {};
                            return file_error("write", file);
                          });
  if (!difference) return fail(difference);
  if (!difference->redefined_tables.empty()) {
    return fail(ErrorCode::precondition_failed,
                "This entry created, altered or dropped the table " +
                    on_one_line(difference->redefined_tables.front()) +
                    ". `quorate restore` gives the database as it was before.");
  }
  return BackupDifference{.file = file, .left_out = std::move(difference->other_tables)};
}

}  // namespace

Result<std::unique_ptr<ScratchDirectory>> ScratchDirectory::create(
    const std::filesystem::path& parent) {
  std::string name = parent / "quorate-undo-XXXXXX";
  if (::mkdtemp(name.data()) == nullptr) return file_error("create a directory in", parent);
  return std::make_unique<ScratchDirectory>(name);
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

Result<BackupDifference> write_backup_difference(const BackupPlace& place,
                                                 std::vector<std::string> tables,
                                                 const ScratchDirectory& scratch) {
  spdlog::set_level(spdlog::level::off);
  const Result<OpenBackup> backup = open_backup(place);
  if (!backup) return fail(backup);
  const std::string database = place.database.empty() ? std::string(kMainName) : place.database;
  const Result<LoggedEntry> entry = choose_entry(*backup, database, place.to, tables);
  if (!entry) return fail(entry);
  std::cout << line_of(*entry) << std::endl;
  const Result<std::vector<std::string>> chosen = choose_tables(*entry, tables);
  if (!chosen) return fail(chosen);
  Result<void> restored =
      restore_state(*backup, database, entry->first - 1, scratch.path() / "before.db");
  if (restored)
    restored = restore_state(*backup, database, entry->index, scratch.path() / "after.db");
  if (!restored) return fail(restored);
  return compare_states(scratch.path(), *chosen, entry->deleted);
}

}  // namespace quorate
