// Tests that what a connection remembers of a volume's edits never outlasts the rows.
#include "engines/sqlite/volumes/edit_log.hpp"

#include <doctest/doctest.h>

#include <array>
#include <random>

#include "engines/sqlite/volumes/stored_blocks.hpp"
#include "engines/sqlite/volumes/volume_changes.hpp"
#include "protocol/volumes/edit_script.hpp"

namespace quorate::volume {
namespace {

constexpr InodeId kEditedInode = 2;
using ModelBlocks = std::array<std::string, 4>;

// There are few different changes, so histories that have diverged often end alike.
Change change_of_model(ModelBlocks& model, std::mt19937& dice) {
  const BlockPlace place{kEditedInode, static_cast<std::uint32_t>(dice() % model.size())};
  const std::size_t from = dice() % model.size();
  const std::string source = model[from];
  std::string& bytes = model[place.number];
  bytes = source.empty() ? "a block of a file" : source;
  bytes.front() = dice() % 2 == 0 ? 'x' : 'y';
  if (dice() % 10 == 0) return BlockRow{place, bytes};
  EditRow edit{.place = place, .checksum = block_checksum(bytes), .script = {}};
  append_splice(edit.script, 0, bytes, {{kEditedInode, from * kBlockBytes}, source});
  return edit;
}

ModelBlocks replayed_blocks(VolumeTables& tables, ReplayCache& cache) {
  ModelBlocks blocks;
  for (std::uint32_t number = 0; number < blocks.size(); ++number)
    blocks[number] = stored_block(tables, {kEditedInode, number});
  EditLog edits(tables, cache);
  for (const auto& [place, block] : edits.blocks()) blocks.at(place.number) = block.bytes;
  edits.finish();
  return blocks;
}

TEST_CASE("a replay of edits is dropped if another leader has written the same versions") {
  SQLite::Database database(":memory:", SQLite::OPEN_READWRITE);
  create_volume_schema(database);
  VolumeTables tables(database);
  std::array<ReplayCache, 3> leaders;
  std::mt19937 dice(1);
  VolumeState state;
  ModelBlocks model;
  for (int term = 0; term < 1'000; ++term) {
    ReplayCache& cache = leaders[dice() % leaders.size()];
    REQUIRE(replayed_blocks(tables, cache) == model);
    VolumeState later_state = state;
    ModelBlocks later = model;
    database.exec("BEGIN");
    for (int commit = 0; commit < 2; ++commit) {
      const std::vector<Change> changes{change_of_model(later, dice)};
      store_changes(tables, cache, later_state, changes, checksums_of_blocks(changes));
    }
    const bool is_lost = dice() % 2 == 0;
    database.exec(is_lost ? "ROLLBACK" : "COMMIT");
    if (is_lost) continue;
    state = later_state;
    model = later;
  }
}

TEST_CASE("the replays of all connections share one limit, and the oldest is dropped") {
  ReplayedEdits replay;
  for (std::uint32_t number = 0; number < 1'000; ++number)
    replay.blocks.try_emplace({kEditedInode, number});
  std::array<ReplayCache, 9> caches;
  for (ReplayCache& cache : caches) cache.keep(replay);
  CHECK(caches[0].take().blocks.empty());
  CHECK(caches[1].take().blocks.size() == replay.blocks.size());
}

}  // namespace
}  // namespace quorate::volume
