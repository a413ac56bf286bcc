#include "server/scripts/script_reader.hpp"

#include <algorithm>
#include <optional>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "common/dumps/carriage_returns.hpp"

namespace quorate {
namespace {

// The lexer takes PostgreSQL's quotes and comments for none until it has seen their end.
constexpr std::size_t kPostgresMarginBytes = 1024UL * 1024;
// No schema that a node accepts is that large.
constexpr std::size_t kMostWaitingBytes = 16UL * 1024 * 1024;

bool begins_or_ends(const SqlScan& scan) {
  const std::vector<std::string>& words = scan.words;
  const bool ends_at_once = words.size() == 1 || words[1] == "TRANSACTION" ||
                            words[1] == "IMMEDIATE" || words[1] == "DEFERRED" ||
                            words[1] == "EXCLUSIVE";
  return ends_at_once &&
         (words[0] == "BEGIN" || words[0] == "START" || words[0] == "COMMIT" || words[0] == "END");
}

// Returns the value that the statement gives to PRAGMA foreign_keys, if it does.
std::optional<bool> wanted_references(const SqlScan& scan, SqlDialect dialect) {
  const std::vector<std::string>& words = scan.words;
  if (words.size() < 3 || words[0] != "PRAGMA") return std::nullopt;
  const bool is_on = std::ranges::none_of(words, is_off);
  if (words[1] == "FOREIGN_KEYS") return is_on;
  if (words[1] == "DEFER_FOREIGN_KEYS" && dialect == SqlDialect::postgres) return !is_on;
  return std::nullopt;
}

bool defines_counter(std::string_view definition) {
  SqlLexer lexer(definition);
  while (const SqlToken token = lexer.next()) {
    if (token.is("AUTOINCREMENT")) return true;
  }
  return false;
}

std::size_t line_feeds_in(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count(text, '\n'));
}

}  // namespace

std::size_t ScriptReader::read_statements(std::string_view text, bool is_last) {
  const std::size_t margin = is_last || dialect_ == SqlDialect::sqlite ? 0 : kPostgresMarginBytes;
  std::size_t at = 0;
  const auto pass = [&](std::size_t bytes) {
    line_ += line_feeds_in(text.substr(at, bytes));
    at += bytes;
    offset_ += bytes;
  };
  while (true) {
    pass(std::min(text.find_first_not_of(" \t\r\n", at), text.size()) - at);
    if (const std::size_t joined = rows_.add(text.substr(at)); joined != 0) {
      part_.lines.push_back(line_);
      pass(joined);
      continue;
    }
    const SqlScan scan = scan_sql(text.substr(at), dialect_);
    if (!scan.has_statement || (!scan.is_ended && !is_last) || at + scan.end + margin > text.size())
      return at;
    pass(scan.begin);
    end_rows();
    add(scan, text.substr(at, scan.end - scan.begin));
    pass(scan.end - scan.begin);
  }
}

void ScriptReader::add(const SqlScan& scan, std::string_view statement) {
  const bool is_sqlite = dialect_ == SqlDialect::sqlite;
  const DumpedStatement dumped = is_sqlite ? dumped_statement_of(statement) : DumpedStatement{};
  if (const std::optional<bool> wanted = wanted_references(scan, dialect_)) {
    // PostgreSQL cannot switch them within a transaction.
    checks_references_at_end_ |= !is_sqlite && !*wanted;
    wants_references_ = !is_sqlite || *wanted;
    return;
  }
  if (begins_or_ends(scan)) {
    counted_tables_.clear();
    return;
  }
  switch_references();
  if (is_sqlite && takes_over(scan, statement, dumped)) return;
  needs_company_ = !std::exchange(has_added_, true) &&
                   (scan.verb == "SAVEPOINT" || (scan.verb == "PRAGMA" && scan.words.size() > 2));
  const bool is_joined = joins_ && !dumped.table.starts_with("sqlite_") && rows_.begin(statement);
  if (is_joined) return part_.note_line(line_);
  const bool is_dumped_row = is_in_dump() && scan.verb == "INSERT";
  part_.add(is_dumped_row ? with_infinity_as_number(statement) : std::string(statement), line_);
}

