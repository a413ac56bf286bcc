// Reads a SQLite script to its end before it runs, to tell whether it is a dump: one transaction
// that creates tables and fills them. The sqlite3 shell switches foreign keys off before it;
// Python's iterdump() and DB Browser for SQLite count on their being off.
//
// It stops reading at the first statement that no dump has.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/sql/sql_words.hpp"
#include "common/dumps/dump_contents.hpp"
#include "common/dumps/dump_plan.hpp"

namespace quorate {

// The longest value in hexadecimal digits, and the rest of its row.
inline constexpr std::size_t kLongestStatementBytes = 136UL * 1024 * 1024;

class DumpSurvey {
 public:
  // A script of another dialect is no dump.
  explicit DumpSurvey(SqlDialect dialect)
      : state_(dialect == SqlDialect::sqlite ? State::start : State::other) {}

  // Takes the text in pieces, which may end anywhere.
  void add(std::string_view piece);
  DumpPlan finish(std::string_view last_piece = {});

 private:
  enum class State : std::uint8_t { start, without_references, open, committed, other };

  // Returns how many bytes the statements have that end in the text.
  std::size_t read(std::string_view text, bool is_last);
  State after(const SqlScan& scan, std::string_view statement);
  bool belongs(const SqlScan& scan, std::string_view statement);

  State state_;
  DumpContents contents_;
  // Whether any transaction has begun with foreign keys switched off, and any without that.
  bool has_pragma_ = false;
  bool lacks_pragma_ = false;
  // Of the statements that fit a dump, and of those among them that insert no rows.
  std::uint64_t bytes_ = 0;
  std::size_t definition_bytes_ = 0;
  // How the last statement began, if it inserted rows.
  std::string row_start_;
  // A statement that has not ended. It is read again once it has twice the size.
  std::string rest_;
  std::size_t next_attempt_bytes_ = 0;
};

}  // namespace quorate
