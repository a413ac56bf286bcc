#include "engines/sqlite/diff/undo_sql/reversed_table.hpp"

#include <algorithm>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"

namespace quorate::diff {
namespace {

// In a trigger's statement on a table named "new", NEW.x means that table's column if it has one.
bool is_named_like_staged(const RowLayout::Column& column) {
  const std::string name = to_lower(column.name);
  return name == "row_id" || name.starts_with("before_") || name.starts_with("after_");
}

}  // namespace

std::string ReversedTable::survey() {
  bool is_whole = true;
  difference->for_each_row([&](const DecodedRow* before, const DecodedRow* after) {
    is_whole = (before == nullptr || before->omitted.empty()) &&
               (after == nullptr || after->omitted.empty());
    if (before == nullptr || after == nullptr) {
      ++(before == nullptr ? rows.inserted : rows.deleted);
      return is_whole;
    }
    ++rows.changed;
    for (std::size_t column = 0; column < before->values.size(); ++column) {
      if (before->values[column] != after->values[column]) changed_columns.insert(column);
    }
    return is_whole;
  });
  return is_whole ? "" : "a row has more than 8 MiB";
}

bool ReversedTable::fires(TriggerText::Event event) const {
  if (event == TriggerText::Event::update) return rows.changed != 0;
  return (event == TriggerText::Event::insert ? rows.deleted : rows.inserted) != 0;
}

std::string obstacle_in_layout(const std::string& table, const RowLayout& layout) {
  if (layout.has_rowid && layout.rowid_name.empty()) return "its columns hide the rowid";
  if (equal_ignoring_case(table, "new") &&
      std::ranges::any_of(layout.columns, is_named_like_staged))
    return "its name and a column's are those of the script's own rows";
  // SQL has no escapes for names.
  if (!is_plain_text(table) ||
      !std::ranges::all_of(layout.columns, is_plain_text, &RowLayout::Column::name) ||
      !std::ranges::all_of(layout.key, is_plain_text, &RowLayout::KeyPart::collation))
    return "a name in it has a control character";
  return "";
}

// Deleting a parent first would start its cascades.
void put_children_first(std::vector<ReversedTable>& tables, const std::vector<ForeignKey>& keys) {
  std::set<std::string, TableNameOrder> left;
  for (const ReversedTable& table : tables) left.insert(table.difference->name);
  const auto has_no_child = [&](const ReversedTable& table) {
    return std::ranges::none_of(keys, [&](const ForeignKey& key) {
      return equal_ignoring_case(key.parent, table.difference->name) &&
             !equal_ignoring_case(key.parent, key.child) && left.contains(key.child);
    });
  };
  for (auto next = tables.begin(); next != tables.end(); ++next) {
    const auto found = std::find_if(next, tables.end(), has_no_child);
    if (found != tables.end()) std::iter_swap(next, found);
    left.erase(next->difference->name);
  }
}

void refuse_reversal(const std::string& table, const std::string& cause, std::string_view advice) {
  throw ThrownError({.code = ErrorCode::precondition_failed,
                     .message = "The table " + table + " cannot be reversed: " + cause + "." +
                                std::string(advice)});
}

std::string_view first_keyword(std::string_view sql,
                               std::initializer_list<std::string_view> keywords) {
  SqlLexer lexer(sql);
  while (const SqlToken token = lexer.next()) {
    for (const std::string_view keyword : keywords) {
      if (token.is(keyword)) return keyword;
    }
  }
  return {};
}

}  // namespace quorate::diff
