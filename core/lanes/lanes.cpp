#include "core/lanes/lanes.hpp"

#include <utility>

#include "core/util/error_reason.hpp"

namespace quorate {
namespace {

// Between two sweeps while something waits, and while nothing does.
constexpr std::int64_t kAwaitedSweepUs = 25'000;
constexpr std::int64_t kQuietSweepUs = 200'000;
// A quarter of ConsensusDriver::Options::delivery_bytes.
constexpr std::size_t kMostWaitingBytes = 4UL * 1024 * 1024;

std::optional<Catalog> catalog_in(const LanesStart& start) {
  return start.catalog ? std::optional(start.catalog->catalog) : std::nullopt;
}

// Whether a closed database is opened for this message. Any other is of use only to an open lane.
bool is_worth_opening(const MessageBody& body) {
  if (const auto* report = std::get_if<AppliedReport>(&body)) return report->doubt != 0;
  return std::holds_alternative<PrepareRequest>(body) ||
         std::holds_alternative<RepairContent>(body) ||
         std::holds_alternative<SnapshotRequest>(body);
}

}  // namespace

Lanes::Lanes(const LaneOptions& options, LanesStart start, bool is_active)
    : is_active_(is_active),
      main_start_(start.main.index),
      has_databases_(start.has_databases),
      last_of_main_(start.main.index),
      taken_(start.delivered),
      catalog_(options.node, catalog_in(start)),
      checkpoints_(options.node, options.store, options.pool,
                   catalog_in(start).value_or(Catalog())),
      delivered_(options.node, start.delivered),
      host_{options, catalog_, checkpoints_, delivered_, news_, start.term},
      table_(host_),
      changes_(host_),
      transfer_(host_, std::move(start.former)),
      comparisons_(host_, table_) {
  if (!is_active_) table_.stop();
  if (start.catalog) fetch_lacking(*start.catalog);
}

// An idle database may not be opened for a long time, and its other copies could go meanwhile.
void Lanes::fetch_lacking(const StoredCatalog& stored) {
  for (const auto& [id, record] : stored.catalog.records()) {
    if (stored.lacking.contains(id)) {
      table_.fetch(id, {.why = "It has not been fetched yet.", .is_new = true});
    } else if (record.last != record.created && host_.store.bytes(id) == 0) {
      table_.fetch(id, {.why = "Its file is missing.", .is_suspected = true});
    }
  }
  // The stored list gets shorter only with a checkpoint.
  if (!stored.lacking.empty()) checkpoints_.hurry();
}

void Lanes::start() {
  host_.timers.post([this] { sweep(); });
  if (is_active_ && has_databases_) host_.pool.post([this] { remove_dropped_files(); });
}

void Lanes::stop() {
  if (is_stopped_.exchange(true)) return;
  table_.stop();
  delivered_.close();
}

// The node may have stopped before it had removed them, or have missed the entries.
void Lanes::remove_dropped_files() const {
  const auto files = host_.store.list();
  if (!files) return;
  for (const DatabaseId id : *files) {
    // A drop since the start is left to the LaneTable, because its lane may still be open.
    if (is_stopped_ || !checkpoints_.knows_drop_of(id) || table_.knows(id)) continue;
    [[maybe_unused]] const Result<void> removed = host_.store.remove(id);
  }
}

DatabasePage Lanes::page(const DatabaseFilter& filter) const {
  DatabasePage page = catalog_.read([&](const Catalog& catalog) { return catalog.page(filter); });
  for (DatabaseInfo& database : page.databases) {
    const std::optional<std::uint64_t> bytes = table_.bytes_of(database.id);
    database.bytes = bytes ? *bytes : host_.store.bytes(database.id);
  }
  return page;
}

// --- the log ---

void Lanes::take(std::vector<Entry>& entries, const std::map<NodeId, Index>& matches) {
  for (Entry& entry : entries) {
    if (is_stopped_) break;
    entry.database == kMainDatabase ? take_of_main(entry) : take_of_other(entry, matches);
    taken_ = entry.position();
  }
  std::erase_if(entries, [this](const Entry& entry) {
    return entry.database != kMainDatabase || entry.index <= main_start_;
  });
  if (is_stopped_) return;
  delivered_.advance(taken_);
  if (has_databases_) checkpoint_if_due();
}

void Lanes::take_of_main(const Entry& entry) {
  if (entry.index > main_start_) {
    last_of_main_ = entry.index;
    if (entry.kind == EntryKind::mode || entry.kind == EntryKind::membership ||
        entry.kind == EntryKind::accounts)
      delivered_.hold_at(taken_);
  }
  if (!has_databases_) {
    if (entry.kind != EntryKind::membership) return;
    if (!parse_membership(*entry.payload).value_or(Membership()).has_databases) return;
    catalog_.begin_at(taken_);
    checkpoints_.begin_at(taken_);
    has_databases_ = true;
  }
  if (!catalog_.is_known() || entry.index <= catalog_.index()) return;
  checkpoints_.note(entry, false, 0);
  [[maybe_unused]] const Result<void> moved = catalog_.apply(entry);
}

void Lanes::take_of_other(Entry& entry, const std::map<NodeId, Index>& matches) {
  if (!catalog_.is_known() || entry.index <= catalog_.index()) return;
  const Index before = entry.kind == EntryKind::catalog ? 0 : catalog_.last_of(entry.database);
  // An entry that follows the deletion of its database has no effect.
  checkpoints_.note(entry, before != 0, host_.node.now_us());
  if (entry.kind == EntryKind::catalog) return change_catalog(entry);
  [[maybe_unused]] const Result<void> moved = catalog_.apply(entry);
  if (before == 0) return;
  // Delivery stops at a limit, which a database that is slow must not reach for all the others.
  const bool keeps_payload =
      waiting_bytes_.sum() < std::min(kMostWaitingBytes, host_.node.limits().flush_bytes);
  LaneDelivery delivery{
      .entry = entry,
      .matches = matches,
      .bytes = unapplied_bytes_.add(entry.bytes()),
      .memory = waiting_bytes_.add(keeps_payload ? entry.bytes() : sizeof(Entry))};
  if (!keeps_payload) delivery.entry.payload.reset();
  table_.give(before, std::move(delivery));
}

void Lanes::change_catalog(const Entry& entry) {
  const DatabaseId id = entry.database;
  if (const auto change = decode_catalog_change(*entry.payload); !change) {
    stop();
    return host_.listener.on_catalog_down(NodeState::failed, change.error());
  }
  const bool has_existed = catalog_.last_of(id) != 0;
  Result<void> result = catalog_.apply(entry);
  if (const auto record = catalog_.find(id)) {
    if (const auto lane = table_.find(id, false)) (*lane)->set_limit(max_file_bytes(record->info));
  } else if (has_existed) {
    table_.drop(id);
    checkpoints_.forget(id);
  }
  changes_.on_applied(entry, std::move(result));
}

// A fetched catalog is ahead of the databases, so witnesses must keep what these still lack.
Index Lanes::durable() const {
  if (has_databases_ && is_fetching()) return 0;
  return has_databases_ ? checkpoints_.index() : std::numeric_limits<Index>::max();
}

// While a database is lacking, the log may be the only place that has its latest changes.
void Lanes::checkpoint_if_due() {
  const std::int64_t now = host_.node.now_us();
  if (!is_active_ || !has_databases_ || !checkpoints_.is_due(now) || lacks_since_us()) return;
  for (const auto& [id, through] : checkpoints_.begin()) table_.flush(id, through);
}

void Lanes::sweep() {
  if (is_stopped_) return;
  const std::int64_t now = host_.node.now_us();
  bool is_awaited = delivered_.expire(now);
  is_awaited |= table_.maintain(now);
  if (is_active_) transfer_.maintain(now);
  checkpoint_if_due();
  const Leadership leadership = host_.consensus.view().leadership;
  if (is_active_ && has_databases_ && leadership.role == Role::leader) {
    changes_.discard_abandoned(leadership.term, now);
    is_awaited |= comparisons_.maintain(now);
  }
  host_.timers.post_at(now + (is_awaited ? kAwaitedSweepUs : kQuietSweepUs), [this] { sweep(); });
}

// --- the cluster ---

void Lanes::on_leadership(Leadership leadership, Index leader_commit) {
  news_.set_leadership(std::move(leadership), leader_commit, host_.node.now_us());
  changes_.on_leadership_change();
  for (const OpenLane& lane : table_.all_open()) lane->wake();
}

void Lanes::on_cluster_change() {
  if (!has_databases_) return;
  news_.set_members(host_.cluster);
  const ConsistencyMode mode = host_.cluster.mode;
  if (std::exchange(told_mode_, mode) == mode) return;
  for (const OpenLane& lane : table_.all_open()) lane->set_mode(mode);
}

std::optional<std::int64_t> Lanes::busy_until_us() const {
  std::optional<std::int64_t> latest;
  for (const OpenLane& lane : table_.all_open()) latest = std::max(latest, lane->busy_until_us());
  return latest;
}

void Lanes::on_unreachable(const NodeId& node) const {
  for (const OpenLane& lane : table_.all_open()) lane->on_unreachable(node);
}

void Lanes::receive(Message message) {
  if (is_stopped_) return;
  if (const auto* request = std::get_if<CatalogRequest>(&message.body)) {
    if (has_databases_) transfer_.handle(message.from, *request);
  } else if (auto* copy = std::get_if<CatalogCopy>(&message.body)) {
    transfer_.handle(std::move(*copy));
  } else if (const auto* prepare = std::get_if<PrepareRequest>(&message.body);
             prepare != nullptr && catalog_.last_of(message.database) == 0) {
    // The entry that creates the database may be just behind.
    const Index base = prepare->base;
    delivered_.when_reached(
        base, host_.node.now_us() + to_us(host_.node.timing().prepare_timeout),
        [this, message = std::move(message)](const Result<void>& reached) mutable {
          if (reached) pass_to_lane(std::move(message));
        });
  } else {
    pass_to_lane(std::move(message));
  }
}

void Lanes::pass_to_lane(Message message) {
  const DatabaseId id = message.database;
  if (!is_worth_opening(message.body)) {
    if (const auto lane = table_.find(id, false))
      (*lane)->receive(std::move(message.from), std::move(message.body));
    return;
  }
  const std::int64_t deadline_us = host_.node.now_us() + to_us(host_.node.timing().prepare_timeout);
  table_.visit(id, {.deadline_us = deadline_us,
                    .visit = [this, message = std::move(message)](Result<Lane*> lane) mutable {
                      if (!lane) return refuse(message, lane.error());
                      (*lane)->receive(std::move(message.from), std::move(message.body));
                    }});
}

// The sender would wait for a response otherwise.
void Lanes::refuse(const Message& message, const Error& why) const {
  if (is_stopped_) return;
  Message reply{.from = host_.node.id(),
                .to = message.from,
                .body = {},
                .instance = host_.node.instance(),
                .database = message.database};
  if (const auto* request = std::get_if<SnapshotRequest>(&message.body)) {
    reply.body = SnapshotChunk{.token = request->token, .refusal = why};
  } else if (const auto* prepare = std::get_if<PrepareRequest>(&message.body)) {
    const auto record = decode_batch(*prepare->payload);
    reply.body =
        PrepareReply{.term = prepare->term,
                     .batch = prepare->batch,
                     .part = record ? record->part : 0,
                     .refusal = Error{.code = ErrorCode::quarantined, .message = why.message}};
  } else {
    return;
  }
  host_.node.options().transport.send(std::move(reply));
}

// --- writes ---

Error unserved_write(const Submission& submission, Error why) {
  if (submission.transaction.forwarded) why.outcome = Outcome::unknown;
  return why;
}

void Lanes::submit(Submission&& submission) {
  const DatabaseId id = submission.database;
  if (host_.node.now_us() < submission.deadline_us) {
    if (const auto lane = table_.find(id, true)) return (*lane)->submit(std::move(submission));
  }
  const std::int64_t deadline_us = submission.deadline_us;
  auto pass_on = [this, submission = std::move(submission)](Result<Lane*> lane) mutable {
    const bool is_late = host_.node.now_us() >= submission.deadline_us;
    if (lane && !is_late) return (*lane)->submit(std::move(submission));
    if (!lane && !is_late && lane.error().reason == ErrorReason::database_not_open)
      return return_to_sender(host_.router, std::move(submission));
    const Error late{.code = ErrorCode::deadline_exceeded,
                     .message = "The deadline passed before the transaction started."};
    submission.done(fail(unserved_write(submission, lane ? late : lane.error())));
  };
  table_.visit(id, {.deadline_us = deadline_us, .is_client = true, .visit = std::move(pass_on)});
}

// --- health ---

std::optional<std::int64_t> Lanes::lacks_since_us() const {
  if (!catalog_.is_known()) return 0;
  if (!has_databases_) return std::nullopt;
  const LaneShortfall shortfall = table_.shortfall();
  return shortfall.lacking == 0 ? std::nullopt : std::optional(shortfall.lack.since_us);
}

std::string Lanes::detail() const {
  if (!catalog_.is_known()) {
    return "It lacks the catalog of databases, and fetches it from another node. If none has it, "
           "restore a backup.";
  }
  const LaneShortfall shortfall = has_databases_ ? table_.shortfall() : LaneShortfall();
  if (shortfall.lacking == 0) return {};
  if (shortfall.new_ones > 1) return "It fetches databases from other nodes.";
  // Everybody who may see the status sees this, and /readyz needs no login. So it has neither
  // the name nor the cause, which can quote the database's content.
  return "It has no usable copy of the database with the id " +
         database_id_text(shortfall.example) +
         (shortfall.lacking == 1 ? ""
                                 : ", and of " + std::to_string(shortfall.lacking - 1) + " more") +
         (shortfall.lack.is_new ? ". It has not been fetched yet." : ". The node's log says why.");
}

}  // namespace quorate
