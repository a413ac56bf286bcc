// Takes one node from format 2, 3 or 4 to the newest, through the log (decision 0015).
//
// Every data node reports its copy to the leader. If the copies have rows, leadership moves to one
// that most of them equal. That node makes pages of its rows, and commits them as the switch. Then
// the leader commits the membership in the newest format. Nothing else is stored about an attempt:
// the next leader starts over.
//
// Blocks; not thread-safe.
#pragma once

#include <chrono>
#include <optional>

#include "server/door/base_sender.hpp"
#include "server/door/own_copy.hpp"

namespace quorate::door {

class Passage {
 public:
  // The log's position is that of the copy.
  Passage(NodeConfig node, OwnCopy copy, LogAgreement::Options log)
      : node_(std::move(node)), copy_(std::move(copy)), log_(std::move(log)) {}

  // Takes the next step; call it often. Returns true while the node needs nothing more from the
  // others. Errors: corrupt (no rows are usable), io_error, disk_full, and those of
  // RowReplay::make_base().
  Result<bool> advance();
  // Whether the cluster is working on it. False while it lacks a leader, or a usable copy.
  bool is_under_way() const { return is_under_way_; }
  const NodeConfig& node() const { return node_; }
  Result<void> finish() { return copy_.finish(); }

 private:
  using Clock = std::chrono::steady_clock;

  // What belongs to one term of this node as the leader.
  struct Attempt {
    Term term = 0;
    Clock::time_point start = {};
    // The last entry that it has proposed.
    Index proposed = 0;
  };

  Result<void> lead(const ConsensusView& view, const ReportedCopy& own);
  std::optional<CopyChoice> choose(const ConsensusView& view, const ReportedCopy& own) const;
  Result<void> begin_switch(const CopyChoice& choice);
  Result<void> propose(EntryKind kind, std::string payload);
  bool is_message_due();

  const NodeConfig node_;
  OwnCopy copy_;
  LogAgreement log_;
  bool is_under_way_ = false;
  // The longest that a report has taken this node.
  Clock::duration report_time_ = {};
  Clock::time_point next_message_ = {};
  Attempt attempt_;
  // Set while this node sends its base.
  std::optional<BaseSender> sender_;
};

}  // namespace quorate::door
