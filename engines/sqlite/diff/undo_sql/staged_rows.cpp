#include "engines/sqlite/diff/undo_sql/staged_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>
#include <vector>

#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"

namespace quorate::diff {
namespace {

constexpr std::array kActionWords{"delete", "update", "insert"};

}  // namespace

std::string rollback_if(const std::string& condition, const std::string& cause) {
  return fmt::format("  SELECT RAISE(ROLLBACK, {})\n    WHERE {};\n",
                     quoted_text("Nothing was reversed: " + cause + "."), condition);
}

// The plus keeps SQLite from choosing another index than the key's.
std::string is_identical(const std::string& left, const std::string& right) {
  return fmt::format("(+{0} IS +{1} COLLATE BINARY AND typeof({0}) = typeof({1}))", left, right);
}

StagedRows::StagedRows(const ReversedTable& table, std::size_t number, Action action)
    : table_(table),
      layout_(table_.difference->before.layout),
      action_(action),
      name_(fmt::format("_reversal_{}_{}", number + 1,
                        kActionWords.at(static_cast<std::size_t>(action)))),
      target_(quoted_name(table_.difference->name)) {}

std::uint64_t StagedRows::count() const {
  if (action_ == Action::update) return table_.rows.changed;
  return action_ == Action::remove ? table_.rows.inserted : table_.rows.deleted;
}

std::string StagedRows::column(std::size_t number) const {
  return quoted_name(layout_.columns[number].name);
}

std::string StagedRows::staged_key(std::size_t number) const {
  return (action_ == Action::insert ? "before_" : "after_") + std::to_string(number);
}

std::string StagedRows::has_null_key(const std::string& staged) const {
  std::vector<std::string> terms;
  for (const RowLayout::KeyPart& part : layout_.key)
    terms.push_back(fmt::format("{}.{} IS NULL", staged, staged_key(part.column)));
  return fmt::format("({})", fmt::join(terms, " OR "));
}

// With the collation of the key's index, this finds at most one row, and quickly.
std::string StagedRows::has_key(const std::string& row, const std::string& staged) const {
  const auto has_rowid = [&] {
    return fmt::format("{}.{} = {}.row_id", row, quoted_name(layout_.rowid_name), staged);
  };
  if (layout_.is_keyed_by_rowid) return has_rowid();
  std::vector<std::string> terms;
  for (const RowLayout::KeyPart& part : layout_.key) {
    terms.push_back(fmt::format("{}.{} IS {}.{} COLLATE {}", row, column(part.column), staged,
                                staged_key(part.column), quoted_name(part.collation)));
  }
  if (layout_.has_rowid)
    terms.push_back(fmt::format("(NOT {} OR {})", has_null_key(staged), has_rowid()));
  return fmt::format("{}", fmt::join(terms, " AND "));
}

std::string StagedRows::has_values(std::string_view state) const {
  std::string terms;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i)
    terms += "\n      AND " + is_identical("p." + column(i), fmt::format("s.{}_{}", state, i));
  return terms;
}

std::string StagedRows::row_exists(const std::string& more) const {
  return fmt::format("EXISTS (SELECT 1 FROM main.{} AS p WHERE {}{})", target_, has_key("p", "s"),
                     more);
}

std::string StagedRows::for_any(const std::string& condition) const {
  return fmt::format("EXISTS (SELECT 1 FROM {} AS s WHERE {})", name_, condition);
}

std::string StagedRows::insertion() const {
  std::vector<std::string> names;
  std::vector<std::string> values;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    names.push_back(column(i));
    values.push_back(fmt::format("NEW.before_{}", i));
  }
  // A rowid that does not identify the row is kept only if it is free.
  if (layout_.has_rowid && !layout_.is_keyed_by_rowid) {
    names.push_back(quoted_name(layout_.rowid_name));
    values.push_back(
        fmt::format("\n    (SELECT NEW.row_id WHERE {} OR NOT EXISTS (SELECT 1 FROM main.{} AS p "
                    "WHERE p.{} = NEW.row_id))",
                    has_null_key("NEW"), target_, names.back()));
  }
  return fmt::format("INTO {} ({})\n    VALUES ({})", target_, fmt::join(names, ", "),
                     fmt::join(values, ", "));
}

