// Membership: nodes that join, are removed, or lose their files and come back as a new instance.
#include <algorithm>

#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

// How long the network and a pause may delay a request.
constexpr std::int64_t kSlowestRequestUs = 4 * kSecond;

}  // namespace

Membership World::first_membership() const {
  Membership membership;
  for (const auto& host : hosts_) {
    if (host->is_out) continue;
    membership.put({.id = host->config.id,
                    .instance = host->log.instance,
                    .witness = host->is_witness,
                    .preferred = host->config.preferred_leader});
  }
  return membership;
}

// Returns the latest committed membership that any node has applied.
const Membership* World::committed_membership() {
  return memberships_.empty() ? nullptr : &memberships_.rbegin()->second;
}

// A leader may have committed the removal and gone down before any node applied it.
bool World::is_being_removed(const NodeId& id) {
  const auto removes = [&](const Entry& entry) {
    return entry.kind == EntryKind::membership && entry.index > memberships_.rbegin()->first &&
           parse_membership(*entry.payload)->find(id) == nullptr;
  };
  return std::ranges::any_of(
      hosts_, [&](const auto& host) { return std::ranges::any_of(host->log.entries, removes); });
}

// Creates files for a node that has none. They only say which cluster it belongs to.
void World::begin(Host& host) {
  const Membership& membership = *committed_membership();
  if (auto begun = open_log(host)->begin(host.config.id, membership); !begun)
    throw Violation("the log cannot be begun: " + begun.error().message);
  host.is_out = false;
  if (host.is_witness) return;
  MemoryEngine engine(host.disk);
  const ClusterMeta meta{.cluster_id = "simulated",
                         .node_id = host.config.id,
                         .role = host.config.preferred_leader ? "master" : "backup",
                         .mode = first_mode_,
                         .membership = membership};
  if (!engine.write_meta(meta)) throw Violation("the meta cannot be written");
}

// Deletes everything that the host has. It comes back as a new instance.
void World::wipe(Host& host) {
  trace(host.config.id + " loses its files");
  ++summary_.wipes;
  if (is_up(host)) crash(host, false);
  host.disk = std::make_shared<MemoryDisk>();
  host.databases = {};
  host.damage.clear();
  host.files.wipe();
  host.log = {.on_write = std::move(host.log.on_write)};
  open_log(host);
  host.repairs = false;
  host.is_out = true;
  host.joins = true;
}

