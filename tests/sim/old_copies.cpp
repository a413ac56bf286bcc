// Disks that go back in time: a node's files are replaced with an older copy of themselves. See
// docs/internals/decisions/0005-members-are-instances.md for what a cluster can survive of that.
#include <algorithm>
#include <utility>

#include "tests/sim/world.hpp"

namespace quorate::sim {

struct World::OldCopy {
  SimDisk::Image files;
  MemoryDisk::Version database;
  ExpectedLog log;
  std::map<DatabaseId, MemoryDisk::Version> others = {};
};

// Returns null unless the node is well.
std::shared_ptr<World::OldCopy> World::copy_of(const Host& host) {
  const bool is_well = (host.node || host.witness) && !host.crash_scheduled && !host.repairs;
  if (!is_well || !host.log.is_certain || !host.damage.empty()) return nullptr;
  auto copy = std::make_shared<OldCopy>(host.files.image(), host.disk->current(), host.log);
  for (const auto& [id, content] : host.databases.disks) copy->others[id] = content->current();
  return copy;
}

// Returns whether the node would forget no vote, and only entries that all other nodes have.
bool World::may_forget(const Host& host, const OldCopy& copy) {
  if (!is_up(host) || host.crash_scheduled || has_corrupted_ || !is_whole()) return false;
  if (host.log.instance != copy.log.instance || host.log.hard_state != copy.log.hard_state)
    return false;
  const Position last =
      host.log.entries.empty() ? host.log.base : host.log.entries.back().position();
  return std::ranges::all_of(hosts_, [&](const auto& other) {
    const ExpectedLog& log = other->log;
    const bool has_last = log.base.index >= last.index ||
                          (log.holds(last.index) && log.at(last.index).term == last.term);
    return other->is_out || (log.is_certain && has_last);
  });
}

// Leaves the node down.
void World::put_back(Host& host, const OldCopy& copy) {
  trace("the files of " + host.config.id + " go back to index " +
        std::to_string(copy.log.last_index()));
  ++summary_.put_back;
  crash(host, false);
  host.files.put_back(copy.files);
  host.disk->replace(copy.database);
  host.databases = {};
  for (const auto& [id, content] : copy.others) host.put_database(id, content);
  host.log = copy.log;
  host.log.next_write = ExpectedLog::Fault::none;
  host.log.is_full = false;
}

// Beside a witness, the other data node would have the only copy, and other faults may destroy it.
void World::put_back_one() {
  Host& host = any_host();
  const auto copy = copy_of(host);
  if (copy == nullptr || std::ranges::any_of(hosts_, &Host::is_witness)) return;
  later(scheduler_.random.between(10'000, kSecond), [this, &host, copy] {
    if (!disturbs_ || !may_forget(host, *copy)) return;
    if (has_databases_) host.damage[kMainDatabase] = {.lost_index = host.log.last_index()};
    put_back(host, *copy);
    start_later(host);
  });
}

World::Host* World::any_follower(const Host* except) {
  const Host* const head = leader();
  std::vector<Host*> followers;
  for (const auto& host : hosts_) {
    if (host.get() != head && host.get() != except && is_up(*host)) followers.push_back(host.get());
  }
  if (head == nullptr || followers.empty()) return nullptr;
  return followers[scheduler_.random.next() % followers.size()];
}

void World::expect_to_catch_up(const Host& host, Index index) {
  if (run_until_true([&] { return host.log.last_index() >= index; }, 30 * kSecond)) return;
  throw Violation(host.config.id + " does not catch up from an old copy: " + state_of_hosts());
}

// A follower goes back under the same leader, which believes that it has everything.
void World::check_old_copy() {
  Host* const follower = any_follower();
  const auto copy = follower == nullptr ? nullptr : copy_of(*follower);
  if (copy == nullptr) return;
  expect_writes("before a copy is put back");
  if (!run_until_true([&] { return may_forget(*follower, *copy); }, kSecond)) return;
  const Index last = follower->log.last_index();
  put_back(*follower, *copy);
  start(*follower);
  expect_to_catch_up(*follower, last);
  check_membership();
}

// A follower forgets writes that only the leader has too. It hears the leader once more, but cannot
// catch up before the leader is lost. The other two must wait for it, rather than elect each other.
void World::check_forgotten_acknowledgements() {
  if (committed_membership()->voters() != 3 || has_corrupted_ || !is_whole()) return;
  Host* const head = leader();
  Host* const forgetful = any_follower();
  Host* const absent = any_follower(forgetful);
  const auto copy = absent == nullptr ? nullptr : copy_of(*forgetful);
  if (copy == nullptr) return;
  crash(*absent, false);
  expect_writes("although two of three nodes are up");
  if (leader() != head || !copy_of(*forgetful) || forgetful->log.hard_state != copy->log.hard_state)
    return start(*absent);
  const Index last = forgetful->log.last_index();
  network_.cut(forgetful->config.id, head->config.id);
  put_back(*forgetful, *copy);
  start(*forgetful);
  run_until(scheduler_.now_us() + 2 * to_us(head->timing.heartbeat));
  const bool has_heard =
      is_up(*forgetful) && is_up(*head) && forgetful->view().leader_commit >= head->view().commit;
  if (has_heard) crash(*head, false);
  network_.heal();
  if (has_heard) {
    start(*absent);
    run_until(scheduler_.now_us() + 5 * longest_election_timeout_us());
    start(*head);
  }
  expect_to_catch_up(*forgetful, last);
  if (!has_heard) start(*absent);
  check_membership();
}

}  // namespace quorate::sim
