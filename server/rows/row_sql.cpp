#include "server/rows/row_sql.hpp"

#include <algorithm>
#include <string_view>

#include "base/util/quoting.hpp"
#include "server/rows/kept_json.hpp"

namespace quorate {

namespace {

template <typename Items, typename Text>
std::string joined(const Items& items, std::string_view separator, Text text_of) {
  std::string text;
  for (const auto& item : items) {
    if (!text.empty()) text += separator;
    text += text_of(item);
  }
  return text;
}

// Builds SQL text together with its parameters.
class SqlBuilder {
 public:
  explicit SqlBuilder(const RowLayout& layout)
      : layout_(layout), table_(quoted_name(layout.table)) {}

  SqlBuilder& add(std::string_view text) {
    sql_ += text;
    return *this;
  }
  SqlBuilder& value(Value value) {
    values_.push_back(std::move(value));
    return add("?");
  }
  // For a column of a row that exists.
  SqlBuilder& new_value(const std::string& name, Value sent) {
    if (!keeps_stored_json(layout_, name)) return value(std::move(sent));
    values_.push_back(std::move(sent));
    values_.push_back(base64_of(values_.back()));
    return add(stored_or_sent(column(name), "?"));
  }
  SqlBuilder& table() { return add(table_); }

  std::string column(std::string_view name) const { return table_ + '.' + quoted_name(name); }
  std::string columns(const std::vector<std::string>& names) const {
    return joined(names, ", ", [this](const std::string& name) { return column(name); });
  }
  std::string key_names() const {
    return joined(layout_.key, ", ",
                  [this](std::size_t position) { return quoted_name(layout_.columns[position]); });
  }
  const std::string& version() const { return layout_.columns[*layout_.version]; }
  std::string next_version() const {
    const std::string current = column(version());
    return if_counter(layout_.kind_of_version, current, "coalesce(" + current + ", 0) + 1");
  }

  SqlBuilder& key_part(const RowKey& key, std::size_t part) {
    if (key.values[part] == key.as_text[part]) return value(key.values[part]);
    add("CASE WHEN ").exists(key.as_text).add(" AND NOT ").exists(key.values);
    return add(" THEN ").value(key.as_text[part]).add(" ELSE ").value(key.values[part]).add(" END");
  }
  SqlBuilder& where_key(const RowKey& key) {
    for (std::size_t i = 0; i < key.values.size(); ++i) {
      add(i == 0 ? " WHERE " : " AND ")
          .add(column(layout_.columns[layout_.key[i]]))
          .add(" = ")
          .key_part(key, i);
    }
    return *this;
  }
  SqlBuilder& and_also(const RowCondition& condition) {
    if (condition.sql.empty()) return *this;
    values_.insert(values_.end(), condition.values.begin(), condition.values.end());
    return add(" AND ").add(condition.sql);
  }
  SqlBuilder& returning() { return add(" RETURNING ").add(columns(layout_.columns)); }

  Query query() && {
    return {.sql = std::move(sql_), .parameters = {.positional = std::move(values_), .named = {}}};
  }
  Statement statement() && {
    return {.sql = std::move(sql_),
            .parameters = {.positional = std::move(values_), .named = {}},
            .expect_rows = 1};
  }

 private:
  SqlBuilder& exists(const Row& key) {
    return add("EXISTS (SELECT 1 FROM ").table().where_key(key).add(")");
  }

