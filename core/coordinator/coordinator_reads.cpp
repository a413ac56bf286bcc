// Reads, and what this process knows about the cluster.
#include <algorithm>
#include <tuple>
#include <utility>

#include "core/coordinator/coordinator_routing.hpp"

namespace quorate {
namespace {

Error nothing_to_read(const NodeId& node) {
  const std::string what = node.empty()
                               ? "No node of this process has a readable copy at the moment."
                               : "Node " + node + " has no readable copy at the moment.";
  return {.code = ErrorCode::node_unavailable, .message = what, .node = node};
}

}  // namespace

// A node that meets a wrong page goes down to be repaired, and the query starts over.
void MultiDbCoordinator::Routing::run_on(DbNode& node, PendingQuery pending) {
  Query query = pending.query;
  const Index min_index = pending.min_index;
  const std::int64_t deadline_us = pending.deadline_us;
  const bool is_stream = pending.is_stream();
  const DatabaseId database = pending.database;
  auto done = [self = shared_from_this(),
               kept = std::move(pending)]<typename T>(Result<T> answer) mutable {
    if (answer || !must_read_again(answer.error()))
      return std::get<GuaranteedCallback<T>>(kept.done)(std::move(answer));
    self->later(
        [self, again = std::move(kept)]() mutable { self->read_unless_late(std::move(again)); });
  };
  is_stream
      ? node.reads().open_stream(database, std::move(query), min_index, deadline_us,
                                 std::move(done))
      : node.reads().query(database, std::move(query), min_index, deadline_us, std::move(done));
}

void MultiDbCoordinator::Routing::PendingQuery::read_early(DbNode& leader) {
  if (!may_read_early || !node.empty()) return;
  early_index = leader.reads().current_through(database);
  auto answer = leader.reads().try_fast_query(database, query, min_index);
  if (answer && *answer) early = std::move(**answer);
}

void MultiDbCoordinator::Routing::PendingQuery::refuse(Error error) {
  std::visit([&](auto& callback) { callback(fail(std::move(error))); }, done);
}

void MultiDbCoordinator::Routing::read(PendingQuery pending) {
  if (pending.consistency == ReadConsistency::leader) return read_on_leader(std::move(pending));
  if (pending.consistency == ReadConsistency::local || pending.is_confirmed)
    return read_on_node(std::move(pending));
  auto shared = std::make_shared<PendingQuery>(std::move(pending));
  const bool asked = with_own_leader([&](DbNode& leader) {
    shared->read_early(leader);
    leader.read_index(shared->deadline_us,
                      [self = shared_from_this(), shared](std::optional<Index> index) {
                        if (index) return self->read_confirmed(std::move(*shared), *index);
                        shared->early.reset();
                        self->later([self, shared] { self->read_unless_late(std::move(*shared)); });
                      });
  });
  if (asked) return;
  ask({.body = ReadIndexCall{},
       .deadline_us = shared->deadline_us,
       .done =
           [self = shared_from_this(), shared](Result<CallResponse> answer) {
             if (!answer) return shared->refuse(std::move(answer.error()));
             self->read_confirmed(std::move(*shared), std::get<IndexAnswer>(*answer).index);
           },
       .context = shared->context});
}

// Every write that was acknowledged before the read began is at `index` or before.
void MultiDbCoordinator::Routing::read_confirmed(PendingQuery&& pending, Index index) {
  const bool is_current =
      index <= pending.early_index || options.broken == Rule::early_reads_are_current;
  if (pending.early && is_current) return std::get<0>(pending.done)(std::move(*pending.early));
  pending.early.reset();
  pending.min_index = std::max(pending.min_index, index);
  read_on_node(std::move(pending));
}

void MultiDbCoordinator::Routing::read_unless_late(PendingQuery pending) {
  pending.may_read_early = false;
  if (options.executor.now_us() < pending.deadline_us) return read(std::move(pending));
  pending.refuse({.code = ErrorCode::no_leader,
                  .message = "No leader confirmed the read before the deadline."});
}

void MultiDbCoordinator::Routing::read_on_node(PendingQuery pending) {
  const NodeId wanted = pending.node;
  if (with_own_node(wanted, pending.database,
                    [&](DbNode& node) { run_on(node, std::move(pending)); }))
    return;
  if (pending.is_stream()) return pending.refuse(nothing_to_read(pending.node));
  // The leader has confirmed the index, so it can run the query too.
  if (pending.consistency == ReadConsistency::linearizable)
    return read_on_leader(std::move(pending));
  // A node that has just started may reach that index in time.
  if (pending.min_index > 0 && may_wait_until(pending.deadline_us)) {
    auto shared = std::make_shared<PendingQuery>(std::move(pending));
    return later([self = shared_from_this(), shared] { self->read_on_node(std::move(*shared)); });
  }
  pending.refuse(nothing_to_read(pending.node));
}

// A leader without a valid lease asks a majority first, as for a linearizable read.
void MultiDbCoordinator::Routing::read_on_leader(PendingQuery pending) {
  std::optional<Index> leased;
  const bool leads_here = with_own_leader([&](DbNode& leader) {
    leased = leader.leased_index();
    if (!leased) return;
    pending.min_index = std::max(pending.min_index, *leased);
    run_on(leader, std::move(pending));
  });
  if (leased) return;
  if (leads_here) {
    pending.consistency = ReadConsistency::linearizable;
    // Otherwise, a leader that cannot read the database would send the query back here at once.
    pending.is_confirmed = false;
    return read(std::move(pending));
  }
  ask({.body = QueryCall{.query = std::move(pending.query), .min_index = pending.min_index},
       .deadline_us = pending.deadline_us,
       .done =
           [done = std::get<0>(std::move(pending.done))](Result<CallResponse> answer) mutable {
             if (!answer) return done(fail(answer));
             done(std::get<QueryResponse>(std::move(*answer)));
           },
       .context = std::move(pending.context),
       .database = pending.database});
}

void MultiDbCoordinator::Routing::end_moment(DatabaseId database, std::uint64_t moment) {
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.data != nullptr) slot.data->reads().end_moment(database, moment);
  }
}

