#include "engines/sqlite/diff/blocks/parent_witnesses.hpp"

#include <string>
#include <utility>

#include "core/util/digest.hpp"
#include "core/util/quoting.hpp"

namespace quorate {

ParentWitnesses::ParentWitnesses(SQLite::Database& before, SQLite::Database& after,
                                 const std::shared_ptr<const HistoryTable>& child,
                                 const std::vector<ForeignKey>& keys, const TableNames& compared)
    : first_(child->name),
      scratch_(open_scratch("CREATE TABLE seen (digest PRIMARY KEY) WITHOUT ROWID")),
      add_seen_(scratch_.getHandle(), "INSERT OR IGNORE INTO seen VALUES (?)") {
  for (std::vector open{child}; !open.empty();) {
    const std::shared_ptr<const HistoryTable> table = std::move(open.back());
    open.pop_back();
    if (children_.contains(table->name)) continue;
    Child& added = children_.emplace(table->name, Child{.state = {before, table}}).first->second;
    for (const ForeignKey& key : keys) {
      if (key.child != table->name) continue;
      const std::shared_ptr<const HistoryTable> layout = layout_in(before, key.parent);
      if (!layout) continue;
      Parent parent{
          .layout = layout,
          .of_child = {.sql = "SELECT " + recorded_columns(*layout, "p") + " FROM " +
                              added.state.finder().source() + " CROSS JOIN main." +
                              quoted_name(layout->name) + " AS p WHERE " + key.matches() + " AND"}};
      if (compared.contains(layout->name)) parent.later.emplace(after, layout);
      added.parents.push_back(std::move(parent));
      open.push_back(layout);
    }
  }
}

bool ParentWitnesses::is_new(const HistoryTable& table, std::string_view row) {
  const Digest digest = chain(digest_of(table.name), digest_of(row));
  add_seen_.bind(1, BlobView{{reinterpret_cast<const char*>(&digest), sizeof(digest)}});
  add_seen_.run();
  return scratch_.getChanges() != 0;
}

void ParentWitnesses::for_each_new(const RowImage& row, const Visitor& visit) {
  // A witness is uploaded twice in one block, and a block has at most 120 MiB.
  constexpr std::size_t kMostBytes = 50UL * 1024 * 1024;
  std::vector<std::pair<Parent*, std::string>> open;
  const auto find_parents = [&](const std::string& table, const RowImage& of) {
    Child& child = children_.at(table);
    for (Parent& parent : child.parents) {
      RawStatement& found = child.state.finder().at_row(parent.of_child, of);
      if (!found.step()) continue;
      std::string bytes = row_bytes(found);
      if (bytes.size() <= kMostBytes && is_new(*parent.layout, bytes))
        open.emplace_back(&parent, std::move(bytes));
    }
  };
  for (find_parents(first_, row); !open.empty();) {
    const auto [parent, bytes] = std::move(open.back());
    open.pop_back();
    RowImage image;
    decode_image(bytes, parent->layout->columns.size(), image);
    if (parent->later && parent->later->row_with_key_of(image) != bytes) continue;
    visit(*parent->layout, bytes);
    find_parents(parent->layout->name, image);
  }
}

}  // namespace quorate
