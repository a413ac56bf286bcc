#include "engines/sqlite/undo/row_lineage.hpp"

namespace quorate {
namespace {

// A life is one row. `before` and `after` are its values around the transaction, and `key` is NULL
// while it is deleted. `prints` has every state that a row has had.
constexpr const char* kLineageSchema = R"(
CREATE TABLE lives (id INTEGER PRIMARY KEY, track, before, after, after_print,
                    key, last, last_print, was_deleted, is_touched DEFAULT 0);
CREATE UNIQUE INDEX present_lives ON lives (track, key) WHERE key IS NOT NULL;
CREATE INDEX deleted_lives ON lives (track, after_print) WHERE was_deleted;
CREATE TABLE prints (track, print, life, PRIMARY KEY (track, print)) WITHOUT ROWID)";

// A row that was inserted may have come back in steps, or have been taken for another one that once
// had the same values. If it ends as a deleted row `d` was after the transaction, it is that row.
constexpr const char* kPresentLives = R"(
SELECT p.last, p.key, iif(d.id IS NULL, p.before, d.before) IS p.last,
       d.id IS NOT NULL OR p.after IS p.last, p.is_touched
FROM lives AS p LEFT JOIN lives AS d
  ON (p.was_deleted OR p.after_print IS NULL)
  AND d.track = p.track AND d.after_print = p.last_print AND d.was_deleted
WHERE p.track = ? AND p.key IS NOT NULL AND p.last IS NOT NULL)";

SQLite::Database& with_lineage_tables(SQLite::Database& scratch) {
  scratch.exec(kLineageSchema);
  return scratch;
}

ValueView blob_or_null(std::string_view bytes) {
  return bytes.empty() ? ValueView() : BlobView{bytes};
}

}  // namespace

RowLineage::RowLineage(SQLite::Database& scratch)
    : scratch_(with_lineage_tables(scratch)),
      add_life_(scratch.getHandle(),
                "REPLACE INTO lives (track, before, after, after_print, key, last, last_print, "
                "was_deleted) VALUES (?1, ?2, ?3, ?4, ?5, ?3, ?4, ?6)"),
      by_key_(scratch.getHandle(), "SELECT id FROM lives WHERE track = ? AND key = ?"),
      deleted_by_print_(scratch.getHandle(),
                        "SELECT id FROM prints AS p CROSS JOIN lives ON id = life "
                        "WHERE p.track = ? AND print = ? AND key IS NULL"),
      add_print_(scratch.getHandle(), "REPLACE INTO prints VALUES (?, ?, ?)"),
      change_(scratch.getHandle(),
              "UPDATE OR REPLACE lives SET key = ?2, last = ?3, last_print = ?4, is_touched = 1, "
              "was_deleted = was_deleted OR ?2 IS NULL WHERE id = ?1") {}

std::int64_t RowLineage::add_life(std::int64_t track, std::string_view before,
                                  const RowTrace& after, bool is_present) {
  add_life_.bind(1, track);
  add_life_.bind(2, blob_or_null(before));
  add_life_.bind(3, blob_or_null(after.value));
  add_life_.bind(4, blob_or_null(after.print));
  add_life_.bind(5, blob_or_null(after.key));
  add_life_.bind(6, std::int64_t{is_present ? 0 : 1});
  add_life_.run();
  return scratch_.getLastInsertRowid();
}

std::optional<std::int64_t> RowLineage::find(RawStatement& statement, std::int64_t track,
                                             std::string_view bytes) {
  statement.bind(1, track);
  statement.bind(2, BlobView{bytes});
  std::optional<std::int64_t> life;
  if (statement.step()) life = sqlite3_column_int64(statement.handle(), 0);
  statement.reset();
  return life;
}

void RowLineage::remember(std::int64_t track, const RowTrace& row, std::int64_t life) {
  if (row.key.empty()) return;
  keys_.add(track, row.key);
  add_print_.bind(1, track);
  add_print_.bind(2, BlobView{row.print});
  add_print_.bind(3, life);
  add_print_.run();
}

void RowLineage::begin(std::int64_t track, const RowTrace& before, const RowTrace& after) {
  const std::int64_t life = add_life(track, before.value, after, !after.key.empty());
  remember(track, before, life);
  remember(track, after, life);
}

void RowLineage::follow(std::int64_t track, const RowTrace& before, const RowTrace& after) {
  std::optional<std::int64_t> life = before.key.empty()
                                         ? find(deleted_by_print_, track, after.print)
                                         : find(by_key_, track, before.key);
  if (!life) {
    life = add_life(track, before.value, before, true);
    remember(track, before, *life);
  }
  change_.bind(1, *life);
  change_.bind(2, blob_or_null(after.key));
  change_.bind(3, blob_or_null(after.value));
  change_.bind(4, blob_or_null(after.print));
  change_.run();
  remember(track, after, *life);
}

void RowLineage::for_each_present(
    std::int64_t track, const std::function<void(std::string_view, const KeyHolder&)>& visit) {
  RawStatement rows(scratch_.getHandle(), kPresentLives);
  rows.bind(1, track);
  while (rows.step()) visit(rows.bytes(0), holder_in(rows, 1));
}

}  // namespace quorate
