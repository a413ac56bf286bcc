#include "core/coordinator/coordinator.hpp"

#include <algorithm>
#include <utility>

#include "core/coordinator/known_state.hpp"
#include "core/coordinator/leader_errors.hpp"
#include "core/coordinator/node_events.hpp"
#include "core/coordinator/routed_database.hpp"
#include "core/coordinator/stored_key.hpp"
#include "core/coordinator/table_renames.hpp"
#include "core/data/read_stamp.hpp"
#include "core/data/transaction_limit.hpp"
#include "core/node/witness_node.hpp"

namespace quorate {
namespace {

// After this long without an answer from the leader, the status is shown as this process knows it.
constexpr std::int64_t kStatusWaitUs = 1'000'000;

// Calls `done` with what `pick` takes from the leader's answer.
template <typename Answer, typename Done, typename Pick = std::identity>
void ask(LeaderCalls& calls, CallBody body, WriteOptions options, Done done, Pick pick = {}) {
  calls.ask({.body = std::move(body),
             .deadline_us = to_us(options.deadline),
             .done =
                 [done = std::move(done), pick](Result<CallResponse> answer) mutable {
                   if (!answer) return done(fail(answer));
                   done(std::invoke(pick, std::get<Answer>(std::move(*answer))));
                 },
             .context = std::move(options.context),
             .database = options.database});
}

}  // namespace

struct MultiDbCoordinator::Parts {
  explicit Parts(Options given) : options(std::move(given)) {}