  const RowLayout& layout_;
  std::string table_;
  std::string sql_;
  Row values_;
};

bool lacks_version(const RowLayout& layout, const ColumnValues& values) {
  return layout.version && std::ranges::none_of(values, [&](const auto& value) {
           return value.first == layout.columns[*layout.version];
         });
}

void add_version(const RowLayout& layout, ColumnValues& values) {
  if (lacks_version(layout, values) && !layout.kind_of_version.has_own_default)
    values.emplace_back(layout.columns[*layout.version], std::int64_t{1});
}

// `key` is empty unless `values` lacks it. With a condition, it inserts nothing unless that holds.
SqlBuilder insertion(const RowLayout& layout, ColumnValues values, const RowKey& key = {},
                     std::string_view condition = {}) {
  add_version(layout, values);
  SqlBuilder sql(layout);
  sql.add("INSERT INTO ").table();
  if (values.empty() && key.values.empty()) return std::move(sql.add(" DEFAULT VALUES"));
  sql.add(" (").add(
      joined(values, ", ", [](const auto& value) { return quoted_name(value.first); }));
  if (!key.values.empty()) sql.add(values.empty() ? "" : ", ").add(sql.key_names());
  sql.add(condition.empty() ? ") VALUES (" : ") SELECT ");
  const char* before = "";
  for (auto& [column, value] : values) sql.add(std::exchange(before, ", ")).value(std::move(value));
  for (std::size_t i = 0; i < key.values.size(); ++i)
    sql.add(std::exchange(before, ", ")).key_part(key, i);
  return std::move(sql.add(condition.empty() ? ")" : " WHERE ").add(condition));
}

// Returns where the row has the key by which it replaces another. Empty if it lacks a part.
std::vector<std::size_t> places_of_key(const RowLayout& layout, const ColumnValues& row,
                                       std::vector<std::string> key) {
  if (key.empty()) {
    for (const std::size_t position : layout.key) key.push_back(layout.columns[position]);
  }
  std::vector<std::size_t> places;
  for (const std::string& column : key) {
    const auto found = std::ranges::find(row, column, &ColumnValues::value_type::first);
    if (found == row.end()) return {};
    places.push_back(static_cast<std::size_t>(found - row.begin()));
  }
  return places;
}

// Only a row that was stored has a version above 1, so without that row, it has been deleted.
bool may_be_new(const Value& version) {
  if (const auto* const real = std::get_if<double>(&version)) return *real <= 1;
  if (const auto* const text = std::get_if<std::string>(&version))
    return *text == "0" || *text == "1";
  const auto* const integer = std::get_if<std::int64_t>(&version);
  return integer == nullptr || *integer <= 1;
}

// Its parameters are may_be_new(), and the key.
std::string is_new_or_stored(const RowLayout& layout, const ColumnValues& row,
                             const std::vector<std::size_t>& key) {
  if (key.empty()) return {};
  const SqlBuilder sql(layout);
  const auto term = [&](std::size_t place) { return sql.column(row[place].first) + " = ?"; };
  return "? = 1 OR EXISTS (SELECT 1 FROM " + quoted_name(layout.table) + " WHERE " +
         joined(key, " AND ", term) + ")";
}

Statement insert_or_update(const RowLayout& layout, const ColumnValues& values,
                           const OnConflict& conflict, bool checks_version,
                           std::string_view condition, bool returns_rows) {
  SqlBuilder sql = insertion(layout, values, {}, condition);
  const std::string key =
      conflict.key.empty()
          ? sql.key_names()
          : joined(conflict.key, ", ", [](auto& name) { return quoted_name(name); });
  if (conflict.if_exists != IfExists::fail) sql.add(" ON CONFLICT (").add(key).add(")");
  if (conflict.if_exists == IfExists::skip) sql.add(" DO NOTHING");
  if (conflict.if_exists == IfExists::update) {
    sql.add(" DO UPDATE SET ");
    std::string changes;
    for (const auto& [column, value] : values) {
      const bool is_version = layout.version && column == sql.version();
      const std::string name = quoted_name(column);
      std::string sent = "excluded." + name;
      if (keeps_stored_json(layout, column))
        sent = stored_or_sent(sql.column(column), sent);
      else if (is_version)
        sent = if_counter(layout.kind_of_version, sent, sql.next_version());
      changes.append(changes.empty() ? "" : ", ").append(name).append(" = ").append(sent);
    }
    if (layout.kind_of_version.has_own_default && lacks_version(layout, values))
      changes +=
          (changes.empty() ? "" : ", ") + quoted_name(sql.version()) + " = " + sql.next_version();
    sql.add(changes);
    if (checks_version) {
      sql.add(" WHERE ").add(sql.column(sql.version())).add(" IS NOT DISTINCT FROM excluded.");
      sql.add(quoted_name(sql.version()));
    }
  }
  if (returns_rows) sql.returning();
  return std::move(sql).statement();
}

// For a change that has no column to set.
Statement keep_row(const RowLayout& layout, const RowKey& key, const RowCondition& condition) {
  SqlBuilder sql(layout);
  sql.add("SELECT ").add(sql.columns(layout.columns)).add(" FROM ").table();
  return std::move(sql.where_key(key).and_also(condition)).statement();
}

}  // namespace

std::optional<Value> named_version(const ColumnValues& values, const RowLayout& layout) {
  if (!layout.version) return std::nullopt;
  const auto found =
      std::ranges::find(values, layout.columns[*layout.version], &ColumnValues::value_type::first);
  if (found == values.end() || is_version_data(layout.kind_of_version, found->second))
    return std::nullopt;
  return found->second;
}

RowCondition version_condition(const RowLayout& layout, const RowPrecondition& precondition) {
  if (precondition.kind != RowPrecondition::Kind::version) return {};
  const SqlBuilder sql(layout);
  return {.sql = sql.column(sql.version()) + " = ?", .values = {precondition.version}};
}

Query select_row(const RowLayout& layout, const RowKey& key, std::string_view expression) {
  SqlBuilder sql(layout);
  sql.add("SELECT ").add(sql.columns(layout.selected));
  sql.add(expression.empty() ? "" : ", ").add(expression);
  sql.add(" FROM ").table().where_key(key).add(" LIMIT 1");
  return std::move(sql).query();
}

Statement insert_row(const RowLayout& layout, ColumnValues values) {
  return std::move(insertion(layout, std::move(values)).returning()).statement();
}

std::vector<Statement> insert_rows(const RowLayout& layout, std::vector<ColumnValues> rows,
                                   const OnConflict& conflict, bool returns_rows) {
  std::vector<Statement> statements;
  const auto name_of = [](const auto& value) -> const std::string& { return value.first; };
  const auto may_keep = [&](const auto& value) {
    return conflict.if_exists == IfExists::update && keeps_stored_json(layout, value.first);
  };
  std::vector<bool> is_checked;
  for (ColumnValues& row : rows) {
    is_checked.push_back(conflict.if_exists == IfExists::update && conflict.checks_versions &&
                         named_version(row, layout));
    add_version(layout, row);
    std::ranges::sort(row, {}, name_of);
  }
  const auto checks = [&](const ColumnValues& row) -> bool {
    return is_checked[static_cast<std::size_t>(&row - rows.data())];
  };
  for (auto first = rows.begin(); first != rows.end();) {
    const bool checks_version = checks(*first);
    const auto last = std::find_if(first, rows.end(), [&](const ColumnValues& row) {
      return checks(row) != checks_version ||
             !std::ranges::equal(row, *first, {}, name_of, name_of);
    });
    std::vector<std::size_t> key;
    if (checks_version) key = places_of_key(layout, *first, conflict.key);
    Statement& statement = statements.emplace_back(
        insert_or_update(layout, *first, conflict, checks_version,
                         is_new_or_stored(layout, *first, key), returns_rows));
    ParameterRowsWriter writer;
    for (auto row = first; row != last; ++row) {
      for (const auto& [column, value] : *row) writer.put(value);
      if (!key.empty()) writer.put(Value(std::int64_t{may_be_new(*named_version(*row, layout))}));
      for (const std::size_t place : key) writer.put((*row)[place].second);
      for (const auto& each : *row) {
        if (may_keep(each)) writer.put(base64_of(each.second));
      }
      writer.end_row();
    }
    const std::size_t width = first->size() + (key.empty() ? 0 : 1 + key.size()) +
                              static_cast<std::size_t>(std::ranges::count_if(*first, may_keep));
    // Without any values, each row is a statement of its own.
    first = width == 0 ? first + 1 : last;
    if (width != 0) statement.rows = writer.take(width, {});
    statement.parameters = {};
    if (!checks_version) statement.expect_rows.reset();
  }
  return statements;
}

Statement create_row(const RowLayout& layout, const RowKey& key, ColumnValues values) {
  SqlBuilder sql = insertion(layout, std::move(values), key);
  sql.add(" ON CONFLICT (").add(sql.key_names()).add(") DO NOTHING").returning();
  return std::move(sql).statement();
}

Statement change_row(const RowLayout& layout, const RowKey& key, const RowCondition& condition,
                     ColumnValues values) {
  if (values.empty() && !layout.version) return keep_row(layout, key, condition);
  const bool counts = lacks_version(layout, values);
  SqlBuilder sql(layout);
  sql.add("UPDATE ").table();
  const char* before = " SET ";
  for (auto& [column, value] : values)
    sql.add(std::exchange(before, ", "))
        .add(quoted_name(column))
        .add(" = ")
        .new_value(column, std::move(value));
  if (counts) sql.add(before).add(quoted_name(sql.version())).add(" = ").add(sql.next_version());
  sql.where_key(key).and_also(condition).returning();
  return std::move(sql).statement();
}

// Inserts the row over itself, so that `excluded` has the default for every column that the INSERT
// leaves out.
Statement replace_row(const RowLayout& layout, const RowKey& key, const RowCondition& condition,
                      ColumnValues values, const std::vector<std::string>& writable) {
  if (writable.empty() && !layout.version) return keep_row(layout, key, condition);
  const bool counts = lacks_version(layout, values);
  SqlBuilder sql(layout);
  sql.add("INSERT INTO ").table().add(" (").add(sql.key_names());
  if (counts) sql.add(", ").add(quoted_name(sql.version()));
  for (const auto& [column, value] : values) sql.add(", ").add(quoted_name(column));
  sql.add(") SELECT ").add(joined(layout.key, ", ", [&](std::size_t position) {
    return sql.column(layout.columns[position]);
  }));
  if (counts) sql.add(", ").add(sql.next_version());
  for (auto& [column, value] : values) sql.add(", ").new_value(column, std::move(value));
  sql.add(" FROM ").table().where_key(key).and_also(condition);
  sql.add(" ON CONFLICT (").add(sql.key_names()).add(") DO UPDATE SET ");
  std::vector<std::string> changed = writable;
  if (layout.version) changed.push_back(sql.version());
  sql.add(joined(changed, ", ", [](const std::string& column) {
    return quoted_name(column) + " = excluded." + quoted_name(column);
  }));
  return std::move(sql.returning()).statement();
}

Statement remove_row(const RowLayout& layout, const RowKey& key, const RowCondition& condition) {
  SqlBuilder sql(layout);
  sql.add("DELETE FROM ").table().where_key(key).and_also(condition);
  return std::move(sql).statement();
}

}  // namespace quorate
