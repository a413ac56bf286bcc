#include "engines/sqlite/diff/blocks/row_difference.hpp"

#include <algorithm>
#include <optional>

#include "core/util/ascii.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/diff/blocks/parent_witnesses.hpp"
#include "engines/sqlite/diff/blocks/replaced_rows.hpp"
#include "engines/sqlite/diff/file_pages.hpp"
#include "engines/sqlite/diff/state_comparison.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/undo/table_state.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"

namespace quorate {
namespace {

class DifferenceWriter {
 public:
  DifferenceWriter(SQLite::Database& before, SQLite::Database& after, const TableNames& compared,
                   const BlockSink& take)
      : before_(before),
        after_(after),
        compared_(compared),
        keys_(list_foreign_keys(before)),
        take_(take) {}

  // Returns the number of rows that differ.
  std::uint64_t compare(const diff::TableDifference& table, std::uint64_t deleted) {
    const std::string& name = table.name;
    const std::shared_ptr<const HistoryTable> layout = layout_in(before_, name);
    const diff::RecordedDifference difference(table, *layout);
    ParentWitnesses witnesses(before_, after_, layout, keys_, compared_);
    const bool is_parent = std::ranges::any_of(
        keys_, [&name](const ForeignKey& key) { return equal_ignoring_case(key.parent, name); });
    std::optional<ReplacedRows> replaced;
    std::uint64_t rows = 0;
    RowImage row;
    difference.for_each_row([&](std::string_view was, std::string_view is) {
      ++rows;
      if (was.empty()) return;
      decode_image(was, layout->columns.size(), row);
      witnesses.for_each_new(row, [this](const HistoryTable& of, std::string_view parent) {
        add(of, RowOperation::update, parent, parent);
      });
      if (is.empty()) return add(*layout, RowOperation::remove, was, {});
      if (is_parent && !replaced) replaced.emplace(difference, deleted);
      if (!is_parent || !replaced->may_be_replaced(was, is))
        return add(*layout, RowOperation::update, was, is);
      add(*layout, RowOperation::remove, was, {});
      add(*layout, RowOperation::insert, {}, is);
    });
    difference.for_each_row([&](std::string_view was, std::string_view is) {
      if (was.empty()) add(*layout, RowOperation::insert, {}, is);
    });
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

  SQLite::Database& before_;
  SQLite::Database& after_;
  const TableNames& compared_;
  const std::vector<ForeignKey> keys_;
  const BlockSink& take_;
  HistoryBlockWriter blocks_;
};

}  // namespace

Result<RowDifference> find_row_difference(const std::filesystem::path& before,
                                          const std::filesystem::path& after,
                                          const std::vector<std::string>& tables,
                                          const DeletedRows& deleted, const BlockSink& take) {
  return guarded([&]() -> Result<RowDifference> {
    SQLite::Database earlier = open_own_database(before, false);
    SQLite::Database later = open_own_database(after, false);
    // Otherwise, each lookup would lock the file anew.
    earlier.exec("BEGIN");
    later.exec("BEGIN");
    RowDifference difference;
    TableNames compared;
    TableNames others;
    for (const std::string& name : tables) {
      const auto was = layout_in(earlier, name);
      const auto is = layout_in(later, name);
      if (was && is && *was == *is) {
        compared.insert(name);
      } else if (const auto table = find_table(later.getHandle(), name); was || is || !table) {
        difference.redefined_tables.push_back(name);
      } else if (!is_sqlite_object(name.c_str())) {
        others.insert(table->owner.empty() ? table->name : table->owner);
      }
    }
    DifferenceWriter writer(earlier, later, compared, take);
    diff::FilePages earlier_pages(before);
    diff::FilePages later_pages(after);
    earlier_pages.pin();
    later_pages.pin();
    const diff::RowChoice choice{.tables = compared};
    const diff::Pulse pulse = [] {};
    diff::StateComparison comparison(choice, pulse);
    if (!compared.empty()) comparison.compare(earlier_pages, later_pages, std::nullopt);
    for (const diff::TableDifference& table : comparison.tables())
      difference.rows +=
          writer.compare(table, deleted.contains(table.name) ? deleted.at(table.name) : 0);
    for (const std::string& index : text_indexes_over(later, compared)) others.erase(index);
    difference.other_tables = {others.begin(), others.end()};
    return difference;
  });
}

}  // namespace quorate
