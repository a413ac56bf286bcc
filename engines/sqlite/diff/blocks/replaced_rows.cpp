#include "engines/sqlite/diff/blocks/replaced_rows.hpp"

#include "core/util/digest.hpp"
#include "engines/sqlite/undo/net_changes.hpp"

namespace quorate {

ReplacedRows::ReplacedRows(const diff::RecordedDifference& difference, std::uint64_t deleted)
    : layout_(difference.recorded()),
      scratch_(open_scratch("CREATE TABLE seen (digest INTEGER PRIMARY KEY, earlier, later)")),
      count_(scratch_.getHandle(),
             "INSERT INTO seen VALUES (?1, ?2, 1 - ?2) "
             "ON CONFLICT DO UPDATE SET earlier = earlier + ?2, later = later + 1 - ?2"),
      find_(scratch_.getHandle(),
            "SELECT 1 FROM seen WHERE digest = ? AND earlier = 1 AND later = 1") {
  std::uint64_t keys_gone = 0;
  difference.for_each_row([&](std::string_view before, std::string_view after) {
    keys_gone += after.empty() ? 1 : 0;
    if (!before.empty()) count(before, true);
    if (!after.empty()) count(after, false);
  });
  has_hidden_deletes_ = deleted > keys_gone;
}

std::int64_t ReplacedRows::digest_without_key(std::string_view row) const {
  std::string bytes;
  ValueView value;
  for (const HistoryColumn& column : layout_.columns) {
    value_bytes::take(row, value);
    if (column.key_position == 0 && !column.is_row_id && !column.is_generated)
      put_view(bytes, value);
  }
  return static_cast<std::int64_t>(digest_of(bytes).low);
}

void ReplacedRows::count(std::string_view row, bool is_earlier) {
  count_.bind(1, digest_without_key(row));
  count_.bind(2, std::int64_t{is_earlier});
  count_.run();
}

bool ReplacedRows::has_moved(std::string_view row) {
  find_.bind(1, digest_without_key(row));
  const bool is_found = find_.step();
  find_.reset();
  return is_found;
}

bool ReplacedRows::may_be_replaced(std::string_view before, std::string_view after) {
  if (digest_without_key(before) == digest_without_key(after)) return false;
  return has_hidden_deletes_ || has_moved(before) || has_moved(after);
}

}  // namespace quorate
