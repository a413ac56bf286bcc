#include "engines/sqlite/diff/image_schema.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string_view>

#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/diff/scratch_database.hpp"
#include "engines/sqlite/diff/stored_rows.hpp"

namespace quorate::diff {
namespace {

constexpr std::uint64_t kMaxImageSchemaBytes = 8UL * 1024 * 1024;

const std::string& text_in_schema(const DecodedRow& row, std::size_t column) {
  const auto* const value = std::get_if<std::string>(&row.values[column]);
  if (value == nullptr) throw UnreadableDatabase("its schema is malformed");
  return *value;
}

}  // namespace

void ImageSchema::read_objects(const DatabaseImage& image) {
  const RowLayout layout = plain_layout({"type", "name", "tbl_name", "rootpage", "sql"});
  std::uint64_t bytes = 0;
  StoredRows{image, layout, schema_root(image)}.for_each([&](const DecodedRow& row) {
    bytes += row.bytes;
    if (bytes > kMaxImageSchemaBytes) throw UnreadableDatabase("its schema has more than 8 MiB");
    const auto text = std::bind_front(text_in_schema, std::cref(row));
    const auto* const number = std::get_if<std::int64_t>(&row.values[3]);
    const PageNumber root = number == nullptr ? 0 : static_cast<PageNumber>(*number);
    if (text(1) == "sqlite_sequence") counters_root_ = root;
    if (is_sqlite_object(text(1).c_str()) || is_cluster_object(text(2).c_str())) return true;
    objects_[{text(0), text(1)}] = {
        .table = text(2), .sql = text(4), .root = root, .place = row.rowid};
    return true;
  });
}

// All tables get the one empty page that the dropped definition leaves.
ImageSchema::ImageSchema(const DatabaseImage& image)
    : parsed_(open_scratch_database(
          "CREATE TABLE t (c); PRAGMA writable_schema = ON; DELETE FROM sqlite_schema")) {
  read_objects(image);
  RawStatement add(parsed_.getHandle(),
                   "INSERT INTO sqlite_schema VALUES ('table', ?1, ?1, ?2, ?3)");
  for (const auto& [id, object] : objects_) {
    if (id.first != "table") continue;
    add.bind(1, std::string_view(id.second));
    add.bind(2, std::int64_t{object.root == 0 ? 0 : 2});
    add.bind(3, std::string_view(object.sql));
    add.run();
  }
  parsed_.exec("COMMIT; PRAGMA writable_schema = RESET; PRAGMA writable_schema = ON");
  for (const ListedTable& table : list_tables(parsed_.getHandle()))
    tables_.emplace(table.name,
                    Table{.listed = table, .object = objects_.at({"table", table.name})});
}

const ImageSchema::Table* ImageSchema::find(const std::string& name) const {
  const auto found = tables_.find(name);
  return found == tables_.end() ? nullptr : &found->second;
}

std::vector<const ImageSchema::NamedObject*> ImageSchema::in_stored_order() const {
  std::vector<const NamedObject*> ordered;
  ordered.reserve(objects_.size());
  for (const NamedObject& each : objects_) ordered.push_back(&each);
  std::ranges::sort(ordered, {}, [](const NamedObject* each) { return each->second.place; });
  return ordered;
}

ImageSchema::Counters ImageSchema::read_counters(const DatabaseImage& image) const {
  const RowLayout layout = plain_layout({"name", "seq"});
  Counters counters;
  StoredRows{image, layout, counters_root_}.for_each([&](const DecodedRow& row) {
    const auto* const name = std::get_if<std::string>(&row.values.front());
    const auto* const highest = std::get_if<std::int64_t>(&row.values.back());
    if (name != nullptr && highest != nullptr && find(*name) != nullptr)
      counters.emplace(*name, *highest);
    return true;
  });
  return counters;
}

ColumnNames ImageSchema::all_columns(const std::string& name) {
  ColumnNames names;
  for (auto all = pragma(parsed_, "table_xinfo", name); all.executeStep();)
    names.insert(all.getColumn("name").getString());
  return names;
}

bool ImageSchema::has_virtual_table() const {
  return std::ranges::any_of(tables_,
                             [](const auto& each) { return each.second.object.root == 0; });
}

const RowLayout& ImageSchema::layout(const std::string& name) {
  if (const auto known = layouts_.find(name); known != layouts_.end()) return known->second;
  const Table* const table = find(name);
  const bool is_stored = table != nullptr && table->object.root != 0;
  return layouts_[name] = is_stored ? read_row_layout(parsed_, table->listed) : RowLayout();
}

}  // namespace quorate::diff
