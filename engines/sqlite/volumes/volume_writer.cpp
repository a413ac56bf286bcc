#include "engines/sqlite/volumes/volume_writer.hpp"

#include <sys/stat.h>

#include "base/util/digest.hpp"
#include "base/util/unix_time.hpp"
#include "engines/sqlite/volumes/volume_changes.hpp"
#include "engines/sqlite/volumes/volume_garbage.hpp"
#include "engines/sqlite/volumes/volume_space.hpp"
#include "protocol/volumes/volume_bytes.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// A commit collects more rows than it can add, but a small one stays small.
constexpr std::size_t kCollectedInCommit = 8;
constexpr std::size_t kCollectedPerChange = 2;
constexpr std::size_t kCollectedInStep = kMaxCommitBytes / kBlockBytes;

std::size_t rows_to_collect(const CommitStep& step) {
  return kCollectedInCommit + kCollectedPerChange * step.changes.size();
}

// Never 0.
std::uint64_t hash_of_commit(const CommitStep& step, const std::vector<std::uint64_t>& checksums) {
  Encoder out;
  put_all(out, step.epoch, step.mount, step.version, step.ends_import);
  for (const Change& change : step.changes) {
    if (const auto* const block = std::get_if<BlockRow>(&change)) {
      put_change(out, BlockRow{.place = block->place, .bytes = {}});
    } else {
      put_change(out, change);
    }
  }
  for (const std::uint64_t checksum : checksums) out.put(checksum);
  return digest_of(out.take()).low | 1U;
}

bool is_owned_by(const VolumeState& state, MountId mount) {
  return mount != 0 && state.owner.mount == mount;
}

}  // namespace

StepOutcome VolumeWriter::run(const VolumeStep& step) {
  if (!notes_) notes_ = read_volume_notes(copy_.history().store(), copy_.row().cluster_id);
  const auto* const creation = std::get_if<CreateStep>(&step.action);
  if (creation != nullptr && has_no_schema(database_)) return {.state = create(*creation)};
  if (!tables_) tables_.emplace(database_);
  VolumeHead head = read_volume_head(*tables_, *notes_);
  const Verdict verdict = perform(step, head);
  if (verdict == Verdict::done) write_volume_head(*tables_, head);
  const bool has_surplus = verdict == Verdict::done && give_back_space(step);
  return {.verdict = verdict,
          .has_garbage = has_surplus || has_garbage(*tables_, head.state),
          .state = head.state};
}

bool VolumeWriter::give_back_space(const VolumeStep& step) {
  const std::uint64_t surplus = surplus_pages(*tables_);
  const bool is_commit = std::holds_alternative<CommitStep>(step.action);
  const bool collects = is_commit || std::holds_alternative<CollectStep>(step.action);
  const std::uint64_t pages = collects ? pages_to_give_back(surplus, is_commit) : 0;
  if (pages != 0) run_pragma_("PRAGMA incremental_vacuum(" + std::to_string(pages) + ")");
  return surplus > pages;
}

VolumeState VolumeWriter::create(const CreateStep& step) {
  constexpr std::uint32_t kRootMode = S_IFDIR | 0755;
  if (history_.settings().is_on())
    throw ThrownError(not_a_volume("The database is not a volume, and has a history of rows."));
  run_pragma_("PRAGMA auto_vacuum = incremental");
  create_volume_schema(database_);
  // These are not kept, because the schema may yet be rolled back.
  VolumeTables tables(database_);
  VolumeHead head{.state = {.epoch = notes_->epoch, .is_importing = step.is_importing}};
  const std::int64_t now_ns = unix_ms() * 1'000'000;
  const InodeRow root{.id = kRootInode,
                      .mode = kRootMode,
                      .accessed_ns = now_ns,
                      .modified_ns = now_ns,
                      .changed_ns = now_ns};
  store_changes(tables, replays_, head.state, {root}, {});
  write_volume_head(tables, head);
  return head.state;
}

VolumeWriter::Verdict VolumeWriter::perform(const VolumeStep& step, VolumeHead& head) {
  if (const auto* changes = std::get_if<CommitStep>(&step.action)) return commit(*changes, head);
  if (const auto* takeover = std::get_if<TakeStep>(&step.action)) return take(*takeover, head);
  if (const auto* release = std::get_if<ReleaseStep>(&step.action)) {
    if (is_owned_by(head.state, release->mount)) set_owner({}, head);
  } else if (const auto* move = std::get_if<MoveStep>(&step.action)) {
    if (!is_owned_by(head.state, move->mount)) return Verdict::other_owner;
    head.state.is_move_requested = true;
  } else if (std::holds_alternative<CollectStep>(step.action)) {
    collect_garbage(*tables_, head.state, kCollectedInStep);
  }
  return Verdict::done;
}

VolumeWriter::Verdict VolumeWriter::take(const TakeStep& step, VolumeHead& head) {
  if (is_owned_by(head.state, step.owner.mount)) return Verdict::done;
  if (step.epoch != head.state.epoch) return Verdict::other_epoch;
  if (step.version != head.state.version && obeys(VolumeRule::take_at_version))
    return Verdict::other_version;
  set_owner(step.owner, head);
  ++head.state.version;
  return Verdict::done;
}

VolumeWriter::Verdict VolumeWriter::commit(const CommitStep& step, VolumeHead& head) {
  VolumeState& state = head.state;
  if (step.epoch != state.epoch && obeys(VolumeRule::check_epoch)) return Verdict::other_epoch;
  if (!is_owned_by(state, step.mount) && obeys(VolumeRule::check_owner))
    return Verdict::other_owner;
  const std::vector<std::uint64_t> checksums = checksums_of_blocks(step.changes);
  const std::uint64_t hash = hash_of_commit(step, checksums);
  if (step.version != state.version) {
    if (hash == head.last_commit && obeys(VolumeRule::commit_once)) return Verdict::done;
    if (obeys(VolumeRule::check_version)) return Verdict::other_version;
  }
  store_changes(*tables_, replays_, state, step.changes, checksums);
  if (step.changes.empty()) ++state.version;
  if (step.ends_import) state.is_importing = false;
  head.last_commit = hash;
  collect_garbage(*tables_, state, rows_to_collect(step));
  return Verdict::done;
}

void VolumeWriter::set_owner(const PageOwner& owner, VolumeHead& head) {
  const std::string note = encode(owner);
  history_.set_note(kOwnerNote,
                    owner.mount == 0 ? std::nullopt : std::optional<std::string_view>(note));
  head.state.owner = owner;
  head.state.is_move_requested = false;
  head.last_commit = 0;
}

}  // namespace quorate::volume