// Handles what a dump says about SQLite's own tables, and what it says too early. Returns false if
// the statement is to run as it is.
bool ScriptReader::takes_over(const SqlScan& scan, std::string_view statement,
                              const DumpedStatement& dumped) {
  const std::string& table = dumped.table;
  if (scan.verb == "PRAGMA" && scan.words.size() > 2 && scan.words[1] == "WRITABLE_SCHEMA") {
    add_waiting(virtual_tables_);
    return true;
  }
  if (scan.verb == "INSERT" && (table == "sqlite_schema" || table == "sqlite_master")) {
    postpone(virtual_tables_, std::string(statement));
    return true;
  }
  if (!is_in_dump() || dumped.kind == DumpedStatement::Kind::drop_other) return false;
  if (dumped.is_attached()) {
    const bool is_early = plan_.late_tables.contains(table);
    if (is_early) postpone(early_objects_, std::string(statement));
    return is_early;
  }
  if (plan_.derived_tables.contains(table)) {
    // CREATE VIRTUAL TABLE would also create and fill the shadow tables.
    const bool creates = dumped.kind == DumpedStatement::Kind::virtual_table;
    if (creates) postpone(virtual_tables_, as_schema_insert(statement, dumped));
    return creates || dumped.kind == DumpedStatement::Kind::insert;
  }
  if (table == "sqlite_sequence" && scan.verb != "INSERT")
    return takes_over_counters(statement, dumped);
  if (dumped.kind == DumpedStatement::Kind::table && defines_counter(statement))
    counted_tables_ += (counted_tables_.empty() ? "" : ", ") + quoted_text(table);
  // Samples for another build's query planner, and what a node's own file has beside the data.
  return (table.starts_with("sqlite_stat") && table != "sqlite_stat1") ||
         table == "_cluster_meta" || table == "_cluster_keys";
}

// Handles a dump's CREATE and DELETE of sqlite_sequence.
bool ScriptReader::takes_over_counters(std::string_view statement, const DumpedStatement& dumped) {
  // SQLite creates it with the first AUTOINCREMENT table, which may be long gone.
  part_.add_own("CREATE TABLE \"before sqlite_sequence\" (a INTEGER PRIMARY KEY AUTOINCREMENT)",
                line_);
  part_.add_own("DROP TABLE \"before sqlite_sequence\"", line_);
  has_added_ = true;
  if (dumped.kind != DumpedStatement::Kind::removal)
    return dumped.kind != DumpedStatement::Kind::drop_table;
  const SqlToken next = SqlLexer(statement.substr(dumped.name_end)).next();
  if (!plan_.has_tables || (next && !next.is(";"))) return false;
  // A dump expects an empty database. In this one, other tables would issue their ids again.
  part_.add("DELETE FROM sqlite_sequence WHERE name COLLATE NOCASE IN (" + counted_tables_ + ")",
            line_);
  needs_company_ = false;
  return true;
}

// Switches foreign keys on or off for the next statement, unless they are so already.
void ScriptReader::switch_references() {
  if (std::exchange(has_references_, wants_references_) == wants_references_) return;
  if (!has_added_) {
    checks_references_at_end_ = !wants_references_;
    return;
  }
  part_.add_own(wants_references_ ? "PRAGMA foreign_keys = ON" : "PRAGMA foreign_keys = OFF",
                line_);
}

void ScriptReader::end_rows() {
  if (!rows_.empty()) part_.statements.push_back(rows_.take());
}

void ScriptReader::postpone(Waiting& waiting, std::string statement) {
  waiting.bytes += statement.size();
  waiting.statements.emplace_back(std::move(statement), line_);
  if (waiting.bytes > kMostWaitingBytes) add_waiting(waiting);
}

void ScriptReader::add_waiting(Waiting& waiting) {
  has_added_ |= !waiting.statements.empty();
  for (auto& [sql, line] : waiting.statements) part_.add(std::move(sql), line);
  waiting = {};
}

Result<void> ScriptReader::finish(std::string_view text) {
  const std::optional<std::string> mended =
      dialect_ == SqlDialect::sqlite ? with_lines_ended_by_lf(text) : std::nullopt;
  read_statements(mended ? *mended : text, true);
  if (plan_.lacks_commit) {
    return fail(ErrorCode::malformed_request, "The dump ends in line " + std::to_string(line_) +
                                                  " without its COMMIT, so it is incomplete.");
  }
  end_rows();
  add_waiting(virtual_tables_);
  add_waiting(early_objects_);
  if (needs_company_) part_.add_own("SELECT 1", line_);
  return {};
}

ScriptPart ScriptReader::take() {
  end_rows();
  return std::exchange(part_, {});
}

}  // namespace quorate
