// Runs a scenario for the consensus core from a text file and records what happens.
//
// A line that begins with "> " is a command; the lines below it are its results. Everything is
// deterministic, so the text is the same each time.
//
//   cluster a b c w:witness d:learner   starts these nodes with empty logs
//   campaign a        a campaigns immediately, unless it hears from a leader
//   propose a         a receives a client's write
//   read a            a receives a linearizable read
//   add a d           a proposes d as a learner; promote: as a voter; remove: as no member
//   transfer a b      a transfers leadership to b
//   resign a          a steps down, and lets the others campaign first
//   deliver           delivers messages until there are none left
//   lose              drops the messages in flight
//   cut a; heal a     disconnects a from all others; reconnects it
//   crash a; restart a
//   wait 700          700 milliseconds pass; only changes of a node's state are recorded
//   logs              prints every node's role, term and log
#pragma once

#include <deque>
#include <map>
#include <set>
#include <sstream>
#include <string>

#include "core/consensus/raft.hpp"
#include "tests/unit/core/consensus/memory_log.hpp"

namespace quorate {

class RaftTrace {
 public:
  // Returns the whole text with the current results of its commands.
  std::string replay(std::istream& scenario);

 private:
  struct Participant {
    MemoryLog log;
    RaftConfig config;
    // nullopt after a crash.
    std::optional<Raft> raft = {};
    // Last observed role, term and commit index.
    std::string state = {};
  };

  void run(const std::string& command, std::istringstream& arguments);
  void start_cluster(std::istringstream& members);
  void change_members(const std::string& command, const NodeId& leader, const NodeId& node);
  void start(Participant& node);
  void step(const NodeId& id, const Event& event);
  void carry_out(const NodeId& id, Effects effects);
  void send(std::vector<RaftMessage> messages);
  void deliver(bool is_shown);
  void wait(TimeUs time);
  void print_logs();
  void print_change(const NodeId& id);

  std::map<NodeId, Participant> nodes_;
  std::set<NodeId> cut_off_;
  std::deque<RaftMessage> in_flight_;
  TimeUs now_ = 1;
  std::uint64_t requests_ = 0;
  std::ostringstream out_;
};

}  // namespace quorate
