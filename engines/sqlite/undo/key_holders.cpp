#include "engines/sqlite/undo/key_holders.hpp"

namespace quorate {
namespace {

constexpr const char* kHoldersSchema = R"(
CREATE TABLE former (track, value, change, PRIMARY KEY (track, value)) WITHOUT ROWID;
CREATE TABLE holders (track, value, key, had_before, had_after, is_touched, is_doubted,
                      is_untraced, PRIMARY KEY (track, value, key)) WITHOUT ROWID)";

SQLite::Database& with_holder_tables(SQLite::Database& scratch) {
  scratch.exec(kHoldersSchema);
  return scratch;
}

RawStatement& at_value(RawStatement& statement, std::int64_t track, std::string_view value) {
  statement.bind(1, track);
  statement.bind(2, BlobView{value});
  return statement;
}

bool flag_at(const RawStatement& row, int column) {
  return sqlite3_column_int(row.handle(), column) != 0;
}

KeyHolder holder_in(const RawStatement& row) {
  return {.key = std::string(row.bytes(0)),
          .had_before = flag_at(row, 1),
          .had_after = flag_at(row, 2),
          .is_touched = flag_at(row, 3),
          .is_doubted = flag_at(row, 4),
          .is_untraced = flag_at(row, 5)};
}

}  // namespace

KeyHolders::KeyHolders(SQLite::Database& scratch)
    : scratch_(with_holder_tables(scratch)),
      add_former_(scratch.getHandle(), "INSERT OR IGNORE INTO former VALUES (?, ?, ?)"),
      former_(scratch.getHandle(), "SELECT change FROM former WHERE track = ? AND value = ?"),
      add_(scratch.getHandle(), "INSERT OR IGNORE INTO holders VALUES (?, ?, ?, ?, ?, ?, ?, ?)"),
      find_(scratch.getHandle(),
            "SELECT key, had_before, had_after, is_touched, is_doubted, is_untraced FROM holders "
            "WHERE track = ? AND value = ? AND key >= ? ORDER BY key") {}

void KeyHolders::add_former(std::int64_t track, std::string_view value, std::int64_t change) {
  at_value(add_former_, track, value).bind(3, change);
  add_former_.run();
}

std::optional<std::int64_t> KeyHolders::former_change(std::int64_t track, std::string_view value) {
  std::optional<std::int64_t> change;
  if (at_value(former_, track, value).step()) change = sqlite3_column_int64(former_.handle(), 0);
  former_.reset();
  return change;
}

void KeyHolders::add(std::int64_t track, std::string_view value, const KeyHolder& holder) {
  at_value(add_, track, value).bind(3, BlobView{holder.key});
  add_.bind(4, std::int64_t{holder.had_before});
  add_.bind(5, std::int64_t{holder.had_after});
  add_.bind(6, std::int64_t{holder.is_touched});
  add_.bind(7, std::int64_t{holder.is_doubted});
  add_.bind(8, std::int64_t{holder.is_untraced});
  add_.run();
}

std::optional<KeyHolder> KeyHolders::find(std::int64_t track, std::string_view value,
                                          const std::function<bool(const KeyHolder&)>& is_wanted,
                                          std::string_view from_key) {
  at_value(find_, track, value).bind(3, BlobView{from_key});
  std::optional<KeyHolder> holder;
  while (!holder && find_.step()) {
    holder = holder_in(find_);
    if (is_wanted && !is_wanted(*holder)) holder.reset();
  }
  find_.reset();
  return holder;
}

void KeyHolders::for_each_handover(std::int64_t track, bool is_backwards,
                                   const std::function<void(const Handover&)>& visit) {
  RawStatement rows(scratch_.getHandle(),
                    "SELECT value, change, key FROM holders CROSS JOIN former USING (track, value) "
                    "WHERE track = ? AND NOT had_before ORDER BY change" +
                        std::string(is_backwards ? " DESC" : ""));
  rows.bind(1, track);
  while (rows.step()) {
    visit({.value = rows.bytes(0),
           .former_change = sqlite3_column_int64(rows.handle(), 1),
           .holder_key = rows.bytes(2)});
  }
}

}  // namespace quorate
