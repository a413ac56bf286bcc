#include "engines/sqlite/diff/image_schema.hpp"

#include <cstdint>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/diff/row_decoder.hpp"
#include "engines/sqlite/diff/scratch_database.hpp"
#include "engines/sqlite/diff/tree_cursor.hpp"

namespace quorate::diff {
namespace {

constexpr std::uint64_t kMaxImageSchemaBytes = 8UL * 1024 * 1024;

ImageSchema::Objects read_schema_objects(const DatabaseImage& image) {
  const std::vector<std::string> names{"type", "name", "tbl_name", "rootpage", "sql"};
  RowLayout layout;
  for (const std::string& name : names) {
    layout.fields.emplace_back(layout.columns.size());
    layout.columns.push_back({.name = name});
  }
  RowDecoder decoder(image, layout, names);
  DecodedRow row;
  const auto text = [&row](std::size_t column) {
    const auto* const value = std::get_if<std::string>(&row.values[column]);
    if (value == nullptr) throw UnreadableDatabase("its schema is malformed");
    return *value;
  };
  ImageSchema::Objects objects;
  std::uint64_t bytes = 0;
  for (TreeCursor rows(image, schema_root(image), [](auto...) { return true; }); rows;
       rows.next()) {
    bytes += rows.cell().size;
    if (bytes > kMaxImageSchemaBytes) throw UnreadableDatabase("its schema has more than 8 MiB");
    decoder.decode(rows.cell(), row);
    if (is_sqlite_object(text(1).c_str()) || is_cluster_object(text(2).c_str())) continue;
    const auto* const root = std::get_if<std::int64_t>(&row.values[3]);
    objects[{text(0), text(1)}] = {.table = text(2),
                                   .sql = text(4),
                                   .root = root == nullptr ? 0 : static_cast<PageNumber>(*root)};
  }
  return objects;
}

}  // namespace

// All tables get the one empty page that the dropped definition leaves.
ImageSchema::ImageSchema(const DatabaseImage& image)
    : objects_(read_schema_objects(image)),
      parsed_(open_scratch_database(
          "CREATE TABLE t (c); PRAGMA writable_schema = ON; DELETE FROM sqlite_schema")) {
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

const RowLayout& ImageSchema::layout(const std::string& name) {
  if (const auto known = layouts_.find(name); known != layouts_.end()) return known->second;
  const Table* const table = find(name);
  const bool is_stored = table != nullptr && table->object.root != 0;
  return layouts_[name] = is_stored ? read_row_layout(parsed_, table->listed) : RowLayout();
}

}  // namespace quorate::diff
