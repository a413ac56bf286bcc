#include "core/writing/batch_decider.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "core/commands/page_command.hpp"
#include "core/runtime/contention.hpp"
#include "core/wire/result_codec.hpp"
#include "core/writing/write_limits.hpp"

namespace quorate {
namespace {

// The commits of other databases wait for each part, until it is sent and flushed.
constexpr std::size_t kContendedPartBytes = 256UL * 1024;

// Returns outcomes that every node must know, as many as fit into `most_bytes` beside `bytes` of
// changes. A single one may exceed that, but only by as much as a client's result may take.
std::vector<KnownTransaction> take_outcomes(WriteBatch& batch, std::size_t bytes,
                                            std::size_t most_bytes) {
  std::vector<KnownTransaction> known;
  for (; batch.told < batch.transactions.size(); ++batch.told) {
    const Transaction& transaction = batch.transactions[batch.told];
    if (!transaction.forwarded && !transaction.key) continue;
    if (bytes >= most_bytes) break;
    const TransactionResult& result = batch.results[batch.told];
    bytes += size_of(result);
    known.push_back({.id = transaction.id,
                     .forwarded = transaction.forwarded,
                     .key = transaction.key,
                     .result = result});
  }
  return known;
}

// Mounts and volumes read what they have written from their own files.
bool has_only_files(const WriteBatch& batch) {
  const auto writes_files = [](const Transaction& each) {
    return is_page_command(each) || first_command<volume::VolumeStep>(each) != nullptr;
  };
  return !batch.transactions.empty() && std::ranges::all_of(batch.transactions, writes_files);
}

}  // namespace

bool BatchDecider::has_room() const {
  const auto& in_flight = batches_.in_flight;
  if (in_flight.empty()) return true;
  return in_flight.size() < kMostInFlight &&
         (in_flight.back().position.index != 0 || !node_.keeps(Rule::propose_after_acceptance));
}

void BatchDecider::decide(WriteBatch batch) {
  batch.closed_us = node_.now_us();
  batch.clock_us = node_.writer().wall_clock_us();
  // The queue measures how long a slow transaction takes, up to its commit.
  if (batch.kind != EntryKind::batch || batch.mode == ConsistencyMode::dual_write ||
      batch.submissions.front().next_run_limit_us != 0)
    scheduler_.drain();
  for (const PendingAnswer& refused : batch.refused)
    batch.note(refused.submission.transaction, refused.submission.place);
  batches_.in_flight.push_back(std::move(batch));
  batches_.in_flight.back().kind == EntryKind::batch ? send_part() : propose();
}

// Sends the next part of the batch's changes to the log. Splitting them keeps log entries small,
// and little of them in memory.
void BatchDecider::send_part() {
  WriteBatch& batch = batches_.in_flight.back();
  // Every node writes the changes several times, which may take much longer than the SQL. In a
  // larger batch, other transactions may be to blame, and in an empty one the engine is.
  const std::int64_t took_us = node_.now_us() - batch.begun_us;
  const bool is_large =
      batch.has_small_parts ? batch.logged_bytes >= part_bytes_ : batch.parts != 0;
  if (is_large && took_us > to_us(node_.limits().busy_write_time) &&
      batch.transactions.size() == 1 &&
      (!batch.transactions.front().statements.empty() ||
       is_continuation(batch.transactions.front())) &&
      scheduler_.has_queued() && !batch.submissions.front().is_patient)
    return abandon(too_long(took_us));

  // Where space is short, many batches would each reserve some, and none get enough.
  const bool is_small = space_.is_ample() && process_contention.exists();
  batch.has_small_parts |= is_small;
  const std::size_t part_bytes =
      is_small ? std::min(part_bytes_, kContendedPartBytes) : part_bytes_;
  const auto changes =
      batch.is_sealed ? ChangesPart{.bytes = {}, .is_last = true} : draft_.changes(part_bytes);
  if (!changes) return fail_changes(changes.error());
  batch.is_sealed = changes->is_last;
  BatchRecord record{.id = batch.id,
                     .mode = batch.mode,
                     .part = batch.parts++,
                     .clock_us = batch.clock_us,
                     .transactions = take_outcomes(batch, changes->bytes.size(), part_bytes),
                     .changes = changes->bytes};
  record.is_last = batch.is_sealed && batch.told == batch.transactions.size();
  batch.is_last_part = record.is_last;
  if (!record.is_last) scheduler_.drain();
  batch.payload = std::make_shared<const std::string>(encode(record));
  std::size_t unapplied_bytes = 0;
  for (const WriteBatch& each : batches_.in_flight) unapplied_bytes += each.logged_bytes;
  auto reserved = space_.reserve(batch.mode, {.bytes = batch.payload->size(),
                                              .written_bytes = changes->written_bytes,
                                              .earlier_bytes = unapplied_bytes,
                                              .is_last = record.is_last});
  if (!reserved)
    return space_.waits_for_others() ? scheduler_.requeue(withdraw()) : refuse_for_space();
  if (*reserved) batch.space.push_back(std::move(*reserved));
  batch.logged_bytes += batch.payload->size();
  if (batch.mode == ConsistencyMode::dual_write && node_.keeps(Rule::prepare_on_every_node))
    return prepare_everywhere(std::move(record));
  propose();
}

void BatchDecider::prepare_everywhere(BatchRecord record) {
  // Only a full disk makes a leader release the earlier parts.
  if (record.part != 0 && !(held_ && held_->continues_with(record))) return refuse_for_space();
  round_.begin(batches_.in_flight.back());
  const auto held = held_.hold(std::move(record));
  if (held) return check_prepares();
  if (held.error().code == ErrorCode::disk_full) return refuse_for_space();
  health_.go_down(failure_to_apply(held.error(), progress_.applied.index + 1));
}

void BatchDecider::handle(const NodeId& from, PrepareReply& reply) {
  round_.note(from, std::move(reply));
  check_prepares();
}

void BatchDecider::check_prepares() {
  if (const auto result = round_.conclude()) *result ? propose() : abandon(result->error());
}

void BatchDecider::propose() {
  WriteBatch& batch = batches_.in_flight.back();
  batch.may_commit = batch.is_last_part;
  batch.position = {};
  batch.proposal = ++proposals_;
  consensus_.propose({.term = batch.term,
                      .kind = batch.kind,
                      .payload = batch.payload,
                      .is_awaited = batch.mode == ConsistencyMode::dual_write,
                      .is_unhurried = has_only_files(batch)},
                     [this, proposal = proposals_](ProposalAnswer answer) {
                       node_.post([this, proposal, answer] { on_proposal(proposal, answer); });
                     });
}

void BatchDecider::on_proposal(std::uint64_t proposal, const ProposalAnswer& answer) {
  const auto batch = std::ranges::find(batches_.in_flight, proposal, &WriteBatch::proposal);
  if (batch == batches_.in_flight.end()) return;
  if (answer.refusal == Refusal::none) {
    batch->position = answer.position;
    if (!node_.keeps(Rule::answer_after_commit)) responder_.answer_all(*batch);
    if (batches_.open) advance_soon();
    // Entries of other databases may have taken its place already.
    pass(progress_.applied);
    return;
  }
  if (answer.refusal == Refusal::change_too_big || answer.refusal == Refusal::not_caught_up) {
    const Error error{.code = ErrorCode::malformed_request,
                      .message = answer.refusal == Refusal::not_caught_up
                                     ? "The node has not caught up with the others yet."
                                     : "The membership can change by one voter at a time only."};
    for (Submission& each : remove_last().take_submissions()) responder_.refuse(each, error);
  } else {
    give_back_from(static_cast<std::size_t>(batch - batches_.in_flight.begin()));
  }
  advance_soon();
}

// Returns the batch whose latest part this entry is, or null. The entry is the next to be applied.
WriteBatch* BatchDecider::batch_of(const Entry& entry) {
  if (!is_deciding() || batches_.in_flight.front().position != entry.position()) return nullptr;
  return &batches_.in_flight.front();
}

bool BatchDecider::has_in_flight(BatchId id) const {
  return std::ranges::find(batches_.in_flight, id, &WriteBatch::id) != batches_.in_flight.end();
}

bool BatchDecider::waits_for_followers(const Entry& entry) {
  WriteBatch* const batch = batch_of(entry);
  if (batch == nullptr || batch->mode != ConsistencyMode::dual_write || !batch->is_last_part ||
      !cluster_.leads || cluster_.leadership.term != batch->term)
    return false;
  const std::int64_t now = node_.now_us();
  if (batch->commit_deadline_us == 0)
    batch->commit_deadline_us = now + to_us(node_.timing().commit_wait);
  if (now >= batch->commit_deadline_us) return false;
  return std::ranges::any_of(cluster_.dual_write_nodes(), [&](const NodeId& member) {
    if (!node_.reaches(member)) return false;
    const auto report = cluster_.reports.find(member);
    return report == cluster_.reports.end() || report->second.applied.index < entry.index;
  });
}

void BatchDecider::answer_before_applying(const Entry& entry) {
  WriteBatch* const batch = batch_of(entry);
  if (batch == nullptr || !batch->is_last_part || batch->kind != EntryKind::batch ||
      batch->mode == ConsistencyMode::dual_write)
    return;
  // Other nodes may ask for the outcomes of forwarded ones, and refusals depend on what is stored.
  if (!batch->refused.empty() || !batch->ids.empty()) return;
  progress_.answered_index = entry.index;
  responder_.acknowledge(*batch);
}

void BatchDecider::settle(const Entry& entry) {
  if (!is_deciding()) return;
  WriteBatch& first = batches_.in_flight.front();
  if (first.position == entry.position()) {
    if (first.is_last_part) return complete_first();
    if (!node_.keeps(Rule::last_part_decides)) responder_.answer_all(first);
    first.position = {};
    return send_part();
  }
  pass(entry.position());
}

void BatchDecider::pass(Position applied) {
  if (!is_deciding()) return;
  const Position awaited = batches_.in_flight.front().position;
  // No entry can follow one of a later term.
  if (awaited.index != 0 && (awaited.index <= applied.index || awaited.term < applied.term))
    give_back_from(0);
}

void BatchDecider::complete_unapplied(const Entry& entry) {
  if (const WriteBatch* batch = batch_of(entry); batch != nullptr && batch->is_last_part)
    complete_first();
}

void BatchDecider::complete_first() {
  WriteBatch done = std::move(batches_.in_flight.front());
  batches_.in_flight.pop_front();
  batches_.led_at_us = std::max(batches_.led_at_us, done.closed_us);
  responder_.acknowledge(done);
}

// If the database is sound, one of the transactions is to blame, and must fail alone.
void BatchDecider::fail_changes(const Error& error) {
  if (error.code == ErrorCode::disk_full) return refuse_for_space();
  if (is_database_failure(error.code)) return health_.go_down(error);
  if (batches_.in_flight.back().size() == 1) return abandon(error);
  std::vector<Submission> again = withdraw();
  for (Submission& submission : again) submission.runs_alone = true;
  scheduler_.requeue(std::move(again));
}

// Unless the transaction was alone already, each is retried alone, because most of them may fit.
void BatchDecider::refuse_for_space() {
  const WriteBatch& batch = batches_.in_flight.back();
  if (batch.size() == 1 && batches_.in_flight.size() == 1)
    return abandon(space_.no_room(batch.mode));
  space_.take_one_at_a_time();
  scheduler_.requeue(withdraw());
}

// Transactions that were refused in the batch fail with it: without it they might have succeeded.
void BatchDecider::abandon(const Error& error) {
  for (Submission& submission : withdraw()) responder_.refuse(submission, error);
}

// Rolls the batch back on all nodes before it can be committed, and returns its transactions.
std::vector<Submission> BatchDecider::withdraw() {
  assert(!batches_.in_flight.back().may_commit && !batches_.open);
  scheduler_.drop_draft();
  WriteBatch batch = remove_last();
  // The next entry tells all nodes to release the parts that are in the log.
  if (batch.proposal != 0) {
    decide({.kind = EntryKind::noop,
            .term = batch.term,
            .begun_us = node_.now_us(),
            .payload = std::make_shared<const std::string>()});
  }
  advance_soon();
  return batch.take_submissions();
}

WriteBatch BatchDecider::remove_last() {
  WriteBatch batch = std::move(batches_.in_flight.back());
  batches_.in_flight.pop_back();
  // By now, what is held may belong to the next leader.
  if (held_ && held_->id == batch.id) held_.release();
  round_.cancel(batch.id);
  return batch;
}

void BatchDecider::expire(std::int64_t now_us) {
  if (is_deciding() && !batches_.in_flight.back().may_commit) {
    // Such a batch cannot be split. It continues while any of its transactions has time left, and
    // the others share its outcome.
    const WriteBatch& batch = batches_.in_flight.back();
    const auto is_late = [now_us](const Submission& each) { return each.deadline_us <= now_us; };
    if (std::ranges::all_of(batch.submissions, is_late) &&
        std::ranges::all_of(batch.refused, is_late, &PendingAnswer::submission)) {
      abandon({.code = ErrorCode::deadline_exceeded,
               .message = "The deadline passed before every node had prepared the transaction."});
    }
  }
  check_prepares();
}

void BatchDecider::on_leadership_lost() {
  const auto lost = std::ranges::find(batches_.in_flight, false, &WriteBatch::may_commit);
  give_back_from(node_.keeps(Rule::not_applied_only_if_certain)
                     ? static_cast<std::size_t>(lost - batches_.in_flight.begin())
                     : 0);
}

// Returns all that commits nothing or is not in flight yet, to be retried on the current leader,
// and the batches in flight from this one on, which must be certain never to be committed.
void BatchDecider::give_back_from(std::size_t first) {
  scheduler_.start_over();
  scheduler_.drop_draft();
  std::vector<Submission> back = responder_.take_unanswered();
  const auto kept = static_cast<std::ptrdiff_t>(back.size());
  const auto prepend = [&](std::vector<Submission> some) {
    back.insert(back.begin() + kept, std::move_iterator(some.begin()),
                std::move_iterator(some.end()));
  };
  prepend(scheduler_.take_all());
  if (batches_.open) prepend(std::exchange(batches_.open, std::nullopt)->take_submissions());
  while (batches_.in_flight.size() > first) prepend(remove_last().take_submissions());
  if (!back.empty()) router_.give_back(std::move(back));
}

void BatchDecider::fail_deciding(const std::string& why) {
  for (WriteBatch& batch : std::exchange(batches_.in_flight, {})) {
    const Error error{
        .code = ErrorCode::leadership_lost,
        .message = "Node " + node_.id() + " " + why + " while the transaction was being decided.",
        .outcome = batch.may_commit ? Outcome::unknown : Outcome::not_applied};
    for (Submission& submission : batch.take_submissions()) responder_.refuse(submission, error);
  }
}

void BatchDecider::advance_soon() const {
  node_.post([this] { loop_.advance(); });
}

}  // namespace quorate
