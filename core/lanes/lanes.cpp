#include "core/lanes/lanes.hpp"

#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {
namespace {

// A quarter of ConsensusDriver::Options::delivery_bytes.
constexpr std::size_t kMostWaitingBytes = 4UL * 1024 * 1024;

Catalog catalog_in(const LanesStart& start) {
  Catalog catalog = start.catalog ? start.catalog->catalog : Catalog();
  catalog.set_cluster(start.cluster);
  return catalog;
}

// Whether a closed database is opened for this message. Any other is of use only to an open lane.
bool is_worth_opening(const MessageBody& body) {
  if (const auto* report = std::get_if<AppliedReport>(&body)) return report->doubt != 0;
  return std::holds_alternative<PrepareRequest>(body) ||
         std::holds_alternative<RepairContent>(body) ||
         std::holds_alternative<SnapshotRequest>(body);
}

}  // namespace

Lanes::Lanes(const LaneOptions& options, LanesStart start, OpenedLane main)
    : main_start_(start.main.index),
      taken_(start.delivered),
      catalog_(options.node, options.accounts, catalog_in(start), start.catalog.has_value()),
      checkpoints_(options.node, options.store, options.pool, catalog_),
      delivered_(options.node, start.delivered),
      services_{options, catalog_, checkpoints_, delivered_, news_, start.term, start.is_active},
      anchor_(services_),
      table_(services_),
      changes_(services_),
      transfer_(services_, std::move(start.former)),
      comparisons_(services_, table_) {
  catalog_.set_last_of_main(start.main);
  main.record = catalog_.find(kMainDatabase).value();
  table_.adopt(anchor_, std::move(main));
  if (start.catalog) fetch_lacking(*start.catalog);
  if (!start.is_state_stored) checkpoints_.hurry();
}

// An idle database may not be opened for a long time, and its other copies could go meanwhile.
void Lanes::fetch_lacking(const StoredCatalog& stored) {
  for (const auto& [id, record] : stored.catalog.records()) {
    if (stored.lacking.contains(id)) {
      table_.fetch(id, {.why = "It has not been fetched yet.", .is_new = true});
    } else if (record.last != record.created && services_.store.bytes(id) == 0) {
      table_.fetch(id, {.why = "Its file is missing.", .is_suspected = true});
    } else if (services_.store.is_marked_unusable(id)) {
      table_.fetch(id, {.why = "Its copy is not trusted."});
    }
  }
  // The stored list gets shorter only with a checkpoint.
  if (!stored.lacking.empty()) checkpoints_.hurry();
}

void Lanes::start() {
  for (const OpenLane& lane : table_.all_open()) lane->wake();
  if (services_.is_active) services_.pool.post([this] { remove_dropped_files(); });
}

void Lanes::stop() {
  if (is_stopped_.exchange(true)) return;
  table_.stop();
  delivered_.close();
}

// The node may have stopped before it had removed them, or have missed the entries.
void Lanes::remove_dropped_files() const {
  const auto files = services_.store.list();
  if (!files) return;
  for (const DatabaseId id : *files) {
    // A drop since the start is left to the LaneTable, because its lane may still be open.
    if (is_stopped_ || !checkpoints_.knows_drop_of(id) || table_.knows(id)) continue;
    [[maybe_unused]] const Result<void> removed = services_.store.remove(id);
  }
}

DatabasePage Lanes::page(const DatabaseFilter& filter) const {
  DatabasePage page = catalog_.read([&](const Catalog& catalog) { return catalog.page(filter); });
  for (DatabaseInfo& database : page.databases) {
    const std::optional<std::uint64_t> bytes = table_.bytes_of(database.id);
    database.bytes = bytes ? *bytes : services_.store.bytes(database.id);
    database.disk_bytes = services_.store.disk_bytes(database.id);
  }
  page.main_bytes = table_.bytes_of(kMainDatabase).value_or(0);
  page.main_disk_bytes = services_.store.disk_bytes(kMainDatabase);
  return page;
}

// --- the log ---

void Lanes::take(const std::vector<Entry>& entries, const std::map<NodeId, Index>& matches) {
  for (const Entry& entry : entries) {
    if (is_stopped_) return;
    const auto before =
        entry.database == kMainDatabase ? take_of_main(entry) : take_of_other(entry);
    taken_ = entry.position();
    if (!before) continue;
    // Delivery stops at a limit, which a database that is slow must not reach for all the others.
    const bool keeps_payload =
        waiting_bytes_.sum() < std::min(kMostWaitingBytes, services_.node.limits().flush_bytes);
    LaneDelivery delivery{
        .entry = entry,
        .matches = matches,
        .bytes = unapplied_bytes_.add(entry.bytes()),
        .memory = waiting_bytes_.add(keeps_payload ? entry.bytes() : sizeof(Entry))};
    if (!keeps_payload) delivery.entry.payload.reset();
    table_.give(*before, std::move(delivery));
  }
  if (is_stopped_) return;
  delivered_.advance(taken_);
  checkpoint_if_due();
}

