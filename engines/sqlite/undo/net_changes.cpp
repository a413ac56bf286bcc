#include "engines/sqlite/undo/net_changes.hpp"

#include <bit>

namespace quorate {
namespace {

// `key` is the row's last one, and NULL once another row has moved there. A row that did not exist
// is an empty BLOB. `is_replaced` is 2 for a row that was exchanged.
constexpr const char* kScratchSchema = R"(
CREATE TABLE changes (id INTEGER PRIMARY KEY, tbl, key, before, after, is_replaced DEFAULT 0,
                      UNIQUE (tbl, key));
CREATE TABLE conflicts (id INTEGER PRIMARY KEY, reason, detail);
CREATE TABLE aside (id INTEGER PRIMARY KEY, kept))";

const std::string kChangeColumns = "SELECT c.id, c.tbl, c.before, c.after, c.is_replaced, ";
const std::string kIsToBeUndone =
    "(c.before <> c.after OR c.is_replaced = 2) AND "
    "NOT EXISTS (SELECT 1 FROM conflicts WHERE id = c.id)";

SQLite::Database open_guarded_scratch(RequestGuard& guard) {
  constexpr int kInstructionsBetweenLooks = 1'000;
  SQLite::Database scratch = open_scratch(kScratchSchema);
  interrupt_when_over(scratch, guard, kInstructionsBetweenLooks);
  return scratch;
}

std::string pass_sql(NetChanges::Rows rows) {
  using enum NetChanges::Rows;
  if (rows == set_aside) {
    return kChangeColumns + "a.kept FROM aside a CROSS JOIN changes c USING (id) WHERE " +
           kIsToBeUndone + " ORDER BY a.id";
  }
  std::string sql = kChangeColumns + "NULL FROM changes c WHERE ";
  if (rows == replaced) return sql + "c.is_replaced AND length(c.before) AND length(c.after)";
  if (rows == inserted) sql += "length(c.before) = 0 AND ";
  if (rows == updated) sql += "length(c.before) > 0 AND ";
  if (rows == updated || rows == not_deleted) sql += "length(c.after) > 0 AND ";
  if (rows == deleted) sql += "length(c.after) = 0 AND ";
  return sql + kIsToBeUndone + " ORDER BY c.id";
}

}  // namespace

// Integers are written so that they sort, because most statements change rows in their order.
std::string key_bytes(const HistoryTable& table, const RowImage& row) {
  std::string key;
  for (const std::size_t place : key_of(table, row)) {
    const auto* const integer = std::get_if<std::int64_t>(&row[place]);
    if (integer == nullptr) {
      put_view(key, row[place]);
      continue;
    }
    const std::int64_t swapped = std::byteswap(*integer);
    key += static_cast<char>(value_bytes::Tag::integer);
    key.append(reinterpret_cast<const char*>(&swapped), sizeof(swapped));
  }
  return key;
}

SQLite::Database open_scratch(const char* schema) {
  SQLite::Database scratch("", SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX);
  scratch.exec(
      "PRAGMA journal_mode = OFF; PRAGMA secure_delete = OFF; PRAGMA cache_size = -16384; BEGIN");
  scratch.exec(schema);
  return scratch;
}

void interrupt_when_over(SQLite::Database& database, RequestGuard& guard, int instructions) {
  const auto is_over = [](void* context) {
    return static_cast<RequestGuard*>(context)->is_over_throttled() ? 1 : 0;
  };
  sqlite3_progress_handler(database.getHandle(), instructions, is_over, &guard);
}

NetChanges::NetChanges(RequestGuard& guard)
    : scratch_(open_guarded_scratch(guard)),
      add_(scratch_.getHandle(),
           "INSERT OR FAIL INTO changes (tbl, key, before, after) VALUES (?, ?, ?, ?) "
           "ON CONFLICT (tbl, key) DO UPDATE SET after = excluded.after, "
           "is_replaced = is_replaced OR length(after) = 0"),
      free_key_(scratch_.getHandle(), "UPDATE changes SET key = NULL WHERE tbl = ? AND key = ?"),
      move_key_(scratch_.getHandle(), "UPDATE changes SET key = ?3 WHERE tbl = ?1 AND key = ?2"),
      one_row_(scratch_.getHandle(),
               kChangeColumns + "NULL FROM changes c WHERE c.id = ? AND " + kIsToBeUndone),
      is_undone_(scratch_.getHandle(), "SELECT 1 FROM changes c WHERE id = ? AND " + kIsToBeUndone),
      undone_at_(scratch_.getHandle(),
                 "SELECT id FROM changes c WHERE tbl = ? AND key = ? AND length(after) > 0 AND " +
                     kIsToBeUndone),
      note_exchanged_(scratch_.getHandle(), "UPDATE changes SET is_replaced = 2 WHERE id = ?"),
      add_conflict_(scratch_.getHandle(), "INSERT OR IGNORE INTO conflicts VALUES (?, ?, ?)"),
      set_aside_(scratch_.getHandle(), "INSERT INTO aside VALUES (?, ?)"),
      take_back_(scratch_.getHandle(), "DELETE FROM aside WHERE id = ?") {}

