#include "engines/sqlite/diff/undo_sql/earlier_parents.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/diff/scratch_database.hpp"

namespace quorate::diff {
namespace {

// A set of keys that compares them as the parent's columns do. In place of an application's own
// collation, it compares bytes.
class WantedKeys {
 public:
  explicit WantedKeys(const ForeignKey& key)
      : scratch_(open_scratch_database(schema_for(key))),
        add_(scratch_.getHandle(),
             "INSERT OR IGNORE INTO wanted VALUES (" + list(key, "?", ", ") + ")"),
        remove_(scratch_.getHandle(), "DELETE FROM wanted WHERE " + list(key, "k{} = ?", " AND ")) {
  }

  void add(const DecodedRow& row, const std::vector<std::size_t>& columns) {
    size_ += run(add_, row, columns);
  }
  // Returns whether the key was wanted.
  bool remove(const DecodedRow& row, const std::vector<std::size_t>& columns) {
    const int removed = run(remove_, row, columns);
    size_ -= removed;
    return removed != 0;
  }
  bool empty() const { return size_ == 0; }

  void for_each(const std::function<void(const Row&)>& take) {
    for (RawStatement rows(scratch_.getHandle(), "SELECT * FROM wanted"); rows.step();) {
      Row values;
      for (int i = 0; i < sqlite3_column_count(rows.handle()); ++i)
        values.push_back(to_value(rows.column(i)));
      take(values);
    }
  }

 private:
  static std::string list(const ForeignKey& key, std::string_view item, std::string_view joint) {
    std::string text;
    for (std::size_t i = 0; i < key.parts.size(); ++i)
      text.append(i == 0 ? "" : joint).append(fmt::format(fmt::runtime(item), i));
    return text;
  }

  static std::string schema_for(const ForeignKey& key) {
    std::string columns;
    for (std::size_t i = 0; i < key.parts.size(); ++i) {
      const std::string collation = to_upper(key.parts[i].collation);
      columns += fmt::format("k{} {} COLLATE {}, ", i, key.parts[i].affinity,
                             collation == "NOCASE" || collation == "RTRIM" ? collation : "BINARY");
    }
    return fmt::format("CREATE TABLE wanted ({}PRIMARY KEY ({})) WITHOUT ROWID", columns,
                       list(key, "k{}", ", "));
  }

  // A key with a NULL refers to nothing, and changes no row here.
  int run(RawStatement& statement, const DecodedRow& row, const std::vector<std::size_t>& columns) {
    int position = 0;
    for (const std::size_t column : columns)
      bind_value(statement.handle(), ++position, row.values[column]);
    statement.run();
    return scratch_.getChanges();
  }

  SQLite::Database scratch_;
  RawStatement add_;
  RawStatement remove_;
  std::int64_t size_ = 0;
};

Row key_in(const DecodedRow& row, const std::vector<std::size_t>& columns) {
  Row key;
  for (const std::size_t column : columns) key.push_back(row.values[column]);
  return key;
}

}  // namespace

std::vector<std::size_t> columns_of_key(const RowLayout& layout, const ForeignKey& key,
                                        std::string ForeignKey::Part::* name) {
  std::vector<std::size_t> columns;
  for (const ForeignKey::Part& part : key.parts) {
    const std::optional<std::size_t> column = layout.find_column(part.*name);
    if (!column) return {};
    columns.push_back(*column);
  }
  return columns;
}

void for_each_earlier_parent(const StateComparison& comparison, const ForeignKey& key,
                             const TableDifference& child, const TableDifference* restored,
                             const TakeParent& take) {
  ImageSchema& schema = comparison.earlier_schema();
  const StoredRows parent{.image = comparison.earlier_image(),
                          .layout = schema.layout(key.parent),
                          .root = schema.find(key.parent)->object.root};
  const auto of_child = columns_of_key(child.before.layout, key, &ForeignKey::Part::child);
  const auto of_parent = columns_of_key(parent.layout, key, &ForeignKey::Part::parent);
  WantedKeys wanted(key);
  child.for_each_row([&](const DecodedRow* before, const DecodedRow* after) {
    if (before != nullptr &&
        (after == nullptr || key_in(*before, of_child) != key_in(*after, of_child)))
      wanted.add(*before, of_child);
    return true;
  });
  if (of_parent.empty()) {
    const Row unknown(parent.layout.columns.size());
    return wanted.for_each([&](const Row& values) { take(values, &unknown); });
  }
  if (restored != nullptr) {
    restored->for_each_row([&](const DecodedRow* before, const DecodedRow* after) {
      if (after == nullptr) wanted.remove(*before, of_parent);
      return !wanted.empty();
    });
  }
  parent.for_each([&](const DecodedRow& row) {
    if (wanted.remove(row, of_parent)) take(key_in(row, of_parent), &row.values);
    return !wanted.empty();
  });
  wanted.for_each([&](const Row& values) { take(values, nullptr); });
}

}  // namespace quorate::diff