void MultiDbCoordinator::Routing::backup(DatabaseId database, std::filesystem::path target,
                                         CopyKind kind, Callback<Position> done) {
  GuaranteedCallback sure(std::move(done));
  const bool asked = with_own_node({}, database, [&](DbNode& node) {
    node.reads().backup(database, std::move(target), kind, std::move(sure));
  });
  if (!asked) sure(fail(nothing_to_read({})));
}

void MultiDbCoordinator::Routing::copy_before_restore(DatabaseId database, ReplacedDataWish wish,
                                                      Callback<bool> done) {
  GuaranteedCallback sure(std::move(done));
  const bool asked = with_own_node({}, database, [&](DbNode& node) {
    node.reads().copy_before_restore(database, std::move(wish), std::move(sure));
  });
  if (!asked) sure(fail(nothing_to_read({})));
}

std::uint64_t MultiDbCoordinator::Routing::applied_index(DatabaseId database) const {
  std::uint64_t index = 0;
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.data != nullptr) {
      index = std::max(index, slot.data->reads().own_index(database));
    } else if (slot.node != nullptr && slots.size() == 1) {
      index = slot.node->applied_index();
    }
  }
  return index;
}

Index MultiDbCoordinator::Routing::known_commit() const {
  Index index = 0;
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.node != nullptr) index = std::max(index, slot.node->known_commit());
  }
  return index;
}

// Returns the mode as known by the data node that has applied the most.
ConsistencyMode MultiDbCoordinator::Routing::known_mode() const {
  ConsistencyMode mode = ConsistencyMode::quorum;
  Index furthest = 0;
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.data == nullptr || slot.data->applied_index() < furthest) continue;
    furthest = slot.data->applied_index();
    mode = slot.data->mode();
  }
  return mode;
}

// Returns null if this process has never had a data node, or if that lacks its catalog.
std::shared_ptr<const Accounts> MultiDbCoordinator::Routing::own_accounts() const {
  std::shared_ptr<const Accounts> latest;
  bool lacks_catalog = false;
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.data == nullptr) continue;
    std::shared_ptr<const Accounts> own = slot.data->accounts();
    lacks_catalog |= own == nullptr;
    if (own && (!latest || own->version() > latest->version())) latest = std::move(own);
  }
  if (lacks_catalog && (!latest || latest->version() == 0)) return nullptr;
  // At the same version, a node that has been repaired knows better.
  const bool is_behind =
      !latest || (former_accounts && former_accounts->version() > latest->version());
  return is_behind ? former_accounts : latest;
}

std::shared_ptr<const Accounts> MultiDbCoordinator::Routing::known_accounts() {
  std::shared_ptr<const Accounts> latest = own_accounts();
  if (!latest) return accounts_of_leader();
  if (told_version <= latest->version()) return latest;
  const std::lock_guard lock(told_mutex);
  return told_accounts;
}