std::optional<std::size_t> NetChanges::number_of(const std::shared_ptr<const HistoryTable>& table) {
  if (table == last_table_) return last_number_;
  const auto [found, is_new] = numbers_.emplace(table->name, tables_.size());
  if (is_new) tables_.push_back(table);
  if (*tables_[found->second] != *table) return std::nullopt;
  last_table_ = table;
  return last_number_ = found->second;
}

bool NetChanges::add(HistoryBlockReader& reader) {
  if (reader.before_bytes() == reader.after_bytes()) return true;
  const std::optional<std::size_t> number = number_of(reader.table());
  if (!number) return false;
  const HistoryTable& table = *reader.table();
  const std::string key =
      key_bytes(table, reader.before().empty() ? reader.after() : reader.before());
  const auto run = [&number](RawStatement& statement, std::initializer_list<std::string_view> all) {
    int position = 1;
    statement.bind(position, static_cast<std::int64_t>(*number));
    for (const std::string_view bytes : all) statement.bind(++position, BlobView{bytes});
    statement.run();
  };
  run(add_, {key, reader.before_bytes(), reader.after_bytes()});
  if (reader.operation() != RowOperation::update) return true;
  if (const std::string new_key = key_bytes(table, reader.after()); new_key != key) {
    run(free_key_, {new_key});
    run(move_key_, {key, new_key});
  }
  return true;
}

void NetChanges::read(const RawStatement& row, NetChange& change) const {
  change.id = sqlite3_column_int64(row.handle(), 0);
  change.table = static_cast<std::size_t>(sqlite3_column_int64(row.handle(), 1));
  change.before_bytes = row.bytes(2);
  change.after_bytes = row.bytes(3);
  change.is_replaced = sqlite3_column_int(row.handle(), 4) != 0 && !change.before_bytes.empty() &&
                       !change.after_bytes.empty();
  change.is_exchanged = sqlite3_column_int(row.handle(), 4) == 2;
  change.kept = row.bytes(5);
  const std::size_t columns = tables_[change.table]->columns.size();
  decode_image(change.before_bytes, change.before_bytes.empty() ? 0 : columns, change.before);
  decode_image(change.after_bytes, change.after_bytes.empty() ? 0 : columns, change.after);
}

void NetChanges::for_each(Rows rows, bool is_backwards, const Visitor& visit) {
  RawStatement pass(scratch_.getHandle(), pass_sql(rows) + (is_backwards ? " DESC" : ""));
  for (NetChange change; pass.step();) {
    read(pass, change);
    visit(change);
  }
}

void NetChanges::for_row(std::int64_t id, const Visitor& visit) {
  one_row_.bind(1, id);
  if (NetChange change; one_row_.step()) {
    read(one_row_, change);
    visit(change);
  }
  one_row_.reset();
}

bool NetChanges::is_undone(std::int64_t id) {
  is_undone_.bind(1, id);
  const bool is_found = is_undone_.step();
  is_undone_.reset();
  return is_found;
}

std::optional<std::int64_t> NetChanges::undone_at(std::size_t table, std::string_view key) {
  undone_at_.bind(1, static_cast<std::int64_t>(table));
  undone_at_.bind(2, BlobView{key});
  std::optional<std::int64_t> id;
  if (undone_at_.step()) id = sqlite3_column_int64(undone_at_.handle(), 0);
  undone_at_.reset();
  return id;
}

void NetChanges::note_exchanged(std::int64_t id) {
  note_exchanged_.bind(1, id);
  note_exchanged_.run();
}

void NetChanges::add_conflict(std::int64_t id, const RowConflict& conflict) {
  // Only the first ones are ever shown.
  constexpr std::uint64_t kWithText = 1'000;
  const bool has_text = conflicts_ < kWithText;
  add_conflict_.bind(1, id);
  add_conflict_.bind(2, has_text ? ValueView(std::string_view(conflict.reason)) : Null{});
  add_conflict_.bind(3, has_text ? ValueView(std::string_view(conflict.detail)) : Null{});
  add_conflict_.run();
  conflicts_ += static_cast<std::uint64_t>(scratch_.getChanges());
}

void NetChanges::for_first_conflicts(
    std::size_t most, const std::function<void(const NetChange&, RowConflict)>& visit) {
  RawStatement pass(scratch_.getHandle(),
                    kChangeColumns +
                        "NULL, f.reason, f.detail FROM conflicts f CROSS JOIN changes c USING (id) "
                        "WHERE f.reason IS NOT NULL ORDER BY f.id LIMIT " +
                        std::to_string(most));
  for (NetChange change; pass.step();) {
    read(pass, change);
    visit(change, {.reason = std::string(pass.bytes(6)), .detail = std::string(pass.bytes(7))});
  }
}

void NetChanges::set_aside(std::int64_t id, std::string_view kept) {
  set_aside_.bind(1, id);
  set_aside_.bind(2, BlobView{kept});
  set_aside_.run();
}

void NetChanges::take_back(std::int64_t id) {
  take_back_.bind(1, id);
  take_back_.run();
}

void NetChanges::clear_set_aside() {
  scratch_.exec("DELETE FROM aside");
}

}  // namespace quorate
