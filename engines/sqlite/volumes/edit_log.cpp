#include "engines/sqlite/volumes/edit_log.hpp"

#include <utility>

#include "base/util/digest.hpp"
#include "engines/sqlite/volumes/stored_blocks.hpp"
#include "protocol/volumes/edit_script.hpp"
#include "protocol/volumes/volume_bytes.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// These bound a replay and a fold. SQLite's usual WAL of 1,000 pages fits, with its checkpoint.
// They are part of the format: a stored log that exceeds them counts as damaged.
constexpr std::size_t kMaxEditLogBytes = 6UL * 1024 * 1024;
constexpr std::size_t kMaxEditedBlocks = 1'536;
constexpr std::size_t kMaxEditInputs = 4'096;

bool is_due_for_fold(const ReplayedEdits& replay) {
  return replay.log_bytes > kMaxEditLogBytes || replay.blocks.size() > kMaxEditedBlocks ||
         replay.inputs.size() > kMaxEditInputs;
}

}  // namespace

EditLog::EditLog(VolumeTables& tables, ReplayCache& cache)
    : tables_(tables),
      cache_(cache),
      replay_(cache.take()),
      has_table_(tables.select("SELECT 1 FROM main.sqlite_master WHERE name = 'edits'")) {
  if (has_table_ && replay_new_rows()) return;
  replay_ = {};
  if (has_table_) replay_new_rows();
}

// Returns false if the log lacks the row with which the replay ends. If it has that row, the
// replay is valid whatever was rolled back, because each edit has the checksum of its result.
bool EditLog::replay_new_rows() {
  SelectedRows row = tables_.select(
      "SELECT version, chain FROM edits WHERE version >= ? ORDER BY version", replay_.version);
  if (replay_.version != 0) {
    if (!row || row.number(0) != replay_.version || row.number(1) != replay_.chain) return false;
    row.next();
  }
  for (; row; row.next()) {
    const SelectedRows changes =
        tables_.select("SELECT changes FROM edits WHERE version = ?", row.number(0));
    for (Decoder in(changes.bytes(0)); !in.at_end();) {
      const auto version = in.get<std::uint64_t>();
      const Change change = get_change(in);
      const auto* const edit = std::get_if<EditRow>(&change);
      if (in.failed() || edit == nullptr || version <= replay_.version || !apply(*edit, version) ||
          is_due_for_fold(replay_))
        throw_invalid_rows();
      replay_.version = version;
    }
    if (replay_.version != row.number(0)) throw_invalid_rows();
    replay_.chain = row.number(1);
  }
  return true;
}

bool EditLog::apply(const EditRow& edit, std::uint64_t version) {
  BlockRow input;
  const auto lookup = [&](BlockPlace place) -> std::string_view {
    if (const auto found = replay_.blocks.find(place); found != replay_.blocks.end())
      return found->second.bytes;
    replay_.inputs.insert(place);
    if (input.place != place) input = {.place = place, .bytes = stored_block(tables_, place)};
    return input.bytes;
  };
  const auto [found, is_new] = replay_.blocks.try_emplace(edit.place);
  EditedBlock& block = found->second;
  if (is_new) {
    replay_.inputs.insert(edit.place);
    block.bytes.reserve(kBlockBytes);
    block.bytes += stored_block(tables_, edit.place);
  }
  block.version = version;
  block.checksum = edit.checksum;
  replay_.log_bytes += change_bytes(EditRow{}) + edit.script.size();
  return apply_edit(edit, block.bytes, lookup);
}

void EditLog::add(const EditRow& edit, std::uint64_t version) {
  if (!apply(edit, version)) {
    throw ThrownError(
        {.code = ErrorCode::malformed_request,
         .message = "An edit does not fit the bytes that the volume has. Nothing was written."});
  }
  if (!std::exchange(has_table_, true)) add_edits_table(tables_.database());
  added_.put(version);
  put_change(added_, edit);
  added_version_ = version;
  if (is_due_for_fold(replay_)) fold();
}

void EditLog::vacate(const CutRow& range) {
  const BlockPlace first{range.inode, range.first};
  const BlockPlace end{range.inode, range.end};
  if (replay_.inputs.lower_bound(first) == replay_.inputs.lower_bound(end)) return;
  replay_.blocks.erase(replay_.blocks.lower_bound(first), replay_.blocks.lower_bound(end));
  if (obeys(VolumeRule::fold_before_overwrite)) fold();
}

// The blocks keep their versions, so no reader notices.
void EditLog::fold() {
  for (const auto& [place, block] : replay_.blocks)
    store_block(tables_, {.place = place, .checksum = block.checksum}, block.bytes, block.version);
  tables_.run("DELETE FROM edits");
  replay_ = {};
  added_ = {};
  added_version_ = 0;
}

void EditLog::finish() {
  if (added_version_ != 0) {
    const std::string changes = added_.take();
    replay_.version = added_version_;
    // Each row has its versions, so a sum is enough.
    replay_.chain += digest_of(changes).low;
    tables_.run("INSERT INTO edits VALUES (?, ?, ?)", replay_.version, replay_.chain, changes);
  }
  cache_.keep(std::move(replay_));
}

}  // namespace quorate::volume
