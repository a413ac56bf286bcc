#include "engines/sqlite/history/past_tables.hpp"

#include <algorithm>
#include <utility>

#include "base/util/ascii.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate {
namespace {

constexpr std::size_t kPastPageBytes = 1024UL * 1024;

Error out_of_reach(const std::string& why, std::uint64_t oldest) {
  return {.code = ErrorCode::precondition_failed,
          .message = why + " at index " + std::to_string(oldest) +
                     ", so the history cannot show the rows as they were before.",
          .params_index = oldest};
}

}  // namespace

PastTables::PastTables(SQLite::Database& database, AsOf as_of)
    : database_(database), as_of_(std::move(as_of)), next_(HistoryPlace::after(as_of_.index)) {
  // The file itself is open for reading only.
  database_.exec(
      "PRAGMA query_only = OFF; PRAGMA foreign_keys = OFF; PRAGMA ignore_check_constraints = ON;"
      "PRAGMA temp_store = FILE");
}

PastTable* PastTables::find(std::string_view name) {
  const auto found = std::ranges::find_if(
      tables_, [name](const PastTable& table) { return equal_ignoring_case(table.name(), name); });
  return found == tables_.end() ? nullptr : &*found;
}

Result<void> PastTables::open_tables() {
  for (const std::string& name : as_of_.tables) {
    if (find(name) != nullptr) continue;
    const std::optional<ListedTable> table = find_table(database_.getHandle(), name);
    if (!table || !can_have_history(*table))
      return fail(ErrorCode::not_found, "There is no table \"" + name + "\" with a history.");
    tables_.emplace_back(database_, *table);
  }
  for (const PastTable& table : tables_) table.hide_present(database_);
  return {};
}

Result<void> PastTables::check_reach(const HistoryPage& page) const {
  if (page.oldest >= next_.index)
    return fail(out_of_reach("The last change that has expired is", page.oldest));
  for (const PastTable& table : tables_) {
    const std::uint64_t since = page.settings.since(table.name()).value_or(page.through + 1);
    if (since > as_of_.index)
      return fail(out_of_reach("The history of " + table.name() + " begins", since));
  }
  return {};
}

void PastTables::take(const HistoryBlock& block) {
  using Record = HistoryBlockReader::Record;
  HistoryBlockReader reader(block.bytes);
  for (Record record = reader.next(); record != Record::end; record = reader.next()) {
    if (record == Record::malformed) throw_damage("the history of rows is malformed");
    if (record == Record::restore)
      obstacle_ = out_of_reach("The database was restored", block.place.index);
    const bool has_table = record == Record::row || record == Record::definition;
    PastTable* const table = has_table ? find(reader.table_name()) : nullptr;
    if (table == nullptr) continue;
    if (record == Record::definition) {
      obstacle_ = out_of_reach("The table " + table->name() + " was defined", block.place.index);
    } else if (!obstacle_ && table->has_layout(reader.table())) {
      table->note_change(reader.before(), reader.after());
    }
  }
}

Result<void> PastTables::follow(std::uint64_t present, const ReadHistory& read) {
  if (auto opened = tables_.empty() ? open_tables() : Result<void>(); !opened) return opened;
  for (bool has_more = true; has_more;) {
    const Result<HistoryPage> page = read({.from = next_, .max_bytes = kPastPageBytes});
    if (!page) return fail(page);
    if (auto reaches = check_reach(*page); !reaches) return reaches;
    has_more = page->has_more;
    for (const HistoryBlock& block : page->blocks) {
      has_more = has_more && block.place.index <= present;
      if (block.place.index > present) break;
      take(block);
      next_ = block.place.next();
    }
  }
  next_ = std::max(next_, HistoryPlace::after(present));
  if (obstacle_) return std::unexpected(*obstacle_);
  return {};
}

bool PastTables::is_worth_preparing() const {
  return std::ranges::any_of(tables_, &PastTable::is_worth_preparing);
}

void PastTables::prepare_for_queries() {
  for (PastTable& table : tables_) table.prepare_for_queries(database_);
}

void PastTables::note_commit() {
  committed_next_ = next_;
  for (PastTable& table : tables_) table.note_commit();
}

void PastTables::note_rollback() {
  next_ = committed_next_;
  for (PastTable& table : tables_) table.note_rollback();
}

}  // namespace quorate
