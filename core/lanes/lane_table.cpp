#include "core/lanes/lane_table.hpp"

#include <utility>

namespace quorate {

LaneTable::LaneTable(const LaneServices& services)
    : services_(services),
      role_(services,
            {.pool = services.pool, .timers = services.timers, .sleep_us = Lane::kIdleSweepUs}) {}

LaneTable::~LaneTable() = default;

void LaneTable::adopt(LaneRole& role, OpenedLane opened) {
  MutexLock lock(mutex_);
  const DatabaseId id = opened.record.info.id;
  LaneSlot& slot = slots_[id] = {.phase = Phase::open,
                                 .role = &role,
                                 .never_closes = true,
                                 .runtime = std::make_shared<LaneRuntime>(services_, role, id),
                                 .given = opened.start.applied.index,
                                 .is_distrusted = opened.replica.repair};
  running_.insert(id);
  if (opened.repairs()) note_lack(id, slot, opened.repair_reason);
  slot.complete(opened, services_);
  lock.unlock();
  LaneOwner& owner = *this;
  slot.lane =
      std::make_unique<Lane>(services_, owner, *slot.runtime, std::move(opened), Position());
}

// --- using lanes ---

Result<LaneSlot*> LaneTable::slot_of(DatabaseId id) {
  if (const auto found = slots_.find(id); found != slots_.end()) return &found->second;
  if (!services_.is_active) return fail(not_running(services_.node.id()));
  const Result<DatabaseRecord> record = services_.catalog.find(id);
  if (!record) return fail(record);
  LaneSlot& slot = slots_[id];
  slot.given = record->last.index;
  return &slot;
}

void LaneTable::visit(DatabaseId id, LaneSlot::Visitor visitor) {
  MutexLock lock(mutex_);
  const Result<LaneSlot*> found = slot_of(id);
  std::optional<Error> refusal =
      found ? visitors_.refusal_of(id, **found, visitor.is_client) : found.error();
  if (!refusal) refusal = visitors_.overload();
  if (refusal) {
    lock.unlock();
    return visitor.visit(fail(std::move(*refusal)));
  }
  LaneSlot& slot = **found;
  places_.touch(slot);
  if (slot.phase == Phase::open) {
    const OpenLane open{.lane = slot.lane.get(), .use = slot.runtime->use()};
    lock.unlock();
    return visitor.visit(open.lane);
  }
  visitors_.add(id, slot, std::move(visitor));
  enqueue(id, slot);
}

void LaneTable::serve_visitors() {
  MutexLock lock(mutex_);
  const std::set<DatabaseId> visited = visitors_.visited();
  lock.unlock();
  for (const DatabaseId id : visited) {
    MutexLock again(mutex_);
    LaneVisitors::Due due = take_due(id);
    again.unlock();
    due.serve();
  }
}

LaneVisitors::Due LaneTable::take_due(DatabaseId id) {
  const auto found = slots_.find(id);
  return found == slots_.end() ? LaneVisitors::Due() : visitors_.take_due(id, found->second);
}

std::optional<OpenLane> LaneTable::find(DatabaseId id, bool is_for_client) {
  const MutexLock lock(mutex_);
  const auto found = slots_.find(id);
  if (found == slots_.end() || found->second.phase != Phase::open) return std::nullopt;
  LaneSlot& slot = found->second;
  if (visitors_.refusal_of(id, slot, is_for_client)) return std::nullopt;
  if (is_for_client) places_.touch(slot);
  return OpenLane{.lane = slot.lane.get(), .use = slot.runtime->use()};
}

std::vector<OpenLane> LaneTable::all_open() const {
  std::vector<OpenLane> all;
  const MutexLock lock(mutex_);
  for (const DatabaseId id : running_) {
    const LaneSlot& slot = slots_.at(id);
    if (slot.phase == Phase::open)
      all.push_back({.lane = slot.lane.get(), .use = slot.runtime->use()});
  }
  return all;
}

void LaneTable::give(Index before, LaneDelivery delivery) {
  const DatabaseId id = delivery.entry.database;
  MutexLock lock(mutex_);
  const auto [found, is_new] = slots_.try_emplace(id);
  LaneSlot& slot = found->second;
  if (is_new) slot.given = before;
  if (lacking_.find(id) != nullptr) {
    slot.given = delivery.entry.index;
    return;
  }
  places_.touch(slot);
  if (slot.phase == Phase::open) {
    slot.given = delivery.entry.index;
    // The thread that this wakes may take the core, and every request needs the mutex.
    const OpenLane open{.lane = slot.lane.get(), .use = slot.runtime->use()};
    lock.unlock();
    return open->give(std::move(delivery));
  }
  slot.backlog.push_back(std::move(delivery));
  enqueue(id, slot);
}

void LaneTable::drop(DatabaseId id) {
  MutexLock lock(mutex_);
  LaneSlot& slot = slots_[id];
  if (std::exchange(slot.is_dropped, true)) return;
  slot.drop_backlog();
  lacking_.remove(id);
  if (slot.phase == Phase::open) slot.lane->drop();
  if (slot.phase == Phase::queued) places_.leave_queue(id);
  if (slot.phase == Phase::closed || slot.phase == Phase::queued) {
    slot.phase = Phase::closing;
    services_.pool.post([this, id] { finish_closing(id); });
  }
  LaneVisitors::Due due = take_due(id);
  lock.unlock();
  due.serve();
}

// A lane that is not open asks the checkpoint itself once it is.
void LaneTable::flush(DatabaseId id, Index through) {
  const MutexLock lock(mutex_);
  const auto found = slots_.find(id);
  if (found == slots_.end() || lacking_.find(id) != nullptr) return;
  LaneSlot& slot = found->second;
  slot.phase == Phase::open ? slot.lane->flush_through(through) : enqueue(id, slot);
}

void LaneTable::fetch(DatabaseId id, LackingDatabases::Lack lack) {
  const MutexLock lock(mutex_);
  if (!slot_of(id)) return;
  const std::int64_t now = services_.node.now_us();
  lack.since_us = now;
  lacking_.add(id, std::move(lack));
  lacking_.rest(id, now);
}

bool LaneTable::lacks(DatabaseId id) const {
  const MutexLock lock(mutex_);
  return lacking_.find(id) != nullptr;
}

bool LaneTable::serves(DatabaseId id) const {
  const MutexLock lock(mutex_);
  const auto found = slots_.find(id);
  return found == slots_.end()
             ? services_.catalog.is_known() && services_.is_active && !is_stopped_
             : found->second.is_dropped || !visitors_.refusal_of(id, found->second, true);
}

std::size_t LaneTable::placed() const {
  const MutexLock lock(mutex_);
  return places_.placed().size();
}

bool LaneTable::knows(DatabaseId id) const {
  const MutexLock lock(mutex_);
  return slots_.contains(id);
}

LaneShortfall LaneTable::shortfall() const {
  const MutexLock lock(mutex_);
  if (lacking_.all().empty()) return {};
  const auto& [id, lack] = *lacking_.all().rbegin();
  return {.lacking = lacking_.all().size(),
          .new_ones = lacking_.new_ones(),
          .example = id,
          .lack = lack};
}

std::optional<DatabaseId> LaneTable::disputed() const {
  const MutexLock lock(mutex_);
  for (const DatabaseId id : running_) {
    if (const auto& lane = slots_.at(id).lane; lane && lane->is_disputed()) return id;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> LaneTable::bytes_of(DatabaseId id) const {
  const MutexLock lock(mutex_);
  const auto found = slots_.find(id);
  if (found == slots_.end()) return std::nullopt;
  return found->second.lane ? found->second.lane->size_bytes() : found->second.bytes;
}

// --- places ---

void LaneTable::enqueue(DatabaseId id, LaneSlot& slot) {
  if (slot.phase != Phase::closed || is_stopped_) return;
  if (slot.never_closes) return open(id, slot);
  slot.phase = Phase::queued;
  places_.enqueue(id);
  admit();
}

void LaneTable::admit() {
  if (is_stopped_) return;
  while (const std::optional<DatabaseId> id = places_.admit_next()) {
    LaneSlot& slot = slots_.at(*id);
    slot.role = &role_;
    open(*id, slot);
    if (slot.runtime) places_.take(*id);
  }
  places_.make_room();
}

bool LaneTable::check_stalled(std::int64_t now_us) {
  bool is_stalled = false;
  const MutexLock lock(mutex_);
  for (const DatabaseId id : places_.placed())
    is_stalled |= slots_.at(id).runtime->watch().check(now_us);
  return is_stalled;
}

void LaneTable::maintain(std::int64_t now_us) {
  missing_.report_certain();
  MutexLock lock(mutex_);
  if (is_stopped_) return;
  places_.close_unused(now_us);
  places_.unblock(now_us);
  while (const auto id = lacking_.take_due(now_us)) enqueue(*id, slots_.at(*id));
  admit();
  lock.unlock();
  serve_visitors();
}

// --- the life of a lane ---

void LaneTable::open(DatabaseId id, LaneSlot& slot) {
  Result<DatabaseRecord> record = services_.catalog.find(id);
  // Otherwise, drop() is about to be called.
  slot.phase = record ? Phase::opening : Phase::closed;
  if (!record) return;
  OpenedLane opened{.record = std::move(*record), .replica = {}};
  opened.replica.part_bytes = services_.part_bytes;
  slot.prepare(opened.replica);
  running_.insert(id);
  slot.runtime = std::make_shared<LaneRuntime>(services_, *slot.role, id);
  slot.opener = std::make_unique<LaneOpener>(
      services_, *slot.runtime, std::move(opened),
      [this, id](Result<OpenedLane> result) { on_opened(id, std::move(result)); });
  slot.runtime->node().post([opener = slot.opener.get()] { opener->run(); });
}

void LaneTable::on_opened(DatabaseId id, Result<OpenedLane> opened) {
  // The next checkpoint vouches for a copy that turns out to be current, but the run that has
  // written it may not have flushed it.
  if (opened && !opened->repairs() && opened->replica.copied_at == 0 && lacks(id)) {
    if (const auto flushed = opened->replica.engine->flush(); !flushed) opened = fail(flushed);
  }
  if (!opened) {
    on_down(id, NodeState::failed, opened.error());
    return finish_closing(id);
  }
  MutexLock lock(mutex_);
  LaneSlot& slot = slots_.at(id);
  const LackingDatabases::Lack* const lack = lacking_.find(id);
  const bool is_news =
      opened->repairs() && (lack == nullptr || lack->is_suspected) && !slot.is_dropped;
  opened->repairs() ? note_lack(id, slot, opened->repair_reason) : lacking_.remove(id);
  slot.complete(*opened, services_);
  LaneRuntime& runtime = *slot.runtime;
  const Position proposed = slot.proposed;
  const bool may_be_deleted = !slot.never_closes && !opened->start.fits_log;
  lock.unlock();
  runtime.role().on_opened(*opened);
  if (is_news) {
    Error why{.code = ErrorCode::quarantined, .message = opened->repair_reason};
    if (may_be_deleted) {
      missing_.add(id, std::move(why));
    } else {
      services_.listener.on_lane_down(opened->record.info, NodeState::quarantined, why);
    }
  }
  LaneOwner& owner = *this;
  attach(id, std::make_unique<Lane>(services_, owner, runtime, std::move(*opened), proposed));
}

void LaneTable::attach(DatabaseId id, std::unique_ptr<Lane> lane) {
  Lane& opened = *lane;
  MutexLock lock(mutex_);
  LaneSlot& slot = slots_.at(id);
  slot.opener.reset();
  slot.lane = std::move(lane);
  if (is_stopped_) return;
  slot.phase = Phase::open;
  slot.used_us = services_.node.now_us();
  // From here on, the node passes each change of these on to the lane.
  opened.set_mode(services_.cluster.mode);
  if (const auto record = services_.catalog.find(id))
    opened.set_limit(max_file_bytes(record->info));
  if (const Index awaited = services_.checkpoints.awaited_of(id)) opened.flush_through(awaited);
  if (slot.is_dropped) opened.drop();
  const Index given = slot.given;
  if (!slot.backlog.empty()) slot.given = slot.backlog.back().entry.index;
  std::vector<LaneDelivery> backlog = std::exchange(slot.backlog, {});
  lock.unlock();
  opened.start(given, std::move(backlog));
  MutexLock again(mutex_);
  while (const auto next = lacking_.take_due(services_.node.now_us()))
    enqueue(*next, slots_.at(*next));
  if (!is_stopped_) places_.make_room();
  LaneVisitors::Due due = take_due(id);
  again.unlock();
  due.serve();
}

void LaneTable::note_lack(DatabaseId id, LaneSlot& slot, std::string why) {
  slot.drop_backlog();
  if (!slot.is_dropped)
    lacking_.add(id, {.why = std::move(why), .since_us = services_.node.now_us()});
}

bool LaneTable::retire(DatabaseId id, const std::function<bool()>& is_idle) {
  const MutexLock lock(mutex_);
  if (!is_idle()) return false;
  LaneSlot& slot = slots_.at(id);
  slot.phase = Phase::closing;
  if (lacking_.find(id) != nullptr) return true;
  // Parts of a batch that was given up need not be read back.
  slot.given = slot.lane->stored_index();
  slot.failure = {};
  slot.delay_us = 0;
  return true;
}

void LaneTable::on_down(DatabaseId id, NodeState state, const Error& why) {
  MutexLock lock(mutex_);
  LaneSlot& slot = slots_.at(id);
  slot.phase = Phase::closing;
  if (slot.is_dropped) return;
  const bool is_repeated = slot.note_down(state, why, services_);
  LaneRole& role = *slot.role;
  if (state != NodeState::installing) note_lack(id, slot, why.message);
  const LackingDatabases::Lack* const lack = lacking_.find(id);
  const bool is_routine = state == NodeState::installing && lack != nullptr && lack->is_new;
  LaneVisitors::Due due = take_due(id);
  lock.unlock();
  due.serve();
  if (state == NodeState::installing) services_.store.mark_unusable(id, false);
  role.on_down(state, why, is_repeated);
  if (const auto record = services_.catalog.find(id); record && !is_routine)
    services_.listener.on_lane_down(record->info, state, why);
}

void LaneTable::on_unusable(DatabaseId id, const std::string& why) {
  MutexLock lock(mutex_);
  const LackingDatabases::Lack* const lack = lacking_.find(id);
  if (lack == nullptr || lack->is_unusable) return;
  lacking_.add(id, {.why = why, .is_unusable = true});
  lock.unlock();
  services_.store.mark_unusable(id, true);
  if (const auto record = services_.catalog.find(id)) {
    services_.listener.on_lane_down(record->info, NodeState::quarantined,
                                    {.code = ErrorCode::quarantined, .message = why});
  }
}

void LaneTable::destroy(DatabaseId id) {
  MutexLock lock(mutex_);
  LaneSlot& slot = slots_.at(id);
  std::unique_ptr<Lane> lane = std::move(slot.lane);
  slot.bytes = lane->size_bytes();
  if (const Position proposed = slot.runtime->proposed(); proposed.index != 0)
    slot.proposed = proposed;
  lock.unlock();
  lane.reset();
  finish_closing(id);
}

void LaneTable::finish_closing(DatabaseId id) {
  MutexLock lock(mutex_);
  LaneSlot& slot = slots_.at(id);
  slot.opener.reset();
  // This runs on its strand.
  const std::shared_ptr<LaneRuntime> runtime = std::move(slot.runtime);
  slot.asked_us.reset();
  places_.release(id);
  running_.erase(id);
  if (slot.is_dropped) {
    admit();
    lock.unlock();
    // What cannot be removed now is removed when the node starts again.
    [[maybe_unused]] const Result<void> removed = services_.store.remove(id);
    const MutexLock again(mutex_);
    slots_.erase(id);
    return;
  }
  slot.phase = Phase::closed;
  if (lacking_.find(id) != nullptr && !slot.must_reopen) {
    lacking_.rest(id, services_.node.now_us() + slot.delay_us);
  } else if (slot.must_reopen || !slot.backlog.empty() || !slot.visitors.empty() ||
             services_.checkpoints.awaited_of(id) != 0) {
    enqueue(id, slot);
  }
  admit();
}

void LaneTable::stop() {
  MutexLock lock(mutex_);
  is_stopped_ = true;
  visitors_.stop();
  for (const DatabaseId id : running_) slots_.at(id).runtime->stop();
  lock.unlock();
  const std::vector<OpenLane> open = all_open();
  for (const OpenLane& lane : open) lane->stop();
  serve_visitors();
}

}  // namespace quorate
