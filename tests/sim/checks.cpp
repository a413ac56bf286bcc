// The guarantees, as far as they can be observed from outside.
#include <algorithm>
#include <unordered_map>

#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

std::string at(Index index) {
  return " at index " + std::to_string(index);
}

}  // namespace

void World::check_step() {
  for (auto& host : hosts_) {
    if (!is_up(*host)) continue;
    check_view(*host);
    if (host->node && host->node->applied_index() != host->checked_applied) check_applied(*host);
  }
}

// A node that forgets its vote in a crash can elect a second leader.
void World::check_vote(const Message& message) {
  const auto* vote = std::get_if<VoteReply>(std::get_if<RaftBody>(&message.body));
  if (vote == nullptr || vote->pre || !vote->granted) return;
  for (const auto& host : hosts_) {
    // The sender would take an exception for a failure of its log.
    if (host->config.id == message.from && host->log.hard_state.term < vote->term)
      later(0, [id = message.from] { throw Violation(id + " has sent a vote before storing it"); });
  }
}

void World::check_view(Host& host) {
  const std::uint64_t published = host.views_published();
  if (published == host.checked_views) return;
  host.checked_views = published;
  const ConsensusDriver::View view = host.view();
  if (view.leadership.role == Role::leader && view.leadership.term != host.checked_leader_term) {
    host.checked_leader_term = view.leadership.term;
    check_leader(host, view.leadership.term);
  }
  if (view.commit < host.checked_commit)
    throw Violation(host.config.id + " moved its commit index back");
  if (view.last_index < view.commit)
    throw Violation(host.config.id + " dropped a committed entry" + at(view.commit));
  host.checked_commit = view.commit;
  if (has_databases_) follow_log(host, view.commit);
}

// Checks election safety and leader completeness (Raft, figure 3).
void World::check_leader(Host& host, Term term) {
  const auto [known, is_new] = leaders_.emplace(term, host.config.id);
  if (!is_new && known->second != host.config.id) {
    throw Violation("two leaders in term " + std::to_string(term) + ": " + known->second + " and " +
                    host.config.id);
  }
  trace(host.config.id + " leads term " + std::to_string(term));
  for (auto& other : hosts_) {
    if (other.get() != &host && other->node && other->node->leads()) question_again(*other);
  }
  if (hunts_leaders_ && disturbs_) hunt(host);
  // Late votes may still elect a leader in a term that other nodes have left behind. It need not
  // have the entries committed since then.
  if (leaders_.rbegin()->first != term) return;
  for (Index index = host.log.base.index + 1; index < decided_.size(); ++index) {
    if (decided_[index].index == 0) continue;
    if (!host.log.holds(index) || host.log.at(index).term != decided_[index].term) {
      throw Violation("the leader of term " + std::to_string(term) + " lacks the decided entry" +
                      at(index));
    }
  }
}

