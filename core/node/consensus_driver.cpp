#include "core/node/consensus_driver.hpp"

#include <algorithm>
#include <exception>
#include <utility>

namespace quorate {
namespace {

// With this many events queued, messages from other nodes are dropped.
constexpr std::size_t kMaxWaiting = 100'000;
// Size of the entries that are read from the log at once.
constexpr std::size_t kDeliveryBytes = 1024UL * 1024;

}  // namespace

ConsensusDriver::ConsensusDriver(Options options, StoredLog stored)
    : options_(std::move(options)),
      raft_(options_.raft, std::move(stored), options_.log, options_.applied),
      commit_(options_.applied),
      delivered_(options_.delivered.value_or(options_.applied)),
      room_(options_.log) {
  // A lane may open before the first run, and must know that entries are still to come.
  view_.last_index = raft_.log().last_index();
  view_.log_bytes = options_.log.bytes();
}

void ConsensusDriver::start() {
  options_.executor.post([this] { run(); });
}

void ConsensusDriver::stop() {
  stopped_ = true;
  fail_reads();
}

void ConsensusDriver::propose(Proposal proposal, ProposalCallback done) {
  {
    const std::lock_guard lock(mutex_);
    proposal.id = next_id_++;
    proposals_.emplace(proposal.id, std::move(done));
  }
  enqueue(std::move(proposal));
}

void ConsensusDriver::read(Index index, std::move_only_function<void(Entry)> done) {
  options_.executor.post([this, index, done = std::move(done)]() mutable {
    if (stopped_) return;
    if (index <= raft_.log().base().index) {
      return fail_log({.code = ErrorCode::io_error,
                       .message = "entry " + std::to_string(index) + " is needed, and is gone"});
    }
    try {
      done(raft_.log().read(index, index, 1).front());
    } catch (const std::exception& failure) {
      fail_log({.code = ErrorCode::io_error, .message = failure.what()});
    }
  });
}

void ConsensusDriver::read_some(Index first, Index last, EntriesCallback done) {
  options_.executor.post([this, first, last, done = std::move(done)]() mutable {
    if (stopped_) return;
    const RaftLog& log = raft_.log();
    if (first <= log.base().index || first > log.last_index()) {
      return done(
          fail(ErrorCode::not_found, "The log has no entry " + std::to_string(first) + "."));
    }
    try {
      done(log.read(first, std::min(last, log.last_index()), kDeliveryBytes));
    } catch (const std::exception& failure) {
      fail_log({.code = ErrorCode::io_error, .message = failure.what()});
    }
  });
}

void ConsensusDriver::receive(NodeId from, Instance instance, RaftBody body) {
  {
    const std::lock_guard lock(mutex_);
    // The disk hangs. The sender will retry.
    if (events_.size() >= kMaxWaiting) return;
  }
  enqueue(Received{{.from = std::move(from),
                    .to = options_.raft.id,
                    .body = std::move(body),
                    .instance = instance}});
}

void ConsensusDriver::peer_lost(NodeId node) {
  enqueue(PeerLost{std::move(node)});
}

void ConsensusDriver::transfer(NodeId to) {
  enqueue(Transfer{std::move(to)});
}

void ConsensusDriver::campaign() {
  enqueue(Campaign{});
}

void ConsensusDriver::resign(Term term) {
  enqueue(Resign{term});
}

void ConsensusDriver::compact(Index index) {
  options_.executor.post([this, index] {
    if (stopped_ || index <= raft_.log().base().index ||
        index > (options_.delivers ? delivered_ : commit_))
      return;
    const Position base{.index = index, .term = raft_.log().term_at(index)};
    const auto result = options_.log.compact(base, raft_.log().membership_at(index));
    if (!result) return fail_log(result.error());
    // Takes the step at once, so that the next call sees the new base.
    const Event compacted = Compacted{base};
    step({&compacted, 1});
  });
}

ConsensusDriver::View ConsensusDriver::view() const {
  const std::lock_guard lock(view_mutex_);
  return view_;
}

Leadership ConsensusDriver::leadership() const {
  const std::lock_guard lock(view_mutex_);
  return view_.leadership;
}

// A new term starts with a lease of 0, so a lease is never combined with the start of an earlier
// term.
std::optional<Index> ConsensusDriver::leased_index() const {
  const bool is_leased = (!stopped_ && options_.executor.now_us() < lease_until_) ||
                         options_.raft.broken == Rule::leader_reads_need_lease;
  return is_leased ? std::optional<Index>(term_start_) : std::nullopt;
}

void ConsensusDriver::enqueue(Event event) {
  {
    const std::lock_guard lock(mutex_);
    events_.push_back(std::move(event));
    if (std::exchange(run_posted_, true)) return;
  }
  options_.executor.post([this] {
    {
      const std::lock_guard lock(mutex_);
      run_posted_ = false;
    }
    run();
  });
}

void ConsensusDriver::run() {
  if (stopped_) return;
  std::vector<Event> events{Tick{.now = options_.executor.now_us(),
                                 .random = options_.executor.random(),
                                 .is_stalled = options_.listener.check_stalled()}};
  {
    const std::lock_guard lock(mutex_);
    events.insert(events.end(), std::make_move_iterator(events_.begin()),
                  std::make_move_iterator(events_.end()));
    events_.clear();
  }
  if (auto kept = keep_within_disk(events); !kept) return fail_log(kept.error());
  step(events);
  if (!stopped_) arm_timer();
}

void ConsensusDriver::step(std::span<const Event> events) {
  try {
    carry_out(raft_.step(events));
    if (!stopped_) deliver();
  } catch (const std::exception& failure) {
    // The log could not be read back.
    fail_log({.code = ErrorCode::io_error, .message = failure.what()});
  }
}

Result<void> ConsensusDriver::keep_within_disk(std::vector<Event>& events) {
  room_.begin_write(raft_.log().last_index(), options_.listener.unapplied_bytes());
  for (Event& event : events) {
    auto* const received = std::get_if<Received>(&event);
    auto* const request =
        received == nullptr ? nullptr : std::get_if<AppendRequest>(&received->message.body);
    if (request == nullptr) continue;
    if (auto fitted = room_.fit(*request); !fitted) return fitted;
  }
  return {};
}

void ConsensusDriver::fail_log(Error error) {
  if (stopped_.exchange(true)) return;
  fail_reads();
  options_.listener.on_log_failure(std::move(error));
}

void ConsensusDriver::carry_out(Effects effects) {
  send(effects.send_now);
  if (options_.raft.broken == Rule::persist_before_reply) send(effects.send);
  if (effects.committed != 0) commit_ = effects.committed;
  const bool writes = !effects.log.empty();
  if (writes) {
    // Committed entries are applied while the disk is busy.
    deliver();
    const auto result = options_.log.write(effects.log);
    if (!result) return fail_log(result.error());
  }
  if ((writes || !effects.send.empty()) && options_.raft.broken != Rule::speak_only_as_owner) {
    if (const auto owner = options_.log.check_owner(); !owner) return fail_log(owner.error());
  }
  // The disk may have been hanging for a long time.
  if (stopped_) return;
  send(effects.send);
  publish();
  answer(effects);
  if (!writes) return;
  const Event persisted = Persisted{.hard_term = raft_.term(), .last = raft_.log().last()};
  carry_out(raft_.step({&persisted, 1}));
}

void ConsensusDriver::send(std::vector<RaftMessage>& messages) {
  for (RaftMessage& message : messages) {
    options_.transport.send({.from = std::move(message.from),
                             .to = std::move(message.to),
                             .body = std::move(message.body),
                             .instance = options_.raft.instance});
  }
  messages.clear();
}

void ConsensusDriver::answer(Effects& effects) {
  const auto take = [this](auto& callbacks, std::uint64_t id) {
    const std::lock_guard lock(mutex_);
    auto node = callbacks.extract(id);
    using Callbacks = std::remove_reference_t<decltype(node.mapped())>;
    return node.empty() ? Callbacks() : std::move(node.mapped());
  };
  for (const ProposalAnswer& proposal : effects.proposals) {
    if (auto done = take(proposals_, proposal.id)) done(proposal);
  }
  for (const ReadAnswer& read : effects.reads) {
    std::vector<WaitingRead> reads = take(reads_, read.id);
    gather_reads(reads.size());
    for (WaitingRead& each : reads) each.done(read);
  }
  if (effects.snapshot_wanted) {
    options_.listener.on_snapshot_wanted(raft_.leader(), std::move(*effects.snapshot_wanted));
  }
  if (auto& other = effects.other_instance)
    options_.listener.on_other_instance(std::move(other->first), other->second);
  if (effects.is_contradicted) options_.listener.on_log_conflict();
}

void ConsensusDriver::deliver() {
  if (!options_.delivers) return;
  // Once the databases have made room, the next heartbeat continues.
  while (delivered_ < commit_ && options_.listener.waiting_bytes() < options_.delivery_bytes) {
    Committed committed{.entries = raft_.log().read(delivered_ + 1, commit_, kDeliveryBytes),
                        .matches = {}};
    delivered_ = committed.entries.back().index;
    for (const auto& [id, peer] : raft_.peers()) committed.matches[id] = peer.match;
    options_.listener.on_committed(std::move(committed));
  }
}

void ConsensusDriver::publish() {
  Leadership now{.role = raft_.role(), .term = raft_.term(), .leader = raft_.leader()};
  if (now.role == Role::leader) now.term_start = raft_.term_start();
  // Only this thread writes view_.
  std::shared_ptr<const Membership> membership = view_.membership;
  if (membership == nullptr || *membership != raft_.log().membership()) {
    membership = std::make_shared<const Membership>(raft_.log().membership());
  }
  {
    const std::lock_guard lock(view_mutex_);
    view_ = {.leadership = now,
             .commit = raft_.commit_index(),
             .leader_commit = raft_.leader_commit(),
             .last_leader_contact = raft_.last_leader_contact(),
             .last_index = raft_.log().last_index(),
             .base = raft_.log().base().index,
             .membership = membership,
             .membership_index = raft_.log().membership_index(),
             .log_bytes = options_.log.bytes(),
             .refuses_entries = room_.refuses_entries(),
             .peers = raft_.peers()};
  }
  term_start_ = raft_.term_start();
  lease_until_ = raft_.lease_until();
  known_commit_ = std::max(raft_.commit_index(), raft_.leader_commit());
  ++views_published_;
  if (now == reported_) return;
  reported_ = now;
  options_.listener.on_leadership(std::move(now));
}

// At most one timer is active. If it fires early because the deadline has moved, it is armed again.
void ConsensusDriver::arm_timer() {
  const TimeUs deadline = raft_.next_deadline();
  if (timer_armed_for_ != 0 && timer_armed_for_ <= deadline) return;
  timer_armed_for_ = deadline;
  options_.executor.post_at(deadline, [this, deadline] {
    if (timer_armed_for_ != deadline || stopped_) return;
    timer_armed_for_ = 0;
    if (options_.executor.now_us() >= raft_.next_deadline()) return run();
    arm_timer();
  });
}

}  // namespace quorate
