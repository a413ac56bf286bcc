// Statements of a script, and the lines that they come from.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "protocol/sql/transaction.hpp"

#include "base/util/error_reason.hpp"

namespace quorate {

struct ScriptPart {
  // Begins the next statement on this line. Further lines belong to its further rows.
  void note_line(std::size_t line) {
    first_lines.push_back(lines.size());
    lines.push_back(line);
  }
  void add(std::string sql, std::size_t line) {
    note_line(line);
    statements.push_back({.sql = std::move(sql), .allow_no_rows = true});
  }
  // Adds a statement that is not the script's, and so has no result.
  void add_own(std::string sql, std::size_t line) {
    note_line(line);
    own.push_back(statements.size());
    statements.push_back({.sql = std::move(sql)});
  }

  // Puts the line of the failed statement before the message.
  void name_line(Error& error) const {
    if (!error.statement || *error.statement >= first_lines.size()) return;
    const std::size_t line = lines[first_lines[*error.statement] + error.params_index.value_or(0)];
    quorate::name_line(error, line);
  }

  std::vector<Statement> statements;
  // The places of those that add_own() has added.
  std::vector<std::size_t> own;
  // From 1.
  std::vector<std::size_t> lines;
  // For each statement, the place of its first line in `lines`.
  std::vector<std::size_t> first_lines;
};

}  // namespace quorate