// Checks state machine safety (Raft, figure 3), and that nodes at the same index have the same
// content.
void World::check_applied(Host& host) {
  const Index applied = host.node->applied_index();
  if (applied < host.checked_applied) throw Violation(host.config.id + " went back" + at(applied));
  for (Index index = host.checked_applied + 1; index <= applied; ++index) {
    if (index <= host.log.base.index) continue;
    if (!host.log.holds(index))
      throw Violation(host.config.id + " applied what its log does not hold" + at(index));
    if (decided_.size() <= index) decided_.resize(index + 1);
    Position& decided = decided_[index];
    const Position own = host.log.at(index).position();
    if (decided.index == 0) decided = own;
    if (decided != own)
      throw Violation(host.config.id + " applied another entry than others" + at(index));
    const Entry& entry = host.log.at(index);
    if (entry.kind == EntryKind::membership)
      memberships_[index] = parse_membership(*entry.payload).value();
  }
  host.checked_applied = applied;
  if (has_databases_) check_logins(host);
  if (host.node->leads() && std::exchange(host.strikes_on_apply, false)) {
    later(scheduler_.random.between(0, 1'000), [this, &host] { strike(host); });
  }
  const auto [position, digest] =
      std::pair(host.disk->current()->meta->applied, host.disk->current()->meta->digest);
  // The node's writer is in the middle of applying several entries. Those of other databases do
  // not move the position of `main`.
  if (position.index != applied && !has_databases_) return;
  const auto [known, is_new] = digests_.emplace(position.index, digest);
  if (!is_new && known->second != digest)
    throw Violation(host.config.id + " has another digest than others" + at(applied));
}

void World::check_read(const Ledger& ledger, std::int64_t value, std::int64_t floor,
                       const char* kind) {
  if (value < floor) {
    throw Violation(std::string("a ") + kind + " read saw " + std::to_string(value) + " after " +
                    std::to_string(floor) + " had been acknowledged" + in(ledger));
  }
  if (value > ledger.attempts || value < ledger.origin)
    throw Violation("a read saw what was never written" + in(ledger));
}

void World::check_prepared_everywhere(const WriteReceipt& receipt) {
  if (receipt.mode != ConsistencyMode::dual_write) return;
  const auto after = memberships_.lower_bound(receipt.index);
  for (const Member& member : std::prev(after)->second.members) {
    if (member.witness || !member.voter || member.out) continue;
    if (prepared_[receipt.transaction_id].contains(member.id)) continue;
    throw Violation("dual_write acknowledged " + receipt.transaction_id + ", which " + member.id +
                    " has not prepared");
  }
}

// When all is calm and every node that can be up is up, a write must succeed soon.
void World::check_progress() {
  auto done = std::make_shared<bool>(false);
  const std::int64_t end = scheduler_.now_us() + 20 * kSecond;
  // Retried, because it is refused until there is a leader again.
  const auto ask = [this, done, end](MultiDbCoordinator& coordinator, const auto& again) -> void {
    coordinator.set_mode(ConsistencyMode::quorum, {.deadline = deadline_at(end)},
                         [this, done, &coordinator, again](const auto& index) {
                           if (index) *done = true;
                           if (!*done)
                             later(kSecond / 10,
                                   [&coordinator, again] { again(coordinator, again); });
                         });
  };
  for (auto& host : hosts_) {
    if (host->node) ask(coordinator_of(*host), ask);
  }
  try {
    run_until_done(*done, end - scheduler_.now_us(), "nothing is decided although all is calm");
  } catch (const Violation& violation) {
    throw Violation(violation.what() + std::string(": ") + state_of_hosts());
  }
  const auto writes_succeed = [this, before = summary_.applied] {
    return summary_.applied >= before + 3;
  };
  if (!run_until_true(writes_succeed, end - scheduler_.now_us()))
    throw Violation("no progress: no write succeeds although all is calm");
}

World::Host* World::leader() {
  Host* latest = nullptr;
  for (auto& host : hosts_) {
    if (!host->node || !host->node->leads()) continue;
    const auto term = [](const Host& one) { return one.node->consensus_view().leadership.term; };
    if (latest == nullptr || term(*host) > term(*latest)) latest = host.get();
  }
  return latest;
}

void World::isolate(Host& host) {
  trace(host.config.id + " is cut off");
  for (const auto& other : hosts_) {
    network_.cut(host.config.id, other->config.id);
    network_.cut(other->config.id, host.config.id);
  }
}

// A node that was cut off and comes back must not unseat a working leader (Raft thesis §9.6).
void World::check_cut_off_follower() {
  Host* before = leader();
  const bool all_up =
      std::ranges::all_of(hosts_, [this](const auto& host) { return is_up(*host); });
  if (committed_membership()->voters() < 3 || before == nullptr || !all_up) return;
  // Its copy may be replaced meanwhile.
  if (has_wrong_row(*before)) return;
  const Term term = before->node->consensus_view().leadership.term;
  for (auto& host : hosts_) {
    if (host.get() == before || host->is_out) continue;
    isolate(*host);
    break;
  }
  run_until(scheduler_.now_us() + 3 * kSecond);
  network_.heal();
  run_until(scheduler_.now_us() + 2 * kSecond);
  const Host* after = leader();
  if (after != before || before->node->consensus_view().leadership.term != term) {
    throw Violation("a node that came back unseated the leader of term " + std::to_string(term));
  }
}

// A leader that is cut off must notice within an election timeout and two heartbeats.
void World::check_cut_off_leader() {
  Host* before = leader();
  if (committed_membership()->voters() < 2 || before == nullptr) return;
  isolate(*before);
  const Timing& timing = before->timing;
  run_until(scheduler_.now_us() + to_us(timing.election_timeout) + 2 * to_us(timing.heartbeat));
  if (before->node->leads())
    throw Violation("a leader without a majority still believes that it leads");
  run_until(scheduler_.now_us() + 2 * kSecond);
  network_.heal();
  run_until(scheduler_.now_us() + 2 * kSecond);
}

std::string World::state_of_hosts() {
  std::string state = to_text(*committed_membership());
  for (const auto& host : hosts_) {
    state += host->config.id +
             (host->is_out   ? " is out"
              : is_up(*host) ? " is up"
                             : " is down") +
             (host->repairs ? ", repairs" : "") + (host->joins ? ", joins" : "");
    if (is_up(*host)) {
      const auto view = host->view();
      state += " in term " + std::to_string(view.leadership.term) + " under " +
               view.leadership.leader + ", log " + std::to_string(view.base) + " to " +
               std::to_string(view.last_index) + ", commit " + std::to_string(view.commit);
      if (host->node)
        state += ", applied " + std::to_string(host->node->applied_index()) + " " +
                 host->node->view().detail;
      for (const auto& [id, peer] : view.peers) {
        state += " [" + id + " match " + std::to_string(peer.match) +
                 (peer.needs_snapshot ? " needs snapshot" : "") + "]";
      }
    }
    state += ";\n";
  }
  return state;
}

// When all is calm, every host must soon be a voter, whatever it had lost, and the preferred leader
// must lead and know that they all run.
void World::check_membership() {
  const auto settled = [this] {
    const Host* now = leader();
    const auto is_behind = [now](const auto& host) {
      return host->node && host->node->applied_index() + 10 < now->node->applied_index();
    };
    const auto runs = [](const auto& report) { return report.second.state == NodeState::running; };
    return now != nullptr && std::ranges::none_of(hosts_, is_behind) && is_whole() &&
           std::ranges::none_of(hosts_, &Host::is_out) &&
           committed_membership()->members.size() == hosts_.size() &&
           (now->config.preferred_leader || !committed_membership()->has_voter("n1")) &&
           std::ranges::all_of(now->node->view().reports, runs);
  };
  if (!run_until_true(settled, 30 * kSecond))
    throw Violation("the cluster does not become whole although all is calm: " + state_of_hosts());
}

// When all is calm, a leadership transfer must succeed at once, and leadership must return to the
// preferred leader.
void World::check_transfer() {
  // Nodes that are behind catch up.
  run_until(scheduler_.now_us() + 2 * kSecond);
  check_membership();
  const auto quarantines = summary_.quarantines;
  Host* before = leader();
  Host* target = nullptr;
  for (auto& host : hosts_) {
    if (host.get() != before && host->node) target = host.get();
  }
  if (before == nullptr || target == nullptr) return;
  struct Answer {
    bool came = false;
    std::string failure;
  };
  const auto answer = std::make_shared<Answer>();
  coordinator_of(*before).transfer_leadership(
      target->config.id, {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
      [answer](const Result<std::uint64_t>& index) {
        answer->came = true;
        if (!index) answer->failure = index.error().message;
      });
  run_until_done(answer->came, 2 * kSecond, "a transfer of leadership");
  // A wrong row from before the calm may be found only now.
  if (summary_.quarantines != quarantines) return check_membership();
  if (!answer->failure.empty()) throw Violation("a transfer in calm failed: " + answer->failure);
  run_until(scheduler_.now_us() + 100'000);
  if (leader() != target) throw Violation("leadership did not go to " + target->config.id);
  check_membership();
}

bool World::has_wrong_row(const Host& host) {
  if (host.is_witness) return false;
  const MemoryTable* journal = host.disk->current()->tables.find("journal");
  bool is_found = false;
  if (journal == nullptr) return false;
  journal->rows.for_each([&](std::int64_t, const MemoryTable::SharedRow& row) {
    is_found = std::holds_alternative<std::string>(row->back());
    return !is_found;
  });
  return is_found;
}

// When all is calm, the nodes can be compared, however far their clocks are apart. A wrong row must
// be found and replaced by the majority's. If there is no majority without counting nodes that had
// lost their files and received another node's copy, an operator has to choose. A node with the
// right row must lead then, because the others get theirs from it.
void World::check_copies() {
  std::string how;
  for (int attempt = 0; attempt < 10; ++attempt) {
    check_membership();
    std::optional<Result<VerifyReport>> report;
    coordinator_of(*leader()).verify(
        {.deadline = deadline_at(scheduler_.now_us() + 10 * kSecond)},
        [&report](Result<VerifyReport> answer) { report = std::move(answer); });
    await(report);
    if (*report && (*report)->equal) return;
    how = *report ? (*report)->differences.front() : (*report).error().message;
    run_until(scheduler_.now_us() + 3 * kSecond);
    // It may have been the leader's copy that was found wrong.
    if (leader() == nullptr) continue;
    const auto wrong =
        std::ranges::find_if(hosts_, [](const auto& host) { return has_wrong_row(*host); });
    const bool is_undecided = leader()->node->view().detail.starts_with("Copies differ");
    if (!is_undecided || wrong == hosts_.end()) continue;
    const auto right = std::ranges::find_if(
        hosts_, [](const auto& host) { return host->node != nullptr && !has_wrong_row(*host); });
    if (right != hosts_.end() && has_wrong_row(*leader())) {
      std::optional<Result<std::uint64_t>> moved;
      coordinator_of(*leader()).transfer_leadership(
          (*right)->config.id, {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
          [&moved](const Result<std::uint64_t>& index) { moved = index; });
      await(moved);
    }
    wipe(**wrong);
    join(**wrong);
  }
  throw Violation("the copies stay different although all is calm: " + how);
}

void World::check_outcome() {
  const auto highest_index = [this] {
    Index highest = 0;
    for (auto& host : hosts_)
      highest = std::max(highest, host->node ? host->node->applied_index() : 0);
    return highest;
  };
  const auto has_caught_up = [&](const auto& host) {
    return host->is_witness || (is_up(*host) && host->node->applied_index() == highest_index());
  };
  // A snapshot may be slow and may have to be sent again. Nodes that are still behind are reported
  // below.
  run_until_true([&] { return std::ranges::all_of(hosts_, has_caught_up); }, 30 * kSecond);
  const Index highest = highest_index();
  std::optional<ContentDigest> content;
  for (auto& host : hosts_) {
    if (host->is_witness) continue;
    if (!is_up(*host)) throw Violation(host->config.id + " did not come back");
    if (host->node->applied_index() != highest) {
      throw Violation(host->config.id + " did not catch up: it is" +
                      at(host->node->applied_index()) + " of " + std::to_string(highest));
    }
    const ContentDigest own = digest_content(*host->disk->current());
    if (!content) content = own;
    if (*content != own)
      throw Violation(host->config.id + " has other content than others" + at(highest));
    check_journal(*host, main_);
  }
}

void World::check_journal(const Host& host, const Ledger& ledger) {
  const std::string where = " on " + host.config.id + in(ledger);
  const auto disk = std::make_shared<MemoryDisk>();
  disk->replace(host.content_of(ledger.info.id));
  auto reader = MemoryEngine(disk).open_reader();
  const auto journal = (*reader)->query({.sql = "SELECT key FROM journal", .parameters = {}});
  if (!journal) throw Violation("the tables are lost" + where);
  std::unordered_map<std::int64_t, int> rows;
  for (const Row& row : journal->rows) ++rows[std::get<std::int64_t>(row.at(0))];
  for (const auto& [key, write] : writes_) {
    const auto found = rows.find(key);
    const int count = found == rows.end() ? 0 : found->second;
    const auto fails = [&](const char* how) {
      throw Violation("write " + std::to_string(key) + where + how);
    };
    if (write.answered != write.sent) fails(" was never answered");
    if (count == 1) fails(" is half there");
    if (count > 2) fails(" happened more than once");
    if (write.ledger != &ledger) {
      if ((count != 0) != ledger.inherited.contains(key))
        fails(count != 0 ? " is of another database" : " was in the base and is lost");
      continue;
    }
    if (*write.outcome == Outcome::applied && count != 2) fails(" was acknowledged and is lost");
    if ((write.is_refused || write.outcome == Outcome::not_applied) && count != 0)
      fails(" was reported not_applied and is there");
  }
  const auto counter =
      (*reader)->query({.sql = "SELECT value FROM counter WHERE id = 1", .parameters = {}});
  if (std::get<std::int64_t>(counter->rows.at(0).at(0)) - ledger.origin !=
      static_cast<std::int64_t>(rows.size())) {
    throw Violation("the counter" + where + " does not count the journal");
  }
}

}  // namespace quorate::sim