  const Options options;
  const Routing routing{
      .executor = options.executor, .limits = options.limits, .broken = options.broken};
  ProcessNodes& nodes = *routing.nodes;
  const std::shared_ptr<LeaderWrites> writes = std::make_shared<LeaderWrites>(routing);
  const std::shared_ptr<LeaderCalls> calls = std::make_shared<LeaderCalls>(routing);
  const std::shared_ptr<ReadRouter> reads = std::make_shared<ReadRouter>(routing, calls);
  const std::shared_ptr<KnownState> known = std::make_shared<KnownState>(routing, calls);
  NodeEvents events{options, *routing.sent, *writes, *calls};
};

MultiDbCoordinator::MultiDbCoordinator(Options options)
    : parts_(std::make_unique<Parts>(std::move(options))) {}
MultiDbCoordinator::~MultiDbCoordinator() = default;

NodeObserver& MultiDbCoordinator::observer() {
  return parts_->events;
}
const CoreLimits& MultiDbCoordinator::limits() const {
  return parts_->options.limits;
}

void MultiDbCoordinator::write(Transaction transaction, WriteOptions options,
                               Callback<WriteReceipt> done) {
  if (!renames_tables(transaction))
    return send_write(std::move(transaction), std::move(options), std::move(done));
  write_with_renames(*this, std::move(transaction), std::move(options),
                     std::bind_front(&MultiDbCoordinator::send_write, this), std::move(done));
}

void MultiDbCoordinator::send_write(Transaction transaction, WriteOptions options,
                                    Callback<WriteReceipt> done) {
  transaction.rights = options.context.rights;
  if (transaction.id.empty())
    transaction.id = new_transaction_id(parts_->options.executor, transaction);
  transaction.login = options.context.login;
  transaction.user = options.context.user;
  if (transaction.key)
    transaction.key->key = stored_key(options.context.account(), std::move(transaction.key->key));
  const std::size_t bytes = size_of(transaction);
  if (bytes > kMaxTransactionBytes) {
    return done(fail(ErrorCode::limit_exceeded, "The transaction takes " + std::to_string(bytes) +
                                                    " bytes, and the limit is " +
                                                    std::to_string(kMaxTransactionBytes) +
                                                    ". Split it into smaller ones."));
  }
  parts_->writes->submit({.kind = EntryKind::batch,
                          .transaction = std::move(transaction),
                          .place = {.sequence = options.sequence},
                          .is_of_client = true,
                          .bytes = bytes,
                          .deadline_us = to_us(options.deadline),
                          .done = std::move(done),
                          .context = std::move(options.context),
                          .database = options.database});
}

void MultiDbCoordinator::query(Query query, ReadOptions options, Callback<QueryResponse> done) {
  query.rights = options.context.rights;
  query.login = options.context.login;
  parts_->reads->read({.query = std::move(query),
                       .consistency = options.consistency,
                       .min_index = options.min_index,
                       .deadline_us = to_us(options.deadline),
                       .done = GuaranteedCallback(std::move(done)),
                       .node = std::move(options.node),
                       .context = std::move(options.context),
                       .database = options.database,
                       .is_confirmed = options.is_confirmed,
                       .may_read_early = true});
}

std::optional<Result<QueryResponse>> MultiDbCoordinator::try_fast_query(
    Query& query, const ReadOptions& options) {
  query.rights = options.context.rights;
  query.login = options.context.login;
  std::optional<Result<QueryResponse>> answer;
  if (options.consistency == ReadConsistency::local) {
    parts_->nodes.with_reader(options.node, options.database, [&](DbNode& own) {
      answer = own.reads().try_fast_query(options.database, query, options.min_index);
    });
  } else if (options.consistency == ReadConsistency::leader) {
    parts_->nodes.with_leader([&](DbNode& leader) {
      const auto leased = leader.leased_index();
      if (leased)
        answer = leader.reads().try_fast_query(options.database, query,
                                               std::max(options.min_index, *leased));
    });
  }
  return answer;
}

void MultiDbCoordinator::end_moment(std::uint64_t moment) {
  parts_->reads->end_moment(kMainDatabase, moment);
}

void MultiDbCoordinator::open_stream(Query query, ReadOptions options,
                                     Callback<std::unique_ptr<QueryStream>> done) {
  const bool is_local = options.consistency == ReadConsistency::local;
  query.deadline = options.deadline;
  query.rights = options.context.rights;
  query.login = options.context.login;
  parts_->reads->read(
      {.query = std::move(query),
       .consistency = is_local ? ReadConsistency::local : ReadConsistency::linearizable,
       .min_index = options.min_index,
       .deadline_us = to_us(options.deadline),
       .done = GuaranteedCallback(std::move(done)),
       .node = std::move(options.node),
       .context = std::move(options.context),
       .database = options.database});
}

void MultiDbCoordinator::set_mode(ConsistencyMode mode, WriteOptions options,
                                  Callback<std::uint64_t> done) {
  ask<IndexAnswer>(*parts_->calls, ModeCall{mode}, std::move(options), std::move(done),
                   &IndexAnswer::index);
}

void MultiDbCoordinator::set_accounts(const Accounts& accounts, WriteOptions options,
                                      Callback<std::uint64_t> done) {
  ask<IndexAnswer>(*parts_->calls,
                   AccountsCall{.accounts = encode(accounts.change_since(accounts.version() - 1))},
                   std::move(options), std::move(done), &IndexAnswer::index);
}

void MultiDbCoordinator::change_settings(SettingsChange change, WriteOptions options,
                                         Callback<std::uint64_t> done) {
  ask<WriteReceipt>(*parts_->calls, SettingsCall{std::move(change)}, std::move(options),
                    std::move(done), &WriteReceipt::index);
}

void MultiDbCoordinator::verify(WriteOptions options, Callback<VerifyReport> done) {
  ask<VerifyReport>(*parts_->calls, VerifyCall{}, std::move(options), std::move(done));
}

void MultiDbCoordinator::verify(DatabaseId id, WriteOptions options, Callback<VerifyReport> done) {
  options.database = id;
  verify(std::move(options), std::move(done));
}

void MultiDbCoordinator::find_key(std::string key, WriteOptions options, Callback<KeyState> done) {
  OutcomeCall call{.key = stored_key(options.context.account(), std::move(key))};
  ask<KeyState>(*parts_->calls, std::move(call), std::move(options), std::move(done));
}

void MultiDbCoordinator::restore(RestoreRecord record, WriteOptions options,
                                 Callback<std::uint64_t> done) {
  ask<IndexAnswer>(*parts_->calls, RestoreCall{std::move(record)}, std::move(options),
                   std::move(done), &IndexAnswer::index);
}

void MultiDbCoordinator::transfer_leadership(NodeId to, WriteOptions options,
                                             Callback<std::uint64_t> done) {
  ask<IndexAnswer>(*parts_->calls, TransferCall{std::move(to)}, std::move(options), std::move(done),
                   &IndexAnswer::index);
}

void MultiDbCoordinator::change_member(MemberCall change, WriteOptions options,
                                       Callback<std::uint64_t> done) {
  ask<IndexAnswer>(*parts_->calls, std::move(change), std::move(options), std::move(done),
                   &IndexAnswer::index);
}

void MultiDbCoordinator::change_catalog(CatalogChange change, WriteOptions options,
                                        Callback<DatabaseInfo> done) {
  ask<DatabasePage>(*parts_->calls, CatalogCall{std::move(change)}, std::move(options),
                    std::move(done), [](const DatabasePage& page) { return page.databases.at(0); });
}

void MultiDbCoordinator::list_databases(DatabaseFilter filter, WriteOptions options,
                                        Callback<DatabasePage> done) {
  ask<DatabasePage>(*parts_->calls, DatabasesCall{std::move(filter)}, std::move(options),
                    std::move(done));
}

void MultiDbCoordinator::call_mounts(MountsCall call, WriteOptions options,
                                     Callback<MountList> done) {
  ask<MountList>(*parts_->calls, std::move(call), std::move(options), std::move(done));
}

std::shared_ptr<const ClusterSettings> MultiDbCoordinator::known_settings() const {
  return parts_->known->known_settings();
}

void MultiDbCoordinator::latest_accounts(Callback<std::shared_ptr<const Accounts>> done) {
  parts_->known->latest_accounts(std::move(done));
}

std::shared_ptr<const Accounts> MultiDbCoordinator::known_accounts() const {
  return parts_->known->known_accounts();
}

void MultiDbCoordinator::backup(std::filesystem::path target, CopyKind kind,
                                Callback<Position> done) {
  parts_->reads->backup(kMainDatabase, std::move(target), kind, std::move(done));
}

void MultiDbCoordinator::copy_before_restore(ReplacedDataWish wish, Callback<bool> done) {
  parts_->reads->copy_before_restore(kMainDatabase, std::move(wish), std::move(done));
}

void MultiDbCoordinator::stream_snapshot(DatabaseId id, const std::shared_ptr<SnapshotPipe>& pipe,
                                         bool yields) {
  parts_->reads->stream_snapshot(id, pipe, yields);
}

std::shared_ptr<Database> MultiDbCoordinator::database(const DatabaseInfo& info) {
  return std::make_shared<RoutedDatabase>(*this, *parts_->reads, parts_->nodes, info);
}

std::optional<DatabaseInfo> MultiDbCoordinator::known_database(std::string_view name) const {
  return parts_->nodes.read_latest_catalog([name](const Catalog& catalog) {
    const DatabaseRecord* record = catalog.find(name);
    return record == nullptr ? std::nullopt : std::optional(record->info);
  });
}

std::optional<DatabaseInfo> MultiDbCoordinator::known_database(DatabaseId id) const {
  return parts_->nodes.read_latest_catalog([id](const Catalog& catalog) {
    const DatabaseRecord* record = catalog.find(id);
    return record == nullptr ? std::nullopt : std::optional(record->info);
  });
}

std::shared_ptr<const Catalog> MultiDbCoordinator::known_catalog() const {
  return parts_->nodes.read_latest_catalog(
      [](const Catalog& catalog) { return std::make_shared<const Catalog>(catalog); });
}

std::uint64_t MultiDbCoordinator::catalog_changes() const {
  Index index = 0;
  parts_->nodes.for_each_data_node(
      [&index](DbNode& node) { index = std::max(index, node.catalog().changed_index()); });
  return index;
}

void MultiDbCoordinator::on_progress(std::function<void(DatabaseId)> listener) {
  parts_->events.set_listener(std::move(listener));
}

void MultiDbCoordinator::status(WriteOptions options, Callback<ClusterStatus> done) {
  // Its writer thread may be busy with a long transaction.
  if (parts_->nodes.with_leader([](const DbNode&) {})) return done(known_status());
  const std::int64_t latest = parts_->options.executor.now_us() + kStatusWaitUs;
  parts_->calls->ask({.body = StatusCall{},
                      .deadline_us = std::min(to_us(options.deadline), latest),
                      .done =
                          [nodes = parts_->routing.nodes,
                           done = std::move(done)](Result<CallResponse> answer) mutable {
                            ClusterStatus status = answer
                                                       ? std::get<ClusterStatus>(std::move(*answer))
                                                       : nodes->status();
                            nodes->add_down_nodes(status);
                            done(std::move(status));
                          },
                      .context = std::move(options.context)});
}

ConsistencyMode MultiDbCoordinator::known_mode() const {
  return parts_->nodes.mode();
}

ClusterStatus MultiDbCoordinator::known_status() const {
  ClusterStatus status = parts_->nodes.status();
  parts_->nodes.add_down_nodes(status);
  return status;
}

std::string MultiDbCoordinator::known_cluster_id() const {
  std::string id;
  parts_->nodes.with_any([&id](const Node& node) {
    id = node.cluster_id();
    return true;
  });
  return id;
}

CoreCounts MultiDbCoordinator::counts() const {
  CoreCounts counts = parts_->writes->counts();
  parts_->nodes.for_each_data_node([&](DbNode& node) { counts.nodes.push_back(node.counts()); });
  return counts;
}

std::uint64_t MultiDbCoordinator::applied_index() const {
  return parts_->nodes.applied_index(kMainDatabase);
}

Result<void> MultiDbCoordinator::check_ready() const {
  if (parts_->routing.wait->is_draining()) return fail(server_stopping());
  return parts_->nodes.check_ready();
}

void MultiDbCoordinator::announce_stop() {
  parts_->nodes.for_each_data_node([](DbNode& node) { node.announce_stop(); });
}

bool MultiDbCoordinator::drain(Deadline deadline) {
  parts_->routing.wait->drain();
  return parts_->writes->wait_until_drained(deadline);
}

void MultiDbCoordinator::attach(DbNode& node) {
  parts_->nodes.attach(node, &node);
}

void MultiDbCoordinator::attach(WitnessNode& node) {
  parts_->nodes.attach(node, nullptr);
}

void MultiDbCoordinator::detach(const std::string& id, std::string state, std::string detail) {
  parts_->nodes.mark_down(id, std::move(state), std::move(detail));
  parts_->routing.sent->end_if([&id](const auto& sent) { return sent.via == id; }, CallEnd::lost);
}

void MultiDbCoordinator::detach(const std::string& id) {
  parts_->nodes.remove(id);
  parts_->routing.sent->end_if([&id](const auto& sent) { return sent.via == id; }, CallEnd::lost);
}

}  // namespace quorate