// Without its schema, the rowid of a table named "new" or "old" would be the trigger's.
std::string StagedRows::assignment() const {
  std::vector<std::string> terms;
  terms.reserve(table_.changed_columns.size());
  for (const std::size_t i : table_.changed_columns)
    terms.push_back(fmt::format("{} = NEW.before_{}", column(i), i));
  return fmt::format("{} SET {}\n    WHERE {}", target_, fmt::join(terms, ", "),
                     has_key("main." + target_, "NEW"));
}

std::string StagedRows::deletion() const {
  return fmt::format("DELETE FROM {} WHERE {}", target_, has_key("main." + target_, "NEW"));
}

void StagedRows::append_row(std::string& sql, const DecodedRow* before,
                            const DecodedRow* after) const {
  sql += "(" + std::to_string((action_ == Action::insert ? before : after)->rowid);
  for (const DecodedRow* row : {before, after}) {
    if (row == nullptr) continue;
    for (const Value& value : row->values)
      append_exact_literal(sql.append(", "), value, table_.difference->after.image.encoding());
  }
  sql += ')';
}

// A name may have passed to another column, as when a migration changes a unit. Only columns that
// were added at the end leave no doubt.
std::string StagedRows::lacks_columns() const {
  std::vector<std::string> places;
  for (const RowLayout::Column& each :
       layout_.columns | std::views::drop(layout_.has_primary_key ? 0 : 1))
    places.push_back(fmt::format("({}, {})", places.size(), quoted_text(each.name)));
  return fmt::format(
      "(SELECT count(*) FROM pragma_table_info({}, 'main')\n"
      "      WHERE (cid, name) IN (VALUES {})) <> {}",
      quoted_text(table_.difference->name), fmt::join(places, ", "), places.size());
}

std::string StagedRows::checks_of_staging() const {
  return rollback_if(fmt::format("(SELECT count(*) FROM {}) <> {}", name_, count()),
                     "the script is incomplete") +
         rollback_if(lacks_columns(),
                     fmt::format("the columns of {} have been altered since", target_));
}

// A newer column may have data that no comparison of values has seen.
std::string StagedRows::check_before_removal() const {
  std::string definition;
  append_exact_literal(definition, table_.definition, table_.difference->after.image.encoding());
  return rollback_if("NOT EXISTS (SELECT 1 FROM main.sqlite_master WHERE sql = " + definition + ")",
                     target_ + " has been altered since");
}

std::string StagedRows::creation() const {
  std::string before;
  std::string after;
  for (std::size_t i = 0; i < layout_.columns.size(); ++i) {
    if (action_ != Action::remove) before += fmt::format(", before_{}", i);
    if (action_ != Action::insert) after += fmt::format(", after_{}", i);
  }
  return fmt::format("CREATE TEMP TABLE {} (row_id{}{});\n", name_, before, after);
}

void stage_rows(const ReversedTable& table, std::size_t number, const ScriptSink& write) {
  using enum StagedRows::Action;
  const std::array stages{StagedRows(table, number, remove), StagedRows(table, number, update),
                          StagedRows(table, number, insert)};
  std::array<std::string, 3> statements;
  const auto flush = [&write](std::string& sql) {
    if (!sql.empty()) write(std::exchange(sql, {}) + ";\n");
  };
  table.difference->for_each_row([&](const DecodedRow* before, const DecodedRow* after) {
    const auto action = static_cast<std::size_t>(before == nullptr  ? remove
                                                 : after == nullptr ? insert
                                                                    : update);
    std::string& sql = statements.at(action);
    sql += sql.empty() ? "INSERT INTO " + stages.at(action).name() + " VALUES\n  " : ",\n  ";
    stages.at(action).append_row(sql, before, after);
    if (sql.size() >= kStagingStatementBytes) flush(sql);
    return true;
  });
  std::ranges::for_each(statements, flush);
}

}  // namespace quorate::diff
