#include "engines/sqlite/volumes/volume_garbage.hpp"

#include <algorithm>
#include <optional>

#include "protocol/volumes/volume_bytes.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

struct CollectionBudget {
  bool is_spent() const { return rows == 0 || bytes == 0; }

  std::size_t rows = 0;
  // Freed pages are overwritten, so they count towards the size of the transaction.
  std::size_t bytes = 2 * kMaxCommitBytes;
};

struct PendingCut {
  std::uint64_t version = 0;
  // Begins where the collection has stopped.
  CutRow range;
};

struct CoveredBlock {
  std::uint32_t number = 0;
  std::uint64_t version = 0;
  std::uint64_t content = 0;
};

// The latest goes first, so the small cuts of a journal do not pile up behind a large file's.
std::optional<PendingCut> next_cut(VolumeTables& tables) {
  const SelectedRows row =
      tables.select("SELECT version, inode, start, stop FROM cuts ORDER BY version DESC");
  if (!row) return std::nullopt;
  return PendingCut{.version = row.number(0),
                    .range = {.inode = row.number(1),
                              .first = row.number<std::uint32_t>(2),
                              .end = row.number<std::uint32_t>(3)}};
}

std::optional<CoveredBlock> first_block_in(VolumeTables& tables, const CutRow& range) {
  const SelectedRows row = tables.select(
      "SELECT number, version, content FROM blocks WHERE inode = ? AND number >= ? AND number < ? "
      "ORDER BY number",
      range.inode, range.first, range.end);
  if (!row) return std::nullopt;
  return CoveredBlock{
      .number = row.number<std::uint32_t>(0), .version = row.number(1), .content = row.number(2)};
}

void collect_cut(VolumeTables& tables, PendingCut cut, CollectionBudget& budget) {
  while (!budget.is_spent()) {
    --budget.rows;
    const std::optional<CoveredBlock> block = first_block_in(tables, cut.range);
    if (!block) {
      tables.run("DELETE FROM cuts WHERE version = ?", cut.version);
      return;
    }
    cut.range.first = block->number + 1;
    if (block->version > cut.version) continue;
    if (const SelectedRows size =
            tables.select("SELECT length(bytes) FROM contents WHERE id = ?", block->content))
      budget.bytes -= std::min(budget.bytes, size.number<std::size_t>(0));
    tables.run("DELETE FROM contents WHERE id = ?", block->content);
    tables.run("DELETE FROM blocks WHERE inode = ? AND number = ?", cut.range.inode, block->number);
  }
  tables.run("UPDATE cuts SET start = ? WHERE version = ?", cut.range.first, cut.version);
}

// Returns the version of the last of the oldest `rows` expired tombstones, or 0 if there is none.
std::uint64_t last_expired(VolumeTables& tables, const VolumeState& state, std::size_t rows) {
  if (state.version <= kept_versions()) return 0;
  std::uint64_t last = 0;
  for (SelectedRows row = tables.select(
           "SELECT version FROM tombstones WHERE version BETWEEN 1 AND ? ORDER BY version",
           state.version - kept_versions());
       row && rows != 0; row.next(), --rows)
    last = row.number(0);
  return last;
}

}  // namespace

void detach_blocks(VolumeTables& tables, const CutRow& cut, std::uint64_t version) {
  if (!first_block_in(tables, cut)) return;
  // It replaces cuts that it contains, so a file that is truncated again and again has only one.
  tables.run(
      "DELETE FROM cuts WHERE stop <= ?3 AND version IN (SELECT version FROM cuts WHERE inode = ?1 "
      "AND start >= ?2 ORDER BY start LIMIT 4)",
      cut.inode, cut.first, cut.end);
  tables.run("INSERT INTO cuts VALUES (?, ?, ?, ?)", version, cut.inode, cut.first, cut.end);
}

bool is_detached(VolumeTables& tables, const BlockPlace& place, std::uint64_t version) {
  return obeys(VolumeRule::hide_detached_blocks) &&
         tables.select(
             "SELECT 1 FROM cuts INDEXED BY cuts_by_place WHERE inode = ?1 AND start <= ?2 AND "
             "stop > ?2 AND version > ?3 ORDER BY start DESC",
             place.inode, place.number, version);
}

void add_tombstone(VolumeTables& tables, const Change& removal, std::uint64_t version) {
  Encoder out;
  put_change(out, removal);
  tables.run("INSERT INTO tombstones VALUES (?, ?)", version, out.take());
}

void collect_garbage(VolumeTables& tables, VolumeState& state, std::size_t rows) {
  if (const std::uint64_t last = last_expired(tables, state, rows); last != 0) {
    tables.run("DELETE FROM tombstones WHERE version <= ?", last);
    state.horizon = std::max(state.horizon, last);
  }
  for (CollectionBudget budget{.rows = rows}; !budget.is_spent();) {
    const std::optional<PendingCut> cut = next_cut(tables);
    if (!cut) return;
    collect_cut(tables, *cut, budget);
  }
}

bool has_garbage(VolumeTables& tables, const VolumeState& state) {
  return next_cut(tables) || last_expired(tables, state, 1) != 0;
}

}  // namespace quorate::volume