std::shared_ptr<const ClusterSettings> MultiDbCoordinator::Routing::known_settings() {
  std::vector<std::shared_ptr<const ClusterSettings>> own;
  {
    const std::shared_lock lock(slots_mutex);
    for (const auto& [id, slot] : slots) {
      if (slot.node != nullptr) own.push_back(slot.node->settings());
    }
  }
  // The leader's response brings the settings too.
  if (!own.empty() && !own_accounts()) accounts_of_leader();
  const std::lock_guard lock(told_mutex);
  for (auto& each : own) {
    if (each && (!newest_settings || each->version > newest_settings->version))
      newest_settings = std::move(each);
  }
  return newest_settings;
}

// Without a data node, as on a witness, this process does not know the users. It asks the leader
// while there are requests that need them. Returns null until there is an answer.
std::shared_ptr<const Accounts> MultiDbCoordinator::Routing::accounts_of_leader() {
  constexpr std::int64_t kAskAgainUs = 1'000'000;
  constexpr std::int64_t kTrustUs = 3'000'000;
  const std::int64_t now = options.executor.now_us();
  std::unique_lock lock(told_mutex);
  const std::shared_ptr<const Accounts> told = now - told_us < kTrustUs ? told_accounts : nullptr;
  if (asked_us && now - *asked_us < kAskAgainUs) return told;
  lock.unlock();
  latest_accounts([](const auto&) {});
  return told;
}

// Everybody who asks while the leader is being asked shares the next question, because the answer
// to this one may be older than what they want to know.
void MultiDbCoordinator::Routing::latest_accounts(AccountsCallback done) {
  {
    const std::lock_guard lock(told_mutex);
    want_accounts.push_back(std::move(done));
    if (std::exchange(is_asking, true)) return;
  }
  ask_for_accounts();
}

void MultiDbCoordinator::Routing::ask_for_accounts() {
  constexpr std::int64_t kPatienceUs = 1'000'000;
  const std::int64_t now = options.executor.now_us();
  std::vector<AccountsCallback> askers;
  std::shared_ptr<const Accounts> base = own_accounts();
  {
    const std::lock_guard lock(told_mutex);
    if (want_accounts.empty()) {
      is_asking = false;
      return;
    }
    askers.swap(want_accounts);
    asked_us = now;
    if (!base || told_version > base->version()) base = told_accounts;
  }
  ask({.body = KnownAccountsCall{base ? std::optional(base->version()) : std::nullopt},
       .deadline_us = now + kPatienceUs,
       .done = [self = shared_from_this(), now, base,
                askers = std::move(askers)](auto answer) mutable {
         const auto told = self->note_accounts(answer, base ? *base : Accounts(), now);
         for (AccountsCallback& done : askers) done(told);
         self->ask_for_accounts();
       }});
}

Result<std::shared_ptr<const Accounts>> MultiDbCoordinator::Routing::note_accounts(
    const Result<CallResponse>& answer, const Accounts& base, std::int64_t asked_at_us) {
  Result<Accounts> accounts = fail(ErrorCode::no_leader, "");
  if (!answer)
    accounts = fail(answer);
  else if (const auto* known = std::get_if<KnownAccounts>(&*answer))
    accounts = decode_accounts(known->accounts, base);
  const std::lock_guard lock(told_mutex);
  // Without a leader, what it said last still counts.
  told_us = asked_at_us;
  if (!accounts) return fail(accounts);
  const ClusterSettings& settings = std::get<KnownAccounts>(*answer).settings;
  if (!newest_settings || settings.version > newest_settings->version)
    newest_settings = std::make_shared<const ClusterSettings>(settings);
  if (!told_accounts || accounts->version() > told_accounts->version()) {
    told_accounts = std::make_shared<const Accounts>(std::move(*accounts));
    told_version = told_accounts->version();
  }
  return told_accounts;
}

// Returns the leader's view or, without a leader here, that of the node that is furthest ahead.
ClusterStatus MultiDbCoordinator::Routing::own_status() const {
  ClusterStatus best;
  const auto rank = [](const ClusterStatus& status) {
    return std::tuple(!status.source.empty(), status.term, status.leader == status.source,
                      status.commit_index);
  };
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.node == nullptr) continue;
    ClusterStatus status = slot.node->status();
    if (rank(status) > rank(best)) best = std::move(status);
  }
  return best;
}

// Adds the nodes of this process that are down, about which it knows more than the leader.
void MultiDbCoordinator::Routing::tell_of_own_nodes(ClusterStatus& status) const {
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.node != nullptr) continue;
    const auto known = std::ranges::find(status.nodes, id, &NodeStatus::id);
    NodeStatus& node = known == status.nodes.end()
                           ? status.nodes.emplace_back(NodeStatus{.id = id, .role = "learner"})
                           : *known;
    node.state = slot.state;
    node.detail = slot.detail;
  }
}

}  // namespace quorate
