#include "tests/unit/core/consensus/raft_trace.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

std::string text_of(const Position& position) {
  return std::to_string(position.index) + "/" + std::to_string(position.term);
}

std::string text_of(const VoteRequest& request) {
  return std::string(request.pre ? "PreVote" : "Vote") + " term " + std::to_string(request.term) +
         ", log ends at " + text_of(request.last_log);
}

std::string text_of(const VoteReply& reply) {
  return std::string(reply.pre ? "PreVoteReply" : "VoteReply") + " term " +
         std::to_string(reply.term) + (reply.granted ? ", granted" : ", refused");
}

std::string text_of(const AppendRequest& request) {
  std::string text = "Append term " + std::to_string(request.term) + ", after " +
                     text_of(request.previous) + ", commit " + std::to_string(request.commit);
  for (const Entry& entry : request.entries) text += ", entry " + text_of(entry.position());
  return text;
}

std::string text_of(const AppendReply& reply) {
  const std::string text = "AppendReply term " + std::to_string(reply.term);
  return reply.success ? text + ", match " + std::to_string(reply.match)
                       : text + ", refused after " + std::to_string(reply.rejected) + ", try " +
                             text_of(reply.hint);
}

std::string text_of(const SnapshotOffer& offer) {
  return "SnapshotOffer term " + std::to_string(offer.term) + ", at " + text_of(offer.base);
}

std::string text_of(const TimeoutNow& request) {
  return "TimeoutNow term " + std::to_string(request.term);
}

std::string text_of(Role role) {
  switch (role) {
    case Role::follower: return "follower";
    case Role::pre_candidate: return "pre-candidate";
    case Role::candidate: return "candidate";
    case Role::leader: return "leader";
  }
  return {};
}

std::string text_of(Refusal refusal) {
  switch (refusal) {
    case Refusal::none: return "none";
    case Refusal::not_leader: return "it does not lead";
    case Refusal::transferring: return "leadership is being transferred";
    case Refusal::change_pending: return "an earlier change is pending";
    case Refusal::change_too_big: return "more than one voter would change";
    case Refusal::not_caught_up: return "the learner has not caught up";
  }
  return {};
}

}  // namespace

std::string RaftTrace::replay(std::istream& scenario) {
  bool is_result = false;
  for (std::string line; std::getline(scenario, line);) {
    if (line.starts_with("> ")) {
      out_ << line << '\n';
      std::istringstream arguments(line.substr(2));
      std::string command;
      arguments >> command;
      run(command, arguments);
      is_result = true;
    } else if (!is_result || line.empty() || line.starts_with('#')) {
      out_ << line << '\n';
      is_result = false;
    }
  }
  return out_.str();
}

void RaftTrace::run(const std::string& command, std::istringstream& arguments) {
  if (command == "cluster") return start_cluster(arguments);
  if (command == "deliver") return deliver(true);
  if (command == "lose") return in_flight_.clear();
  if (command == "logs") return print_logs();
  if (command == "wait") {
    TimeUs milliseconds = 0;
    arguments >> milliseconds;
    return wait(milliseconds * 1000);
  }
  NodeId id;
  NodeId other;
  arguments >> id >> other;
  Participant& node = nodes_.at(id);
  if (command == "cut") {
    cut_off_.insert(id);
  } else if (command == "heal") {
    cut_off_.erase(id);
  } else if (command == "crash") {
    node.raft.reset();
  } else if (command == "restart") {
    start(node);
  } else if (command == "campaign") {
    step(id, Campaign{});
  } else if (command == "resign") {
    step(id, Resign{nodes_.at(id).raft->term()});
  } else if (command == "transfer") {
    step(id, Transfer{other});
  } else if (command == "read") {
    step(id, ReadRequest{++requests_});
  } else if (command == "propose") {
    step(id, Proposal{.id = ++requests_,
                      .term = node.raft->term(),
                      .payload = std::make_shared<const std::string>()});
  } else {
    change_members(command, id, other);
  }
}

void RaftTrace::start_cluster(std::istringstream& members) {
  Membership membership;
  for (std::string name; members >> name;) {
    const auto colon = std::min(name.find(':'), name.size());
    const std::string kind = name.substr(colon);
    membership.put(
        {.id = name.substr(0, colon), .witness = kind == ":witness", .voter = kind != ":learner"});
  }
  for (const Member& member : membership.members) {
    Participant& node = nodes_[member.id];
    node.config.id = member.id;
    node.log.membership = membership;
    start(node);
  }
}

