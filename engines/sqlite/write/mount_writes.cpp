#include "engines/sqlite/write/mount_writes.hpp"

#include <utility>

#include "base/util/error_reason.hpp"
#include "core/cluster/database_info.hpp"
#include "core/commands/page_command.hpp"
#include "core/data/write_lock_steps.hpp"
#include "core/volumes/volume_results.hpp"
#include "core/writing/maintenance.hpp"
#include "engines/sqlite/pages/history/mount_notes.hpp"
#include "engines/sqlite/volumes/volume_schema.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate {
namespace {

std::unexpected<Error> owned_by(const PageOwner& owner) {
  return fail(ErrorCode::precondition_failed, ErrorReason::database_owned,
              "An exclusive mount on " + owner.host +
                  " owns the database, so nothing else may write to it. If that mount is gone, "
                  "run `quorate db release`.");
}

std::unexpected<Error> only_for_volume_owner() {
  return fail(ErrorCode::precondition_failed, ErrorReason::database_is_volume,
              "The database is a volume, so only `quorate run` may write to it.");
}

}  // namespace

MountWrites::MountWrites(pages::PageCopy& copy, pages::Draft& draft, BatchHistory& history)
    : draft_(draft), history_(history) {
  if (!copy.layout().policy().serves_applications) return;
  epoch_ = pages::stored_epoch(copy.history().store(), copy.row().cluster_id);
  owner_ = pages::stored_owner(copy.history().store());
  may_be_volume_ = true;
}

bool MountWrites::is_volume() {
  if (!may_be_volume_) return false;
  std::string first_page;
  draft_.read(1, first_page);
  may_be_volume_ = volume::has_volume_mark(first_page);
  return may_be_volume_;
}

Result<void> MountWrites::admit(const Transaction& transaction) {
  if (first_command<volume::VolumeStep>(transaction) != nullptr) {
    may_be_volume_ = draft_.layout().policy().serves_applications;
    if (may_be_volume_ && (owner_.mount == 0 || is_volume())) return {};
    return fail(volume::not_a_volume("The database is not a volume, and is in use."));
  }
  if (!transaction.statements.empty() && is_volume()) {
    const bool keeps_rows = has_commands(transaction)
                                ? first_command<NoteCommand>(transaction) != nullptr
                                : is_maintenance(transaction);
    return keeps_rows ? Result<void>() : only_for_volume_owner();
  }
  // Commands only change notes, because a database with an owner has no history.
  if (owner_.mount == 0 || has_commands(transaction) || transaction.statements.empty()) return {};
  return owned_by(owner_);
}

Result<TransactionResult> MountWrites::run(const Transaction& command,
                                           const PrepareLimits& limits) {
  if (!draft_.layout().policy().serves_applications)
    return fail(ErrorCode::not_supported, "The database main cannot be mounted.");
  if (command.rights)
    return fail(ErrorCode::not_permitted, "Only an admin of the database may write its pages.");
  const PageStep* const step = page_step_in(command);
  if (step == nullptr) return fail(malformed_page_step());
  if (is_continuation(command) != open_.has_value()) return fail(transaction_not_open());
  if (!open_ && is_volume()) return only_for_volume_owner();
  Open& open = open_ ? *open_ : open_.emplace(PageIntake(draft_));
  const PageStepHead& head = step->head;
  PageOutcome outcome{.digest = draft_.digest(), .owner = owner_};
  Result<void> done;
  if (head.action == PageAction::own) {
    done = change_owner(open, head, command);
  } else if (head.action != PageAction::settle) {
    done = check_sender(head);
  }
  if (done && (head.action == PageAction::part || head.action == PageAction::commit))
    done = take_pages(open, *step, limits);
  if (!done) return fail(done);
  if (head.action == PageAction::commit) {
    open.user = command.user;
    open.mount = head.mount;
    outcome.is_committed = true;
    outcome.digest = head.digest_after;
  }
  TransactionResult result;
  result.statements.resize(first_number(command));
  result.statements.push_back(to_result(outcome));
  return result;
}

Result<void> MountWrites::check_no_history() const {
  if (!history_.settings().is_on()) return {};
  return fail(ErrorCode::precondition_failed,
              "The database has a history of rows, which would miss a mount's writes. Switch the "
              "history off, or mount with --read-only.");
}

Result<void> MountWrites::check_sender(const PageStepHead& head) const {
  if (head.epoch != epoch_ && obeys(MountRule::check_epoch)) {
    return fail(ErrorCode::precondition_failed, ErrorReason::database_replaced,
                "The database has been restored since the mount has opened it.");
  }
  if (!obeys(MountRule::check_owner)) return check_no_history();
  if (owner_.mount != 0 && owner_.mount != head.mount) return owned_by(owner_);
  if (owner_.mount == 0 && head.is_owner) {
    return fail(ErrorCode::precondition_failed, ErrorReason::database_owned,
                "The mount does not own the database any more.");
  }
  return check_no_history();
}

Result<void> MountWrites::take_pages(Open& open, const PageStep& step,
                                     const PrepareLimits& limits) {
  if (step.head.digest_before != draft_.digest() && obeys(MountRule::check_base)) {
    return fail(ErrorCode::precondition_failed, ErrorReason::pages_stale,
                "The database has changed since the transaction has read it.");
  }
  open.marks = true;
  if (auto added = open.pages.add(step.pages, limits); !added) return added;
  if (step.head.action == PageAction::part) return {};
  return open.pages.finish(step.head.digest_after);
}

Result<void> MountWrites::change_owner(Open& open, const PageStepHead& head,
                                       const Transaction& command) {
  const PageOwner& wanted = head.new_owner;
  if (owner_.mount != head.mount || owner_.mount == wanted.mount) return {};
  if (auto none = check_no_history(); !none) return none;
  const std::string note = encode(wanted);
  history_.begin_transaction();
  history_.set_note(kOwnerNote,
                    wanted.mount == 0 ? std::nullopt : std::optional<std::string_view>(note));
  history_.keep_transaction(command.id, command.user, {});
  open.marks = true;
  open.new_owner = wanted;
  return {};
}

std::optional<std::uint32_t> MountWrites::seal(pages::BatchSummary& summary) {
  if (!open_) return std::nullopt;
  const bool marks = open_->marks;
  if (!open_->user.empty()) summary.writers.insert(open_->user);
  if (open_->mount != 0)
    summary.writers.insert(
        "mount " + (owner_.mount == 0 ? database_id_text(open_->mount) : "on " + owner_.host));
  if (open_->new_owner) owner_ = std::move(*open_->new_owner);
  open_.reset();
  return marks ? pages::kApplicationsSqlite : draft_.sqlite_version();
}

}  // namespace quorate