std::optional<Index> Lanes::take_of_main(const Entry& entry) {
  const Result<bool> is_news = catalog_.follow(entry);
  if (!is_news) {
    services_.listener.on_node_down(NodeState::failed, is_news.error());
    return std::nullopt;
  }
  if (*is_news) services_.listener.on_cluster_change();
  if (catalog_.is_known() && entry.index > catalog_.index()) {
    checkpoints_.note(entry, false, 0);
    [[maybe_unused]] const Result<void> moved = catalog_.apply(entry);
  }
  if (entry.index <= main_start_) return std::nullopt;
  const Index before = catalog_.last_of(entry.database);
  if (!is_unfinished_part(entry)) catalog_.set_last_of_main(entry.position());
  return before;
}

std::optional<Index> Lanes::take_of_other(const Entry& entry) {
  if (!catalog_.is_known() || entry.index <= catalog_.index()) return std::nullopt;
  const Index before = entry.kind == EntryKind::catalog ? 0 : catalog_.last_of(entry.database);
  // An entry that follows the deletion of its database has no effect.
  checkpoints_.note(entry, before != 0, services_.node.now_us());
  if (entry.kind == EntryKind::catalog) {
    change_catalog(entry);
  } else {
    [[maybe_unused]] const Result<void> moved = catalog_.apply(entry);
  }
  return before == 0 ? std::nullopt : std::optional(before);
}

void Lanes::change_catalog(const Entry& entry) {
  const DatabaseId id = entry.database;
  if (const auto change = decode_catalog_change(*entry.payload); !change)
    return services_.listener.on_node_down(NodeState::failed, change.error());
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
  const Index anchored = anchor_.status().durable;
  return is_fetching() ? 0 : std::min(anchored, checkpoints_.index());
}

// While a database is lacking, the log may be the only place that has its latest changes.
void Lanes::checkpoint_if_due() {
  const std::int64_t now = services_.node.now_us();
  if (!services_.is_active || !checkpoints_.is_due(now) || lacks_since_us()) return;
  for (const auto& [id, through] : checkpoints_.begin()) table_.flush(id, through);
}

void Lanes::maintain(std::int64_t now_us, bool is_disk_full) {
  if (is_stopped_) return;
  delivered_.expire(now_us, is_disk_full);
  table_.maintain(now_us);
  if (!services_.is_active) return;
  anchor_.pass_others();
  transfer_.maintain(now_us);
  checkpoint_if_due();
  if (!services_.cluster.leads) return;
  changes_.discard_abandoned(services_.cluster.leadership.term, now_us, [this](DatabaseId id) {
    const auto lane = table_.find(id, false);
    return lane && ((*lane)->busy_until_us() ||
                    (!table_.lacks(id) && (*lane)->applied_index() < catalog_.last_of(id)));
  });
  comparisons_.maintain(now_us);
}

// --- the cluster ---

