#include "core/lanes/lane_table.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {
namespace {

// For this long, requests wait for a repair. Then they are told what is wrong.
constexpr std::int64_t kAwaitRepairUs = 3'000'000;
// A lane that has not closed by then is busy, and another one is asked.
constexpr std::int64_t kCloseUs = 100'000;
// While streams and transactions hold lanes open, there are up to this many times the usual places.
constexpr std::size_t kMostPlacesFactor = 4;
constexpr std::int64_t kBlockedQueueUs = 1'000'000;

Error not_running(const NodeId& node) {
  return database_not_open(node, "Node " + node + " is not running.");
}

}  // namespace

LaneTable::LaneTable(const LaneServices& services)
    : services_(services),
      role_(services,
            {.pool = services.pool, .timers = services.timers, .sleep_us = Lane::kIdleSweepUs}) {}

LaneTable::~LaneTable() = default;

void LaneTable::adopt(LaneRole& role, OpenedLane opened) {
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

std::optional<Error> LaneTable::refusal_of(DatabaseId id, const LaneSlot& slot,
                                           bool is_client) const {
  const NodeId& node = services_.node.id();
  if (slot.is_dropped) return database_gone();
  if (is_stopped_) return not_running(node);
  if (is_client && slot.is_stalled())
    return database_not_open(node, "The database of node " + node + " does not respond.");
  const LackingDatabases::Lack* const lack = lacking_.find(id);
  if (lack == nullptr || (!is_client && slot.phase == Phase::open)) return std::nullopt;
  Error error = database_not_open(
      node, "Node " + node + " has no usable copy of this database at the moment. " + lack->why);
  if (lack->is_unusable || services_.node.now_us() - lack->since_us > kAwaitRepairUs)
    error.reason = ErrorReason::none;
  return error;
}

void LaneTable::visit(DatabaseId id, LaneSlot::Visitor visitor) {
  Lock lock(mutex_);
  const Result<LaneSlot*> found = slot_of(id);
  std::optional<Error> refusal = found ? refusal_of(id, **found, visitor.is_client) : found.error();
  if (!refusal && visitors_ >= services_.node.limits().queue_transactions) {
    refusal = {.code = ErrorCode::overloaded,
               .message = "Too many requests wait for databases to be opened. Retry shortly."};
  }
  if (refusal) {
    lock.unlock();
    return visitor.visit(fail(std::move(*refusal)));
  }
  LaneSlot& slot = **found;
  touch(slot);
  if (slot.phase == Phase::open) {
    const OpenLane open{.lane = slot.lane.get(), .use = slot.runtime->use()};
    lock.unlock();
    return visitor.visit(open.lane);
  }
  slot.visitors.push_back(std::move(visitor));
  visited_.insert(id);
  ++visitors_;
  enqueue(id, slot);
}

void LaneTable::serve_visitors(Lock lock, DatabaseId id) {
  const auto found = slots_.find(id);
  if (found == slots_.end()) return;
  LaneSlot& slot = found->second;
  const bool is_open = slot.phase == Phase::open;
  const SharedCount::Share use = is_open ? slot.runtime->use() : SharedCount::Share();
  std::vector<std::pair<LaneVisit, Result<Lane*>>> served;
  for (LaneSlot::Visitor& visitor : std::exchange(slot.visitors, {})) {
    if (auto refusal = refusal_of(id, slot, visitor.is_client)) {
      served.emplace_back(std::move(visitor.visit), fail(std::move(*refusal)));
    } else if (is_open) {
      served.emplace_back(std::move(visitor.visit), slot.lane.get());
    } else if (visitor.deadline_us <= services_.node.now_us()) {
      served.emplace_back(
          std::move(visitor.visit),
          fail(ErrorCode::deadline_exceeded, "The deadline passed before the database was open."));
    } else {
      slot.visitors.push_back(std::move(visitor));
    }
  }
  visitors_ -= served.size();
  if (slot.visitors.empty()) visited_.erase(id);
  lock.unlock();
  for (auto& [visit, lane] : served) visit(std::move(lane));
}

std::optional<OpenLane> LaneTable::find(DatabaseId id, bool is_for_client) {
  const Lock lock(mutex_);
  const auto found = slots_.find(id);
  if (found == slots_.end() || found->second.phase != Phase::open) return std::nullopt;
  LaneSlot& slot = found->second;
  if (refusal_of(id, slot, is_for_client)) return std::nullopt;
  if (is_for_client) touch(slot);
  return OpenLane{.lane = slot.lane.get(), .use = slot.runtime->use()};
}

std::vector<OpenLane> LaneTable::all_open() const {
  std::vector<OpenLane> all;
  const Lock lock(mutex_);
  for (const DatabaseId id : running_) {
    const LaneSlot& slot = slots_.at(id);
    if (slot.phase == Phase::open)
      all.push_back({.lane = slot.lane.get(), .use = slot.runtime->use()});
  }
  return all;
}

void LaneTable::give(Index before, LaneDelivery delivery) {
  const DatabaseId id = delivery.entry.database;
  Lock lock(mutex_);
  const auto [found, is_new] = slots_.try_emplace(id);
  LaneSlot& slot = found->second;
  if (is_new) slot.given = before;
  if (lacking_.find(id) != nullptr) {
    slot.given = delivery.entry.index;
    return;
  }
  touch(slot);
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
  Lock lock(mutex_);
  LaneSlot& slot = slots_[id];
  if (std::exchange(slot.is_dropped, true)) return;
  slot.drop_backlog();
  lacking_.remove(id);
  if (slot.phase == Phase::open) slot.lane->drop();
  if (slot.phase == Phase::queued) std::erase(queue_, id);
  if (slot.phase == Phase::closed || slot.phase == Phase::queued) {
    slot.phase = Phase::closing;
    services_.pool.post([this, id] { finish_closing(id); });
  }
  serve_visitors(std::move(lock), id);
}

// A lane that is not open asks the checkpoint itself once it is.
void LaneTable::flush(DatabaseId id, Index through) {
  const Lock lock(mutex_);
  const auto found = slots_.find(id);
  if (found == slots_.end() || lacking_.find(id) != nullptr) return;
  LaneSlot& slot = found->second;
  slot.phase == Phase::open ? slot.lane->flush_through(through) : enqueue(id, slot);
}

void LaneTable::fetch(DatabaseId id, LackingDatabases::Lack lack) {
  const Lock lock(mutex_);
  if (!slot_of(id)) return;
  const std::int64_t now = services_.node.now_us();
  lack.since_us = now;
  lacking_.add(id, std::move(lack));
  lacking_.rest(id, now);
}

bool LaneTable::lacks(DatabaseId id) const {
  const Lock lock(mutex_);
  return lacking_.find(id) != nullptr;
}

bool LaneTable::serves(DatabaseId id) const {
  const Lock lock(mutex_);
  const auto found = slots_.find(id);
  return found == slots_.end() ? services_.catalog.is_known() && services_.is_active && !is_stopped_
                               : found->second.is_dropped || !refusal_of(id, found->second, true);
}

std::size_t LaneTable::placed() const {
  const Lock lock(mutex_);
  return placed_.size();
}

bool LaneTable::knows(DatabaseId id) const {
  const Lock lock(mutex_);
  return slots_.contains(id);
}

LaneShortfall LaneTable::shortfall() const {
  const Lock lock(mutex_);
  if (lacking_.all().empty()) return {};
  const auto& [id, lack] = *lacking_.all().rbegin();
  return {.lacking = lacking_.all().size(),
          .new_ones = lacking_.new_ones(),
          .example = id,
          .lack = lack};
}

std::optional<DatabaseId> LaneTable::disputed() const {
  const Lock lock(mutex_);
  for (const DatabaseId id : running_) {
    if (const auto& lane = slots_.at(id).lane; lane && lane->is_disputed()) return id;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> LaneTable::bytes_of(DatabaseId id) const {
  const Lock lock(mutex_);
  const auto found = slots_.find(id);
  if (found == slots_.end()) return std::nullopt;
  return found->second.lane ? found->second.lane->size_bytes() : found->second.bytes;
}

// --- places ---

void LaneTable::touch(LaneSlot& slot) const {
  if (slot.never_closes) return;
  slot.used_us = services_.node.now_us();
  if (slot.asked_us && queue_.empty()) ask_to_close(slot, false);
}

void LaneTable::enqueue(DatabaseId id, LaneSlot& slot) {
  if (slot.phase != Phase::closed || is_stopped_) return;
  if (slot.never_closes) return open(id, slot);
  if (queue_.empty()) moved_us_ = services_.node.now_us();
  slot.phase = Phase::queued;
  queue_.push_back(id);
  admit();
}

// A few more places than lanes that stay open let a database open while another one closes.
void LaneTable::admit() {
  constexpr std::size_t kLanesForSpare = 8;
  const std::size_t usual = services_.node.limits().open_databases;
  while (!is_stopped_ && !queue_.empty() &&
         placed_.size() < usual + usual / kLanesForSpare + extra_places_) {
    const DatabaseId id = queue_.front();
    queue_.pop_front();
    moved_us_ = services_.node.now_us();
    LaneSlot& slot = slots_.at(id);
    slot.role = &role_;
    open(id, slot);
    if (slot.runtime) placed_.insert(id);
  }
  make_places();
}

// Asks those to close that have been unused for longest.
void LaneTable::make_places() {
  std::size_t staying = placed_.size() + queue_.size();
  const std::size_t usual = services_.node.limits().open_databases;
  if (staying <= usual || is_stopped_) return;
  std::set<std::pair<std::int64_t, DatabaseId>> by_use;
  for (const DatabaseId id : placed_) {
    LaneSlot& slot = slots_.at(id);
    if (slot.phase == Phase::closing || slot.asked_us) {
      --staying;
    } else if (slot.phase == Phase::open && lacking_.find(id) == nullptr) {
      by_use.emplace(slot.used_us, id);
    }
  }
  for (auto next = by_use.begin(); next != by_use.end() && staying > usual; ++next, --staying)
    ask_to_close(slots_.at(next->second), true);
}

void LaneTable::ask_to_close(LaneSlot& slot, bool must_close) const {
  if (slot.phase != Phase::open) return;
  slot.asked_us = must_close ? std::optional(services_.node.now_us()) : std::nullopt;
  slot.lane->ask_to_close(must_close);
}

void LaneTable::close_unused(std::int64_t now_us) {
  for (const DatabaseId id : placed_) {
    LaneSlot& slot = slots_.at(id);
    if (slot.phase != Phase::open) continue;
    if (slot.asked_us) {
      if (now_us - *slot.asked_us < kCloseUs) continue;
      ask_to_close(slot, false);
      slot.used_us = now_us;
    }
    // A repair that gets nowhere makes way for others. Neither the write lock nor a snapshot is
    // taken away.
    const bool may_close = lacking_.find(id) != nullptr
                               ? lacking_.has_due(now_us)
                               : !slot.lane->busy_until_us() && !slot.lane->keeps_moments();
    if (may_close && now_us - slot.used_us > to_us(services_.node.timing().close_after))
      ask_to_close(slot, true);
  }
}

void LaneTable::unblock(std::int64_t now_us) {
  const std::size_t usual = services_.node.limits().open_databases;
  if (queue_.empty()) extra_places_ = 0;
  if (queue_.empty() || now_us - moved_us_ < kCloseUs) return;
  extra_places_ = std::min(placed_.size() + queue_.size(), kMostPlacesFactor * usual) - usual;
  if (now_us - moved_us_ < kBlockedQueueUs) return;
  // The open lanes may be waiting for entries that are not delivered while these take the room.
  for (const DatabaseId id : queue_) slots_.at(id).drop_backlog();
}

bool LaneTable::check_stalled(std::int64_t now_us) {
  bool is_stalled = false;
  const Lock lock(mutex_);
  for (const DatabaseId id : placed_) is_stalled |= slots_.at(id).runtime->watch().check(now_us);
  return is_stalled;
}

void LaneTable::maintain(std::int64_t now_us) {
  missing_.report_certain();
  Lock lock(mutex_);
  if (is_stopped_) return;
  close_unused(now_us);
  unblock(now_us);
  while (const auto id = lacking_.take_due(now_us)) enqueue(*id, slots_.at(*id));
  admit();
  const std::set<DatabaseId> visited = visited_;
  lock.unlock();
  for (const DatabaseId id : visited) serve_visitors(Lock(mutex_), id);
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
  Lock lock(mutex_);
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
  Lock lock(mutex_);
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
  lock.lock();
  while (const auto next = lacking_.take_due(services_.node.now_us()))
    enqueue(*next, slots_.at(*next));
  make_places();
  serve_visitors(std::move(lock), id);
}

void LaneTable::note_lack(DatabaseId id, LaneSlot& slot, std::string why) {
  slot.drop_backlog();
  if (!slot.is_dropped)
    lacking_.add(id, {.why = std::move(why), .since_us = services_.node.now_us()});
}

bool LaneTable::retire(DatabaseId id, const std::function<bool()>& is_idle) {
  const Lock lock(mutex_);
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
  Lock lock(mutex_);
  LaneSlot& slot = slots_.at(id);
  slot.phase = Phase::closing;
  if (slot.is_dropped) return;
  const bool is_repeated = slot.note_down(state, why, services_);
  LaneRole& role = *slot.role;
  if (state != NodeState::installing) note_lack(id, slot, why.message);
  const LackingDatabases::Lack* const lack = lacking_.find(id);
  const bool is_routine = state == NodeState::installing && lack != nullptr && lack->is_new;
  serve_visitors(std::move(lock), id);
  if (state == NodeState::installing) services_.store.mark_unusable(id, false);
  role.on_down(state, why, is_repeated);
  if (const auto record = services_.catalog.find(id); record && !is_routine)
    services_.listener.on_lane_down(record->info, state, why);
}

void LaneTable::on_unusable(DatabaseId id, const std::string& why) {
  Lock lock(mutex_);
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
  Lock lock(mutex_);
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
  Lock lock(mutex_);
  LaneSlot& slot = slots_.at(id);
  slot.opener.reset();
  // This runs on its strand.
  const std::shared_ptr<LaneRuntime> runtime = std::move(slot.runtime);
  slot.asked_us.reset();
  placed_.erase(id);
  running_.erase(id);
  if (slot.is_dropped) {
    admit();
    lock.unlock();
    // What cannot be removed now is removed when the node starts again.
    [[maybe_unused]] const Result<void> removed = services_.store.remove(id);
    lock.lock();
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
  const std::vector<OpenLane> open = [this] {
    Lock lock(mutex_);
    is_stopped_ = true;
    for (const DatabaseId id : running_) slots_.at(id).runtime->stop();
    lock.unlock();
    return all_open();
  }();
  for (const OpenLane& lane : open) lane->stop();
  Lock lock(mutex_);
  const std::set<DatabaseId> visited = visited_;
  lock.unlock();
  for (const DatabaseId id : visited) serve_visitors(Lock(mutex_), id);
}

}  // namespace quorate