void RaftTrace::change_members(const std::string& command, const NodeId& leader,
                               const NodeId& node) {
  Membership next = nodes_.at(leader).raft->log().membership();
  if (command == "remove") {
    next.remove(node);
  } else {
    REQUIRE((command == "add" || command == "promote"));
    next.put({.id = node, .voter = command == "promote"});
  }
  if (!nodes_.contains(node)) {
    // A new node is told which cluster it joins.
    nodes_[node].config.id = node;
    nodes_[node].log.membership = next;
    start(nodes_[node]);
  }
  step(leader, Proposal{.id = ++requests_,
                        .term = nodes_.at(leader).raft->term(),
                        .kind = EntryKind::membership,
                        .payload = std::make_shared<const std::string>(to_text(next))});
}

void RaftTrace::start(Participant& node) {
  node.raft.emplace(node.config, *node.log.load(), node.log, 0);
  step(node.config.id, Tick{.now = now_});
}

void RaftTrace::step(const NodeId& id, const Event& event) {
  Participant& node = nodes_.at(id);
  if (!node.raft) return;
  // Election timeouts differ, in the order of the node IDs, so that one node campaigns first.
  const auto place = std::distance(nodes_.begin(), nodes_.find(id));
  const std::vector<Event> events{
      Tick{.now = now_, .random = static_cast<std::uint64_t>(place) * 100'000}, event};
  carry_out(id, node.raft->step(events));
  print_change(id);
}

void RaftTrace::carry_out(const NodeId& id, Effects effects) {
  Participant& node = nodes_.at(id);
  for (const ProposalAnswer& answer : effects.proposals) {
    if (answer.refusal == Refusal::none) {
      out_ << "  " << id << " appends " << text_of(answer.position) << '\n';
    } else {
      out_ << "  " << id << " refuses: " << text_of(answer.refusal) << '\n';
    }
  }
  for (const ReadAnswer& answer : effects.reads) {
    out_ << "  " << id
         << (answer.confirmed ? " reads at " + std::to_string(answer.index) : " refuses the read")
         << '\n';
  }
  const bool writes = !effects.log.empty();
  send(std::move(effects.send_now));
  REQUIRE(node.log.write(effects.log));
  send(std::move(effects.send));
  if (!writes) return;
  const Event persisted =
      Persisted{.hard_term = node.raft->term(), .last = node.raft->log().last()};
  carry_out(id, node.raft->step({&persisted, 1}));
}

void RaftTrace::send(std::vector<RaftMessage> messages) {
  std::ranges::move(messages, std::back_inserter(in_flight_));
}

void RaftTrace::deliver(bool is_shown) {
  while (!in_flight_.empty()) {
    const RaftMessage message = std::move(in_flight_.front());
    in_flight_.pop_front();
    const auto to = nodes_.find(message.to);
    const bool is_lost = to == nodes_.end() || !to->second.raft || cut_off_.contains(message.to) ||
                         cut_off_.contains(message.from);
    if (is_shown) {
      out_ << message.from << " -> " << message.to << "  "
           << std::visit([](const auto& body) { return text_of(body); }, message.body)
           << (is_lost ? " (lost)" : "") << '\n';
    }
    if (!is_lost) step(message.to, Received{message});
  }
}

void RaftTrace::wait(TimeUs time) {
  constexpr TimeUs kStep = 10'000;
  for (const TimeUs end = now_ + time; now_ < end;) {
    now_ += std::min(kStep, end - now_);
    for (const auto& [id, node] : nodes_) step(id, Tick{.now = now_});
    deliver(false);
  }
}

void RaftTrace::print_logs() {
  for (auto& [id, node] : nodes_) {
    out_ << "  " << id << ": ";
    if (!node.raft) {
      out_ << "down\n";
      continue;
    }
    const RaftLog& log = node.raft->log();
    out_ << text_of(node.raft->role()) << ", term " << node.raft->term() << ", commit "
         << node.raft->commit_index() << ", log";
    for (Index index = 1; index <= log.last_index(); ++index)
      out_ << ' ' << text_of({.index = index, .term = node.log.read(index, index, 1)->at(0).term});
    out_ << '\n';
  }
}

void RaftTrace::print_change(const NodeId& id) {
  Participant& node = nodes_.at(id);
  std::string state = text_of(node.raft->role()) + " in term " + std::to_string(node.raft->term());
  if (node.raft->commit_index() != 0)
    state += ", commit " + std::to_string(node.raft->commit_index());
  if (state == node.state) return;
  if (!node.state.empty()) out_ << "  " << id << " is " << state << '\n';
  node.state = std::move(state);
}

}  // namespace quorate