void Lanes::on_leadership(Leadership leadership, Index leader_commit) {
  news_.set_leadership(std::move(leadership), leader_commit, services_.node.now_us());
  changes_.on_leadership_change();
  for (const OpenLane& lane : table_.all_open()) lane->wake();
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
    // Otherwise the state may be that of a `main` that is not trusted.
    if (services_.is_active) transfer_.handle(message.from, *request);
  } else if (auto* copy = std::get_if<CatalogCopy>(&message.body)) {
    transfer_.handle(std::move(*copy));
  } else if (const auto* prepare = std::get_if<PrepareRequest>(&message.body);
             prepare != nullptr && !table_.knows(message.database) &&
             catalog_.last_of(message.database) == 0) {
    // The entry that creates the database may be just behind.
    const Index base = prepare->base;
    delivered_.when_reached(
        base, services_.node.now_us() + to_us(services_.node.timing().prepare_timeout),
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
  const std::int64_t deadline_us =
      services_.node.now_us() + to_us(services_.node.timing().prepare_timeout);
  table_.visit(id, {.deadline_us = deadline_us,
                    .visit = [this, message = std::move(message)](Result<Lane*> lane) mutable {
                      if (!lane) return refuse(message, lane.error());
                      (*lane)->receive(std::move(message.from), std::move(message.body));
                    }});
}

// The sender would wait for a response otherwise.
void Lanes::refuse(const Message& message, const Error& why) const {
  if (is_stopped_) return;
  Message reply{.from = services_.node.id(),
                .to = message.from,
                .body = {},
                .instance = services_.node.instance(),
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
  services_.node.options().transport.send(std::move(reply));
}

// --- writes ---

Error unserved_write(const Submission& submission, Error why) {
  if (submission.transaction.forwarded) why.outcome = Outcome::unknown;
  return why;
}

void Lanes::submit(Submission&& submission) {
  const DatabaseId id = submission.database;
  if (services_.node.now_us() < submission.deadline_us) {
    if (const auto lane = table_.find(id, true)) return (*lane)->submit(std::move(submission));
  }
  const std::int64_t deadline_us = submission.deadline_us;
  auto pass_on = [this, submission = std::move(submission)](Result<Lane*> lane) mutable {
    const bool is_late = services_.node.now_us() >= submission.deadline_us;
    if (lane && !is_late) return (*lane)->submit(std::move(submission));
    if (!lane && !is_late && lane.error().reason == ErrorReason::database_not_open)
      return return_to_sender(services_.router, std::move(submission));
    const Error late{.code = ErrorCode::deadline_exceeded,
                     .message = "The deadline passed before the transaction started."};
    submission.done(fail(unserved_write(submission, lane ? late : lane.error())));
  };
  table_.visit(id, {.deadline_us = deadline_us, .is_client = true, .visit = std::move(pass_on)});
}

// --- health ---

void Lanes::check_catalog_file() {
  if (services_.is_active && catalog_.is_known())
    services_.pool.post([this] { checkpoints_.check_file(); });
}

Result<void> Lanes::put_back_catalog_file() {
  if (!services_.is_active || !catalog_.is_known()) return {};
  return checkpoints_.put_back_file();
}

void Lanes::check_database_files() {
  if (!services_.is_active) return;
  services_.pool.post([this] {
    const auto used = catalog_.read([](const Catalog& catalog) {
      std::vector<DatabaseId> ids;
      for (const auto& [id, record] : catalog.records()) {
        if (record.last != record.created) ids.push_back(id);
      }
      return ids;
    });
    const std::int64_t deadline_us =
        services_.node.now_us() + to_us(services_.node.limits().default_timeout);
    for (const DatabaseId id : used) {
      if (is_stopped_ || services_.store.bytes(id) != 0 || table_.lacks(id)) continue;
      table_.visit(id, {.deadline_us = deadline_us, .visit = [](const Result<Lane*>&) {}});
    }
  });
}

std::optional<std::int64_t> Lanes::lacks_since_us() const {
  if (!catalog_.is_known()) return 0;
  const LaneShortfall shortfall = table_.shortfall();
  return shortfall.lacking == 0 ? std::nullopt : std::optional(shortfall.lack.since_us);
}

std::string Lanes::detail(const Membership& membership) const {
  const NodeId& node = services_.node.id();
  if (!catalog_.is_known() && membership.find(node) != nullptr &&
      is_only_data_node(membership, node)) {
    return "It lacks the catalog of databases, and no other node has one. If you have the file "
           "that ends in -catalog, stop the node, and put it back. " +
           std::string(kWayBack);
  }
  if (!catalog_.is_known())
    return "It lacks the catalog of databases, and fetches it from another node.";
  const LaneShortfall shortfall = table_.shortfall();
  // The anchor explains itself.
  if (shortfall.lacking <= (table_.lacks(kMainDatabase) ? 1U : 0U)) {
    const std::optional<DatabaseId> disputed = table_.disputed();
    if (!disputed) return {};
    return "The copies of the database with the id " + database_id_text(*disputed) +
           " differ, and no majority agrees. " + std::string(kWayOutOfDispute);
  }
  if (shortfall.new_ones > 1) return "It fetches databases from other nodes.";
  // Everybody who may see the status sees this, and /readyz needs no login. So it has neither
  // the name nor the cause, which can quote the database's content.
  return "It has no usable copy of the database with the id " +
         database_id_text(shortfall.example) +
         (shortfall.lacking == 1 ? ""
                                 : ", and of " + std::to_string(shortfall.lacking - 1) + " more") +
         (shortfall.lack.is_new ? ". It has not been fetched yet." : ". The node's log says why.") +
         (shortfall.lack.is_unusable ? " " + std::string(kWayBack) : "");
}

}  // namespace quorate
