#include "engines/sqlite/diff/stored_rows.hpp"

#include "engines/sqlite/diff/tree_cursor.hpp"

namespace quorate::diff {

void StoredRows::for_each(const std::function<bool(const DecodedRow&)>& visit) const {
  RowDecoder decoder(image, layout, layout.column_names());
  DecodedRow row;
  for (TreeCursor rows(image, root, [](auto...) { return true; }); rows; rows.next()) {
    decoder.decode(rows.cell(), row);
    if (!visit(row)) return;
  }
}

std::optional<DecodedRow> StoredRows::last() const {
  PageNumber next = root;
  for (std::size_t depth = 0; next != 0 && depth < TreePage::kMaxDepth; ++depth) {
    const TreePage page(image, next);
    next = page.children() == 0 ? 0 : page.child(page.children() - 1);
    if (next != 0 || page.rows() == 0) continue;
    DecodedRow row;
    RowDecoder(image, layout, layout.column_names()).decode(page.row(page.rows() - 1), row);
    return row;
  }
  return std::nullopt;
}

RowLayout plain_layout(const std::vector<std::string>& columns) {
  RowLayout layout;
  for (const std::string& name : columns) {
    layout.fields.emplace_back(layout.columns.size());
    layout.columns.push_back({.name = name});
  }
  return layout;
}

}  // namespace quorate::diff
