#include "engines/sqlite/undo/parent_witnesses.hpp"

#include <string>
#include <utility>

#include "core/util/digest.hpp"
#include "core/util/quoting.hpp"

namespace quorate {

ParentWitnesses::ParentWitnesses(SQLite::Database& before, SQLite::Database& after,
                                 TableState& child, const std::vector<ForeignKey>& keys,
                                 const TableNames& compared)
    : child_(child),
      scratch_(open_scratch("CREATE TABLE seen (digest PRIMARY KEY) WITHOUT ROWID")),
      add_seen_(scratch_.getHandle(), "INSERT OR IGNORE INTO seen VALUES (?)") {
  for (const ForeignKey& key : keys) {
    if (key.child != child.layout().name) continue;
    const std::shared_ptr<const HistoryTable> layout = layout_in(before, key.parent);
    if (!layout) continue;
    Parent parent{
        .layout = layout,
        .of_child = {.sql = "SELECT " + recorded_columns(*layout, "p") + " FROM " +
                            child.finder().source() + " CROSS JOIN main." +
                            quoted_name(layout->name) + " AS p WHERE " + key.matches() + " AND"}};
    if (compared.contains(layout->name)) parent.later.emplace(after, layout);
    parents_.push_back(std::move(parent));
  }
}

void ParentWitnesses::for_each_new(const RowImage& row, const Visitor& visit) {
  // A witness is uploaded twice in one block, and a block has at most 120 MiB.
  constexpr std::size_t kMostBytes = 50UL * 1024 * 1024;
  for (Parent& parent : parents_) {
    RawStatement& found = child_.finder().at_row(parent.of_child, row);
    if (!found.step()) continue;
    const std::string bytes = row_bytes(found);
    const Digest digest = chain(digest_of(parent.layout->name), digest_of(bytes));
    add_seen_.bind(1, BlobView{{reinterpret_cast<const char*>(&digest), sizeof(digest)}});
    add_seen_.run();
    if (scratch_.getChanges() == 0 || bytes.size() > kMostBytes) continue;
    RowImage image;
    decode_image(bytes, parent.layout->columns.size(), image);
    if (!parent.later || parent.later->row_with_key_of(image) == bytes)
      visit(*parent.layout, bytes);
  }
}

}  // namespace quorate