// Acts as the operator: gives removed nodes new files after a while, and lets nodes without files
// join.
void World::reconcile() {
  note_repairs();
  if (const Membership* decided = committed_membership(); decided != nullptr) {
    for (auto& host : hosts_) {
      if (host->is_out) {
        if (host->joins || !disturbs_ || scheduler_.random.chance(200)) join(*host);
        continue;
      }
      const Member* member = decided->find(host->config.id);
      if (member != nullptr && member->instance == host->log.instance) continue;
      const bool newer = std::ranges::any_of(hosts_, [&](const auto& other) {
        const Member* decided_other = decided->find(other->config.id);
        return other != host && decided_other != nullptr &&
               decided_other->instance == other->log.instance && is_up(*other) &&
               other->view().membership != nullptr &&
               other->view().membership->find(host->config.id) != nullptr;
      });
      if (!newer && (!disturbs_ || scheduler_.random.chance(200))) wipe(*host);
    }
  }
  later(scheduler_.random.between(300'000, kSecond), [this] { reconcile(); });
}

void World::join(Host& host) {
  host.joins = true;
  const Membership* decided = committed_membership();
  const Member* member = decided->find(host.config.id);
  if (member != nullptr && member->instance == host.log.instance) {
    host.joins = false;
    begin(host);
    return start(host);
  }
  Host& asked = *hosts_[static_cast<std::size_t>(
      scheduler_.random.between(0, static_cast<std::int64_t>(hosts_.size()) - 1))];
  if (!asked.node) return;
  const Member wanted{.id = host.config.id,
                      .instance = host.log.instance,
                      .witness = host.is_witness,
                      .preferred = host.config.preferred_leader};
  coordinator_of(asked).change_member(
      {.member = wanted}, {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
      [this, id = host.config.id](const Result<std::uint64_t>& index) {
        if (index) settings_index_ = std::max(settings_index_, *index);
        trace(id + (index ? " joins at " + std::to_string(*index)
                          : " cannot join: " + index.error().message));
      });
}

// Returns whether every member has everything it should. Faults that destroy data require this, so
// that at most one member is affected, and a majority without it has all that was acknowledged.
bool World::is_whole() {
  const auto is_sound = [](const auto& host) {
    return host->damage.empty() && (!host->node || has_all(*host));
  };
  return has_all_members() && std::ranges::all_of(hosts_, is_sound);
}

// The same, but further databases may be damaged.
bool World::has_all_members() {
  const Membership* decided = committed_membership();
  const auto well = [&](const Member& member) {
    if (!member.voter || member.out) return false;
    return std::ranges::any_of(hosts_, [&](const auto& host) {
      return host->config.id == member.id && !host->is_out &&
             host->log.instance == member.instance && !host->repairs && !host->corrupts;
    });
  };
  const auto changes = [&](const auto& host) {
    return std::ranges::any_of(host->log.entries, [&](const Entry& entry) {
      return entry.kind == EntryKind::membership && entry.index > memberships_.rbegin()->first;
    });
  };
  // A recently requested change may not be in any log yet.
  if (scheduler_.now_us() < removal_possible_until_us_) return false;
  if (std::ranges::any_of(hosts_, changes)) return false;
  return std::ranges::none_of(hosts_, &Host::joins) && std::ranges::all_of(decided->members, well);
}

// A node that has been removed keeps its files for a while, but no member can fetch them.
bool World::is_data_member(const Host& host) {
  const Member* member = committed_membership()->find(host.config.id);
  return !host.is_witness && !host.is_out && member != nullptr &&
         member->instance == host.log.instance;
}

// Returns whether this host's data may be lost. A witness that retains little of its log may lack
// entries that the only other data node needs.
bool World::can_spare(const Host& lost) {
  return std::ranges::all_of(hosts_, [&](const auto& witness) {
    if (!witness->is_witness) return true;
    return std::ranges::any_of(hosts_, [&](const auto& other) {
      return other.get() != &lost && is_data_member(*other) &&
             other->log.last_index() >= witness->log.base.index;
    });
  });
}

void World::disturb_membership() {
  Random& random = scheduler_.random;
  Host& host = *hosts_[static_cast<std::size_t>(
      random.between(0, static_cast<std::int64_t>(hosts_.size()) - 1))];
  Host& asked = *hosts_[static_cast<std::size_t>(
      random.between(0, static_cast<std::int64_t>(hosts_.size()) - 1))];
  const bool may_lose_one = committed_membership()->voters() > 2 && is_whole() && !host.is_out;
  if (random.chance(300)) {
    if (may_lose_one && can_spare(host)) wipe(host);
    return;
  }
  if (!asked.node) return;
  const auto deadline = deadline_at(scheduler_.now_us() + kSecond);
  const auto done = [this, id = host.config.id](const char* what,
                                                const Result<std::uint64_t>& index) {
    if (index) ++summary_.changes;
    trace(std::string(what) + id + (index ? ": done" : ": " + index.error().message));
  };
  if (random.chance(600)) {
    coordinator_of(asked).transfer_leadership(
        host.config.id, {.deadline = deadline},
        [done](const Result<std::uint64_t>& index) { done("transfer to ", index); });
    return;
  }
  if (!may_lose_one) return;
  removal_possible_until_us_ = to_us(deadline) + kSlowestRequestUs;
  coordinator_of(asked).change_member(
      {.member = {.id = host.config.id}, .remove = true}, {.deadline = deadline},
      [done](const Result<std::uint64_t>& index) { done("removal of ", index); });
}

// A node that is not a member requests votes as if the leader had asked it to.
void World::check_stranger() {
  run_until(scheduler_.now_us() + kSecond);
  const Host* before = leader();
  if (before == nullptr) return;
  const Term term = before->node->consensus_view().leadership.term;
  const VoteRequest request{.transfer = true,
                            .term = term + 1'000,
                            .last_log = {.index = before->log.last_index() + 1'000, .term = term}};
  for (const auto& host : hosts_)
    network_.send({.from = "stranger", .to = host->config.id, .body = RaftBody(request)});
  run_until(scheduler_.now_us() + kSecond);
  if (leader() != before || before->node->consensus_view().leadership.term != term)
    throw Violation("a stranger unseated the leader of term " + std::to_string(term));
}

}  // namespace quorate::sim
