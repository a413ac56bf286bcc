// Turns the text of a script into the statements of one transaction, part by part. Tools write
// scripts for a connection of their own, so some statements are left out or replaced.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/sql/sql_words.hpp"
#include "common/dumps/dump_plan.hpp"
#include "common/dumps/dumped_statement.hpp"
#include "server/scripts/joined_inserts.hpp"
#include "server/scripts/script_part.hpp"

namespace quorate {

class ScriptReader {
 public:
  enum class Results : bool { wanted, unwanted };

  // `plan` is what DumpSurvey has found in the whole script, and must outlive the reader.
  ScriptReader(SqlDialect dialect, Results results, const DumpPlan& plan)
      : dialect_(dialect),
        joins_(results == Results::unwanted && dialect == SqlDialect::sqlite),
        plan_(plan),
        wants_references_(!plan.has_children_first) {}

  // Reads the statements that end in this text, and returns how many bytes they have. The next text
  // must begin with the rest.
  std::size_t read(std::string_view text) { return read_statements(text, false); }
  // Reads all of the last text. Error: malformed_request, for a dump that is cut off.
  Result<void> finish(std::string_view text);
  // Returns what has been read since the last call.
  ScriptPart take();

  std::size_t line() const { return line_; }
  // Known after the first statement.
  bool checks_references_at_end() const { return checks_references_at_end_; }

 private:
  // Statements that must run later than they stand, with their lines.
  struct Waiting {
    std::vector<std::pair<std::string, std::size_t>> statements;
    std::size_t bytes = 0;
  };

  std::size_t read_statements(std::string_view text, bool is_last);
  void add(const SqlScan& scan, std::string_view statement);
  bool takes_over(const SqlScan& scan, std::string_view statement, const DumpedStatement& dumped);
  bool takes_over_counters(std::string_view statement, const DumpedStatement& dumped);
  bool is_in_dump() const { return offset_ < plan_.dump_bytes; }
  void switch_references();
  void end_rows();
  void postpone(Waiting& waiting, std::string statement);
  void add_waiting(Waiting& waiting);

  const SqlDialect dialect_;
  const bool joins_;
  const DumpPlan& plan_;
  ScriptPart part_;
  JoinedInserts rows_;
  // They wait until their shadow tables are filled.
  Waiting virtual_tables_;
  // Triggers and indexes that stand before their tables wait until the end.
  Waiting early_objects_;
  // The tables with AUTOINCREMENT that the present dump has created, as a list in SQL.
  std::string counted_tables_;
  std::uint64_t offset_ = 0;
  std::size_t line_ = 1;
  bool has_added_ = false;
  bool checks_references_at_end_ = false;
  // Whether foreign keys should act on the next statement, and whether they did on the last one.
  bool wants_references_;
  bool has_references_ = true;
  // A transaction has a statement, and more than one if it sets something for its duration.
  bool needs_company_ = true;
};

}  // namespace quorate
