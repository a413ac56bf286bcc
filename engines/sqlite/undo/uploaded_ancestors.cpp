#include "engines/sqlite/undo/uploaded_ancestors.hpp"

#include <algorithm>
#include <memory>

namespace quorate {
namespace {

// A parent is named by its track and its value. `links` leads from a parent to its own parents.
constexpr const char* kAncestorsSchema = R"(
CREATE TABLE unequal (track, value);
CREATE TABLE links (up_track, up_value, track, value,
                    PRIMARY KEY (up_track, up_value, track, value)) WITHOUT ROWID)";

constexpr const char* kDescendantsOfUnequal = R"(
WITH RECURSIVE below (track, value) AS (
  SELECT track, value FROM unequal UNION
  SELECT l.track, l.value FROM below AS b CROSS JOIN links AS l
  ON up_track = b.track AND up_value = b.value)
SELECT track, value FROM below)";

bool leads_further(const FollowedKey& key, const std::vector<FollowedKey>& keys) {
  return std::ranges::any_of(keys, [&key](const FollowedKey& below) {
    return is_table_of(below.parent, key.child.reader.table().name);
  });
}

}  // namespace

bool has_equal_row(ReferenceReader& reader, const RowImage& row, const std::string& value) {
  const std::string print = reader.print_of(row);
  bool is_found = false;
  reader.find_present(value,
                      [&](const RowImage& each) { is_found |= reader.print_of(each) == print; });
  return is_found;
}

void check_uploaded_ancestors(std::vector<FollowedKey>& keys, NetChanges& changes,
                              KeyHolders& holders) {
  changes.scratch().exec(kAncestorsSchema);
  sqlite3* const scratch = changes.scratch().getHandle();
  RawStatement add_unequal(scratch, "INSERT INTO unequal VALUES (?, ?)");
  RawStatement add_link(scratch, "INSERT OR IGNORE INTO links VALUES (?, ?, ?, ?)");
  // `updated` is the same row after the changes, if they have only updated it.
  const auto note = [&](const std::shared_ptr<const HistoryTable>& layout, const RowImage& row,
                        const RowImage& updated) {
    const auto value_at = [&layout](FollowedKey::End& end, const RowImage& image) {
      if (!is_table_of(end, layout->name)) return std::string();
      end.reader.use(layout);
      return end.reader.value_of(image);
    };
    for (FollowedKey& key : keys) {
      const std::string value = value_at(key.parent, row);
      if (value.empty()) continue;
      const auto is_equal = [&](const RowImage& image) {
        return value_at(key.parent, image) == value &&
               has_equal_row(key.parent.reader, image, value);
      };
      if (leads_further(key, keys) && !is_equal(row) && !is_equal(updated)) {
        add_unequal.bind(1, key.parent.track);
        add_unequal.bind(2, BlobView{value});
        add_unequal.run();
      }
      for (FollowedKey& up : keys) {
        const std::string up_value = value_at(up.child, row);
        if (up_value.empty()) continue;
        add_link.bind(1, up.parent.track);
        add_link.bind(2, BlobView{up_value});
        add_link.bind(3, key.parent.track);
        add_link.bind(4, BlobView{value});
        add_link.run();
      }
    }
  };
  if (std::ranges::none_of(keys, [&keys](auto& key) { return leads_further(key, keys); })) return;
  const RowImage none;
  changes.for_each(NetChanges::Rows::all, false, [&](const NetChange& change) {
    note(changes.tables()[change.table], change.before, change.is_replaced ? none : change.after);
  });
  changes.for_each_witness(
      [&](const auto& layout, const RowImage& row) { note(layout, row, none); });
  for (RawStatement below(scratch, kDescendantsOfUnequal); below.step();)
    holders.note_absent(sqlite3_column_int64(below.handle(), 0), below.bytes(1));
}

}  // namespace quorate
