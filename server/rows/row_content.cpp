#include "server/rows/row_content.hpp"

#include <array>
#include <string_view>
#include <utility>

#include "base/data/bytes.hpp"
#include "base/util/digest.hpp"
#include "base/util/quoting.hpp"

namespace quorate {

namespace {

// What SQLite's typeof() returns, in the order of the alternatives of Value.
constexpr std::array<std::string_view, 5> kStorageClasses{"null", "integer", "real", "text",
                                                          "blob"};

// Lists all columns, each between these two texts.
std::string each_column(const RowLayout& layout, std::string_view before, std::string_view after) {
  std::string list;
  for (const std::string& column : layout.columns) {
    list.append(list.empty() ? "" : ", ").append(before).append(quoted_name(layout.table));
    list.append(".").append(quoted_name(column)).append(after);
  }
  return list;
}

// Some types of PostgreSQL have no equality (json, point), and others a generous one (citext,
// numeric). All have a text.
std::string row_as_text(const RowLayout& layout) {
  return "CAST(ROW(" + each_column(layout, "", "") + ") AS text)";
}

}  // namespace

std::string tag_of(const RowLayout& layout, const Row& row) {
  Encoder out;
  for (std::size_t i = 0; i < layout.columns.size(); ++i) {
    out.put(std::string_view(layout.columns[i]));
    out.put(row[i]);
  }
  const auto* const version =
      layout.version ? std::get_if<std::int64_t>(&row[*layout.version]) : nullptr;
  return '"' + (version == nullptr ? "" : std::to_string(*version) + '-') +
         to_string(digest_of(out.take())) + '"';
}

Query select_content(const RowLayout& layout, const RowKey& key, SqlDialect dialect) {
  return select_row(layout, key, dialect == SqlDialect::postgres ? row_as_text(layout) : "");
}

RowCondition same_content(const RowLayout& layout, const Row& row, SqlDialect dialect) {
  if (dialect == SqlDialect::postgres)
    return {.sql = row_as_text(layout) + " COLLATE \"C\" = ?", .values = {row.back()}};
  RowCondition condition;
  std::string placeholders;
  std::string types;
  for (std::size_t i = 0; i < layout.columns.size(); ++i) {
    placeholders += i == 0 ? "?" : ", ?";
    types.append(i == 0 ? "'" : ", '").append(kStorageClasses.at(row[i].index())).append("'");
    condition.values.push_back(row[i]);
  }
  // A chain of ANDs would be too deep for a wide table. The plus sign turns affinity off.
  condition.sql = "(" + each_column(layout, "+", " COLLATE BINARY") + ") IS (" + placeholders +
                  ") AND (" + each_column(layout, "typeof(", ")") + ") IS (" + types + ")";
  return condition;
}

RowCondition no_content(std::string tag) {
  return {.sql = "CAST(? AS text) IS NULL", .values = {std::move(tag)}};
}

}  // namespace quorate
