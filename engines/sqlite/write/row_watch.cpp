#include "engines/sqlite/write/row_watch.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {
namespace {

// Further definitions are left out of a summary.
constexpr std::size_t kMaxDefinitionBytes = 64UL * 1024;

void append_definition(std::string& all, std::string_view sql) {
  if (sql.empty() || all.size() >= kMaxDefinitionBytes) return;
  if (!all.empty()) all += "; ";
  all += sql.substr(0, kMaxDefinitionBytes);
}

void add_rows(pages::BatchSummary::Rows& rows, const pages::BatchSummary::Rows& more) {
  rows.inserted += more.inserted;
  rows.changed += more.changed;
  rows.deleted += more.deleted;
}

}  // namespace

void add_to(pages::BatchSummary& summary, const pages::BatchSummary& later) {
  append_definition(summary.definitions, later.definitions);
  summary.transactions += later.transactions;
  summary.writers.insert(later.writers.begin(), later.writers.end());
  for (const auto& [table, rows] : later.tables) add_rows(summary.tables[table], rows);
}

RowWatch::RowWatch(SQLite::Database& database, RowRecorder& recorder)
    : database_(database), recorder_(recorder) {
  const auto on_change = [](void* self, sqlite3* handle, int operation, const char* schema,
                            const char* table, sqlite3_int64 row_id_before,
                            sqlite3_int64 row_id_after) {
    if (std::string_view(schema) != "main") return;
    RowWatch& watch = *static_cast<RowWatch*>(self);
    watch.note(operation, table, sqlite3_preupdate_depth(handle));
    watch.recorder_.note_row(operation, table, row_id_before, row_id_after);
  };
  sqlite3_preupdate_hook(database.getHandle(), on_change, this);
}

RowWatch::~RowWatch() {
  sqlite3_preupdate_hook(database_.getHandle(), nullptr, nullptr);
}

void RowWatch::note(int operation, std::string_view name, int depth) {
  auto found =
      !written_.empty() && written_.back()->first == name ? written_.back() : tables_.find(name);
  if (found == tables_.end()) found = tables_.emplace(name, Table()).first;
  Table& table = found->second;
  if (!std::exchange(table.is_written, true)) written_.push_back(found);
  ++(operation == SQLITE_INSERT   ? table.rows.inserted
     : operation == SQLITE_UPDATE ? table.rows.changed
                                  : table.rows.deleted);
  const bool follows_deletion = table.deleted_in == statement_;
  if (follows_deletion && depth > table.depth) {
    table.is_disturbed = true;
  } else if (operation == SQLITE_DELETE) {
    table.is_disturbed = follows_deletion && table.is_disturbed && depth == table.depth;
    table.deleted_in = statement_;
    table.depth = depth;
  } else if (follows_deletion) {
    if (table.is_disturbed && depth == table.depth) table.is_suspect = has_suspects_ = true;
    table.deleted_in = 0;
  }
}

void RowWatch::begin_transaction() {
  for (const auto& table : written_) table->second = {};
  written_.clear();
  definitions_.clear();
  savepoints_.clear();
  has_suspects_ = false;
}

Result<void> RowWatch::end_statement() {
  if (!std::exchange(has_suspects_, false)) return {};
  // REINDEX makes virtual tables write what they hold back, which adds to the list.
  for (const auto& table : std::vector(written_)) {
    if (!std::exchange(table->second.is_suspect, false)) continue;
    if (database_.tryExec("REINDEX main." + quoted_name(table->first)) != SQLITE_OK)
      return std::unexpected(last_error(database_.getHandle()));
  }
  return {};
}

void RowWatch::note_definition(std::string_view sql) {
  append_definition(definitions_, sql.substr(0, sql.find_last_not_of(" \t\r\n;") + 1));
}

// The statement has run, so it is well-formed, and ends with the name of its savepoint.
void RowWatch::follow_savepoints(std::string_view sql) {
  SqlLexer lexer(sql);
  const SqlToken verb = lexer.next_verb();
  if (!verb.is("SAVEPOINT") && !verb.is("RELEASE") && !verb.is("ROLLBACK")) return;
  std::string name;
  for (SqlToken token = lexer.next(); token && !token.is(";"); token = lexer.next())
    name = to_lower(unquoted(token.text));
  if (verb.is("SAVEPOINT")) {
    savepoints_.emplace_back(std::move(name), mark());
    return;
  }
  auto latest_first = savepoints_ | std::views::reverse;
  const auto found = std::ranges::find(latest_first, name, [](auto& each) { return each.first; });
  if (found == latest_first.end()) return;
  if (verb.is("RELEASE")) return savepoints_.resize(found->second.savepoints);
  // The savepoint itself stays.
  Mark kept = found->second;
  ++kept.savepoints;
  go_back_to(kept);
}

RowWatch::Mark RowWatch::mark() const {
  Mark now{.history = recorder_.mark(),
           .savepoints = savepoints_.size(),
           .definition_bytes = definitions_.size()};
  for (const auto& table : written_) now.rows.push_back(table->second.rows);
  return now;
}

void RowWatch::go_back_to(const Mark& mark) {
  recorder_.go_back_to(mark.history);
  savepoints_.resize(std::min(savepoints_.size(), mark.savepoints));
  definitions_.resize(std::min(definitions_.size(), mark.definition_bytes));
  for (std::size_t i = 0; i < written_.size(); ++i)
    written_[i]->second.rows = i < mark.rows.size() ? mark.rows[i] : pages::BatchSummary::Rows();
}

void RowWatch::keep_transaction(const std::string& user) {
  if (!user.empty()) summary_.writers.insert(user);
  if (!written_.empty() || !definitions_.empty()) ++summary_.transactions;
  append_definition(summary_.definitions, definitions_);
  for (const auto& table : written_) add_rows(summary_.tables[table->first], table->second.rows);
}

pages::BatchSummary RowWatch::take_summary() {
  begin_transaction();
  tables_.clear();
  return std::exchange(summary_, {});
}

}  // namespace quorate
