// Follows an engine's history of rows as a subscriber would, and checks it against the tables. It
// reads a table again only where the history tells it to.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>

#include "base/util/quoting.hpp"
#include "core/history/history_block.hpp"
#include "core/storage/engine.hpp"

namespace quorate::testing {

// All members throw std::runtime_error if the history is wrong. It must be on for all tables.
class HistoryMirror {
 public:
  // Applies the entries that the reader has and the mirror lacks. Nothing may be written meanwhile.
  void follow(Reader& reader) {
    for (bool has_more = true; has_more;) {
      const HistoryPage page = value_of(reader.read_history({.from = next_, .max_bytes = 4'096}));
      for (const HistoryBlock& block : page.blocks) {
        apply(block);
        next_ = block.place.next();
      }
      has_more = page.has_more;
      index_ = page.through;
    }
    if (std::exchange(is_restored_, false)) {
      tables_.clear();
      for (const TableDescription& table : ordinary_tables(reader)) redefined_.insert(table.name);
    }
    for (const std::string& name : std::exchange(redefined_, {})) read_again(reader, name);
  }

  // Checks that the mirror has exactly the rows of the tables.
  void check_present(Reader& reader) const {
    for (const TableDescription& table : ordinary_tables(reader)) {
      const auto found = tables_.find(table.name);
      if (found == tables_.end()) throw std::runtime_error("no definition of " + table.name);
      const auto rows = rows_of(reader, found->second, std::nullopt);
      if (rows && *rows != found->second.rows) throw std::runtime_error("rows of " + table.name);
    }
  }

  // Checks that the mirror has the rows that a query as of its index finds. Returns in how many
  // tables that could be asked.
  std::size_t check_past(Reader& reader) const {
    std::size_t checked = 0;
    for (const auto& [name, table] : tables_) {
      if (table.hides_row_id) continue;
      const auto rows = rows_of(reader, table, AsOf{.index = index_, .tables = {name}});
      if (rows && *rows != table.rows) throw std::runtime_error("former rows of " + name);
      checked += rows ? 1 : 0;
    }
    return checked;
  }

  std::size_t changes() const { return changes_; }

 private:
  using Rows = std::multiset<std::string>;
  struct Table {
    std::string select;
    std::size_t columns = 0;
    // Columns have taken all of its names.
    bool hides_row_id = false;
    Rows rows = {};
  };

  template <typename T>
  static T value_of(Result<T> result) {
    if (!result) throw std::runtime_error(result.error().message);
    return std::move(*result);
  }

  static std::vector<TableDescription> ordinary_tables(Reader& reader) {
    auto tables = value_of(reader.describe_tables("", Deadline::max())).tables;
    std::erase_if(tables, [](auto& table) { return table.kind != TableDescription::Kind::table; });
    return tables;
  }

  // Returns nullopt if the table cannot be read, or not as of that index.
  static std::optional<Rows> rows_of(Reader& reader, const Table& table,
                                     std::optional<AsOf> as_of) {
    const Result<QueryResult> result = reader.query({.sql = table.select,
                                                     .parameters = {},
                                                     .max_rows = 10'000'000,
                                                     .max_bytes = 1'000'000'000,
                                                     .as_of = std::move(as_of)});
    const bool is_excused = !result && (result.error().code == ErrorCode::precondition_failed ||
                                        result.error().code == ErrorCode::not_found);
    if (is_excused) return std::nullopt;
    if (!result) throw std::runtime_error(table.select + ": " + result.error().message);
    Rows rows;
    for (const Row& row : result->rows) {
      std::string bytes;
      for (const Value& value : row) value_bytes::put(bytes, value);
      rows.insert(std::move(bytes));
    }
    return rows;
  }

  void read_again(Reader& reader, const std::string& name) {
    constexpr std::size_t kHiddenField = 6;
    constexpr std::int64_t kVirtual = 2;
    tables_.erase(name);
    const auto found = value_of(reader.describe_tables(name, Deadline::max())).tables;
    if (found.empty() || found[0].name != name || found[0].kind != TableDescription::Kind::table)
      return;
    Table& table = tables_[name];
    const auto add = [&](const std::string& column) {
      table.select += (table.columns++ == 0 ? "SELECT " : ", ") + quoted_name(column);
    };
    const Query columns{.sql = "PRAGMA table_xinfo(" + quoted_name(name) + ")", .parameters = {}};
    std::size_t row_id_names = 0;
    for (const Row& column : value_of(reader.query(columns)).rows) {
      const auto& spelled = std::get<std::string>(column[1]);
      if (column[kHiddenField] != Value(kVirtual)) add(spelled);
      row_id_names += std::set<std::string>{"rowid", "_rowid_", "oid"}.count(to_lower(spelled));
    }
    if (!found[0].row_id.empty()) add(found[0].row_id);
    table.hides_row_id = row_id_names == 3;
    table.select += " FROM " + quoted_name(name);
    table.rows = rows_of(reader, table, std::nullopt).value_or(Rows());
  }

  void apply(const HistoryBlock& block) {
    using Record = HistoryBlockReader::Record;
    HistoryBlockReader reader(block.bytes);
    for (Record record = reader.next(); record != Record::end; record = reader.next()) {
      if (record == Record::malformed) throw std::runtime_error("a malformed block");
      is_restored_ = is_restored_ || record == Record::restore;
      if (record == Record::definition) redefined_.emplace(reader.table_name());
      if (record == Record::row) apply_row(reader);
    }
  }

  void apply_row(HistoryBlockReader& reader) {
    const std::string name(reader.table_name());
    if (is_restored_ || redefined_.contains(name)) return;
    const auto found = tables_.find(name);
    if (found == tables_.end()) throw std::runtime_error("a row of the unknown table " + name);
    Table& table = found->second;
    const auto bytes_of = [&table](const RowImage& row) {
      std::string bytes;
      for (std::size_t i = 0; i < table.columns; ++i) value_bytes::put(bytes, to_value(row.at(i)));
      return bytes;
    };
    if (!reader.before().empty() && table.rows.extract(bytes_of(reader.before())).empty())
      throw std::runtime_error("a change of a row that " + name + " does not have");
    if (!reader.after().empty()) table.rows.insert(bytes_of(reader.after()));
    ++changes_;
  }

  std::map<std::string, Table> tables_;
  std::set<std::string> redefined_;
  // At first, everything has to be read.
  bool is_restored_ = true;
  HistoryPlace next_;
  std::uint64_t index_ = 0;
  std::size_t changes_ = 0;
};

}  // namespace quorate::testing
