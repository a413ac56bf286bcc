#include "engines/sqlite/undo/row_difference.hpp"

#include <algorithm>
#include <optional>

#include "core/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"
#include "engines/sqlite/undo/undo_writer.hpp"

namespace quorate {
namespace {

std::string row_bytes(const RawStatement& row) {
  std::string bytes;
  for (int i = 0; i < sqlite3_column_count(row.handle()); ++i) put_view(bytes, row.column(i));
  return bytes;
}

// One table in one of the two states.
class TableState {
 public:
  TableState(SQLite::Database& database, const std::shared_ptr<const HistoryTable>& layout)
      : database_(database), finder_(database.getHandle(), match_of(database, layout)) {
    for (const HistoryColumn& column : layout->columns) {
      const bool is_hidden = column.is_row_id && finder_.match().row_id.empty();
      select_ += select_.empty() ? "SELECT " : ", ";
      select_ += is_hidden ? "NULL" : "t." + quoted_name(column.name);
    }
    select_ += " FROM " + finder_.source();
    lookup_.sql = select_ + " WHERE";
  }

  RawStatement all_rows() const { return {database_.getHandle(), select_ + " NOT INDEXED"}; }

  // Returns the row that has exactly this one's key; empty if there is none.
  std::string row_with_key_of(const RowImage& row) {
    RawStatement& found = finder_.at_row(lookup_, row);
    if (!found.step()) return {};
    const HistoryTable& layout = *finder_.match().recorded;
    const bool is_same = std::ranges::all_of(key_of(layout, row), [&](std::size_t i) {
      return found.column(static_cast<int>(i)) == row[i];
    });
    return is_same ? row_bytes(found) : std::string();
  }

 private:
  static TableMatch match_of(SQLite::Database& database,
                             const std::shared_ptr<const HistoryTable>& layout) {
    const Result<TableMatch> match = match_table(database, layout);
    throw_if_failed(match);
    return *match;
  }

  SQLite::Database& database_;
  UndoWriter finder_;
  std::string select_;
  RowStatement lookup_;
};

class DifferenceWriter {
 public:
  explicit DifferenceWriter(const BlockSink& take) : take_(take) {}

  // Returns the number of rows that differ.
  std::uint64_t compare(SQLite::Database& before, SQLite::Database& after,
                        const std::shared_ptr<const HistoryTable>& layout) {
    TableState earlier(before, layout);
    TableState later(after, layout);
    std::uint64_t rows = 0;
    RowImage image;
    for (RawStatement row = earlier.all_rows(); row.step();) {
      const std::string was = row_bytes(row);
      decode_image(was, layout->columns.size(), image);
      const std::string is = later.row_with_key_of(image);
      if (was == is) continue;
      ++rows;
      add(*layout, is.empty() ? RowOperation::remove : RowOperation::update, was, is);
    }
    for (RawStatement row = later.all_rows(); row.step();) {
      const std::string is = row_bytes(row);
      decode_image(is, layout->columns.size(), image);
      if (!earlier.row_with_key_of(image).empty()) continue;
      ++rows;
      add(*layout, RowOperation::insert, {}, is);
    }
    flush();
    return rows;
  }

 private:
  void add(const HistoryTable& table, RowOperation operation, std::string_view before,
           std::string_view after) {
    // A large row gets a block of its own.
    if (before.size() + after.size() >= HistoryBlockWriter::kBlockBytes) flush();
    blocks_.row(table, operation, before, after);
    if (blocks_.size() >= HistoryBlockWriter::kBlockBytes) flush();
  }

  void flush() {
    if (blocks_.size() != 0) throw_if_failed(take_(blocks_.take()));
  }

  const BlockSink& take_;
  HistoryBlockWriter blocks_;
};

std::shared_ptr<const HistoryTable> layout_in(SQLite::Database& database, const std::string& name) {
  const std::optional<ListedTable> table = find_table(database.getHandle(), name);
  if (!table || !can_have_history(*table)) return nullptr;
  return describe_for_history(database, *table).layout;
}

}  // namespace

Result<RowDifference> find_row_difference(const std::filesystem::path& before,
                                          const std::filesystem::path& after,
                                          const std::vector<std::string>& tables,
                                          const BlockSink& take) {
  return guarded([&]() -> Result<RowDifference> {
    SQLite::Database earlier = open_own_database(before, false);
    SQLite::Database later = open_own_database(after, false);
    // Otherwise, each lookup would lock the file anew.
    earlier.exec("BEGIN");
    later.exec("BEGIN");
    RowDifference difference;
    DifferenceWriter writer(take);
    TableNames compared;
    TableNames others;
    for (const std::string& name : tables) {
      const auto was = layout_in(earlier, name);
      const auto is = layout_in(later, name);
      if (was && is && *was == *is) {
        difference.rows += writer.compare(earlier, later, was);
        compared.insert(name);
      } else if (const auto table = find_table(later.getHandle(), name); was || is || !table) {
        difference.redefined_tables.push_back(name);
      } else if (!is_sqlite_object(name.c_str())) {
        others.insert(table->owner.empty() ? table->name : table->owner);
      }
    }
    for (const std::string& index : text_indexes_over(later, compared)) others.erase(index);
    difference.other_tables = {others.begin(), others.end()};
    return difference;
  });
}

}  // namespace quorate
