#include "core/coordinator/coordinator.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/coordinator/coordinator_routing.hpp"
#include "core/coordinator/response_callbacks.hpp"
#include "core/coordinator/stored_key.hpp"
#include "core/coordinator/table_renames.hpp"
#include "core/data/read_stamp.hpp"
#include "core/data/transaction_limit.hpp"
#include "core/node/witness_node.hpp"

namespace quorate {
namespace {

// After this long without an answer from the leader, the status is shown as this process knows it.
constexpr std::int64_t kStatusWaitUs = 1'000'000;

std::string make_id(Executor& executor, const Transaction& transaction) {
  const Digest id{.high = executor.random(), .low = executor.random()};
  return to_string(transaction.key ? with_read_stamp(id, transaction.rights) : id);
}

}  // namespace

MultiDbCoordinator::MultiDbCoordinator(Options options)
    : impl_(std::make_shared<Routing>(std::move(options))) {}
MultiDbCoordinator::~MultiDbCoordinator() = default;

NodeObserver& MultiDbCoordinator::observer() {
  return *impl_;
}
const CoreLimits& MultiDbCoordinator::limits() const {
  return impl_->options.limits;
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
  if (transaction.id.empty()) transaction.id = make_id(impl_->options.executor, transaction);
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
  impl_->submit({.kind = EntryKind::batch,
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
  impl_->read({.query = std::move(query),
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
    impl_->with_own_node(options.node, options.database, [&](DbNode& own) {
      answer = own.reads().try_fast_query(options.database, query, options.min_index);
    });
  } else if (options.consistency == ReadConsistency::leader) {
    impl_->with_own_leader([&](DbNode& leader) {
      const auto leased = leader.leased_index();
      if (leased)
        answer = leader.reads().try_fast_query(options.database, query,
                                               std::max(options.min_index, *leased));
    });
  }
  return answer;
}

void MultiDbCoordinator::end_moment(std::uint64_t moment) {
  impl_->end_moment(kMainDatabase, moment);
}

void MultiDbCoordinator::open_stream(Query query, ReadOptions options,
                                     Callback<std::unique_ptr<QueryStream>> done) {
  const bool is_local = options.consistency == ReadConsistency::local;
  query.deadline = options.deadline;
  query.rights = options.context.rights;
  query.login = options.context.login;
  impl_->read({.query = std::move(query),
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
  impl_->ask({.body = ModeCall{mode},
              .deadline_us = to_us(options.deadline),
              .done = answer_index(std::move(done)),
              .context = std::move(options.context)});
}

void MultiDbCoordinator::set_accounts(const Accounts& accounts, WriteOptions options,
                                      Callback<std::uint64_t> done) {
  impl_->ask(
      {.body = AccountsCall{.accounts = encode(accounts.change_since(accounts.version() - 1))},
       .deadline_us = to_us(options.deadline),
       .done = answer_index(std::move(done)),
       .context = std::move(options.context)});
}

void MultiDbCoordinator::change_settings(SettingsChange change, WriteOptions options,
                                         Callback<std::uint64_t> done) {
  auto answered = [done = std::move(done)](Result<CallResponse> answer) mutable {
    if (!answer) return done(fail(answer));
    if (const auto* receipt = std::get_if<WriteReceipt>(&*answer)) return done(receipt->index);
    done(fail(ErrorCode::node_unavailable,
              "This changes the cluster's "
              "format, so every node must run a release that knows it. The leader runs an earlier "
              "one. Upgrade it first."));
  };
  impl_->ask({.body = SettingsCall{std::move(change)},
              .deadline_us = to_us(options.deadline),
              .done = std::move(answered),
              .context = std::move(options.context)});
}

std::shared_ptr<const ClusterSettings> MultiDbCoordinator::known_settings() const {
  return impl_->known_settings();
}

void MultiDbCoordinator::latest_accounts(Callback<std::shared_ptr<const Accounts>> done) {
  impl_->latest_accounts(std::move(done));
}

std::shared_ptr<const Accounts> MultiDbCoordinator::known_accounts() const {
  return impl_->known_accounts();
}

void MultiDbCoordinator::verify(WriteOptions options, Callback<VerifyReport> done) {
  impl_->ask({.body = VerifyCall{},
              .deadline_us = to_us(options.deadline),
              .done =
                  [done = std::move(done)](Result<CallResponse> answer) mutable {
                    if (!answer) return done(fail(answer));
                    done(std::get<VerifyReport>(std::move(*answer)));
                  },
              .context = std::move(options.context),
              .database = options.database});
}

void MultiDbCoordinator::find_key(std::string key, WriteOptions options, Callback<KeyState> done) {
  impl_->ask({.body = OutcomeCall{.key = stored_key(options.context.account(), std::move(key))},
              .deadline_us = to_us(options.deadline),
              .done =
                  [done = std::move(done)](Result<CallResponse> answer) mutable {
                    if (!answer) return done(fail(answer));
                    done(std::get<KeyState>(std::move(*answer)));
                  },
              .context = std::move(options.context),
              .database = options.database});
}

void MultiDbCoordinator::backup(std::filesystem::path target, CopyKind kind,
                                Callback<Position> done) {
  impl_->backup(kMainDatabase, std::move(target), kind, std::move(done));
}

void MultiDbCoordinator::copy_before_restore(ReplacedDataWish wish, Callback<bool> done) {
  impl_->copy_before_restore(kMainDatabase, std::move(wish), std::move(done));
}

void MultiDbCoordinator::restore(RestoreRecord record, WriteOptions options,
                                 Callback<std::uint64_t> done) {
  impl_->ask({.body = RestoreCall{std::move(record)},
              .deadline_us = to_us(options.deadline),
              .done = answer_index(std::move(done)),
              .context = std::move(options.context),
              .database = options.database});
}

void MultiDbCoordinator::transfer_leadership(NodeId to, WriteOptions options,
                                             Callback<std::uint64_t> done) {
  impl_->ask({.body = TransferCall{std::move(to)},
              .deadline_us = to_us(options.deadline),
              .done = answer_index(std::move(done)),
              .context = std::move(options.context)});
}

void MultiDbCoordinator::change_member(MemberCall change, WriteOptions options,
                                       Callback<std::uint64_t> done) {
  impl_->ask({.body = std::move(change),
              .deadline_us = to_us(options.deadline),
              .done = answer_index(std::move(done)),
              .context = std::move(options.context)});
}

void MultiDbCoordinator::status(WriteOptions options, Callback<ClusterStatus> done) {
  // Its writer thread may be busy with a long transaction.
  if (impl_->with_own_leader([](const DbNode&) {})) return done(known_status());
  const std::int64_t latest = impl_->options.executor.now_us() + kStatusWaitUs;
  impl_->ask({.body = StatusCall{},
              .deadline_us = std::min(to_us(options.deadline), latest),
              .done =
                  [routing = impl_, done = std::move(done)](Result<CallResponse> answer) mutable {
                    ClusterStatus status = answer ? std::get<ClusterStatus>(std::move(*answer))
                                                  : routing->own_status();
                    routing->tell_of_own_nodes(status);
                    done(std::move(status));
                  },
              .context = std::move(options.context)});
}

ConsistencyMode MultiDbCoordinator::known_mode() const {
  return impl_->known_mode();
}

ClusterStatus MultiDbCoordinator::known_status() const {
  ClusterStatus status = impl_->own_status();
  impl_->tell_of_own_nodes(status);
  return status;
}

std::string MultiDbCoordinator::known_cluster_id() const {
  const std::shared_lock lock(impl_->slots_mutex);
  for (const auto& [id, slot] : impl_->slots) {
    if (slot.node != nullptr) return slot.node->cluster_id();
  }
  return {};
}

CoreCounts MultiDbCoordinator::counts() const {
  CoreCounts counts;
  counts.decided = impl_->decided;
  for (std::size_t code = 0; code < kErrorCodes; ++code)
    counts.refused[code] = impl_->refused[code];
  const std::shared_lock lock(impl_->slots_mutex);
  for (const auto& [id, slot] : impl_->slots) {
    if (slot.data != nullptr) counts.nodes.push_back(slot.data->counts());
  }
  return counts;
}

std::uint64_t MultiDbCoordinator::applied_index() const {
  return impl_->applied_index(kMainDatabase);
}

// The error is not_supported, with the reason database_not_open, if a node has caught up, and only
// `main` keeps it from being ready.
Result<void> MultiDbCoordinator::check_ready() const {
  if (impl_->draining) return fail(ErrorCode::shutting_down, "The server is stopping.");
  ErrorCode code = ErrorCode::node_unavailable;
  std::string lacks;
  ErrorReason reason = ErrorReason::none;
  const std::shared_lock lock(impl_->slots_mutex);
  for (const auto& [id, slot] : impl_->slots) {
    const bool is_witness = slot.node != nullptr && slot.data == nullptr;
    // A witness that runs beside a data node does not count; the data node does.
    if (is_witness && impl_->slots.size() > 1) continue;
    if (!lacks.empty()) lacks += ' ';
    const bool lacks_main = slot.data != nullptr && slot.data->lacks_only_main();
    if (lacks_main) {
      code = ErrorCode::not_supported;
      reason = ErrorReason::database_not_open;
    }
    if (slot.node == nullptr) {
      lacks += "Node " + id + " is down (" + slot.state + "). " + slot.detail;
    } else if (slot.node->has_caught_up()) {
      return {};
    } else if (slot.node->is_stalled()) {
      lacks += "The database of node " + id + " does not respond. Its disk may hang.";
    } else if (lacks_main) {
      lacks += "Node " + id + " has no usable copy of main at the moment.";
    } else if (const NodeId leader = slot.node->leadership().leader; leader.empty()) {
      if (code != ErrorCode::not_supported) code = ErrorCode::no_leader;
      lacks += "Node " + id + " knows no leader.";
    } else if (leader == id) {
      lacks += "Node " + id + " has just become the leader.";
    } else {
      lacks += "Node " + id + " is catching up with " + leader + ", the leader.";
    }
    const std::string detail = slot.data == nullptr ? "" : slot.data->view().detail;
    if (!detail.empty()) lacks += ' ' + detail;
  }
  return fail(code, reason, std::move(lacks));
}

void MultiDbCoordinator::announce_stop() {
  const std::shared_lock lock(impl_->slots_mutex);
  for (const auto& [id, slot] : impl_->slots) {
    if (slot.data != nullptr) slot.data->announce_stop();
  }
}

bool MultiDbCoordinator::drain(Deadline deadline) {
  impl_->draining = true;
  std::unique_lock lock(impl_->drained_mutex);
  return impl_->drained.wait_until(lock, deadline,
                                   [this] { return impl_->outstanding.total() == 0; });
}

void MultiDbCoordinator::attach(DbNode& node) {
  const std::unique_lock lock(impl_->slots_mutex);
  impl_->slots[node.id()] = {.node = &node, .data = &node, .state = "running", .detail = {}};
}

void MultiDbCoordinator::attach(WitnessNode& node) {
  const std::unique_lock lock(impl_->slots_mutex);
  impl_->slots[node.id()] = {.node = &node, .data = nullptr, .state = "running", .detail = {}};
}

void MultiDbCoordinator::detach(const std::string& id, std::string state, std::string detail) {
  {
    const std::unique_lock lock(impl_->slots_mutex);
    // A node whose state is being repaired knows no users, which must not open the doors.
    const std::uint64_t known = impl_->former_accounts ? impl_->former_accounts->version() : 0;
    if (const DbNode* data = impl_->slots[id].data) {
      auto own = data->accounts();
      if ((own ? own->version() : 0) >= known) impl_->former_accounts = std::move(own);
    }
    impl_->slots[id] = {
        .node = nullptr, .data = nullptr, .state = std::move(state), .detail = std::move(detail)};
  }
  impl_->try_again_if([&id](const auto& sent) { return sent.via == id; });
}

void MultiDbCoordinator::detach(const std::string& id) {
  {
    const std::unique_lock lock(impl_->slots_mutex);
    impl_->slots.erase(id);
  }
  impl_->try_again_if([&id](const auto& sent) { return sent.via == id; });
}

}  // namespace quorate
