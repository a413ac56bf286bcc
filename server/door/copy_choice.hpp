// Decides what the leader at the door does next, from what the data nodes have of `main`. A pure
// function.
#pragma once

#include <cstdint>
#include <map>

#include "core/cluster/membership.hpp"
#include "core/data/content_digest.hpp"
#include "server/door/stored_node.hpp"

namespace quorate::door {

struct ReportedCopy {
  MainKind kind = MainKind::none;
  // Only of rows, and empty if there is no other data node.
  ContentDigest rows = {};
};

struct CopyChoice {
  enum class Step : std::uint8_t {
    // Only a node that has not reported can have a usable copy.
    wait,
    // The rows of `source` become the pages of all.
    convert,
    // There is nothing to convert.
    finish,
    // No node has usable rows.
    give_up,
  };
  Step step = Step::wait;
  NodeId source = {};
  // Some rows differ from the source's, and no majority of the data nodes has these.
  bool is_disputed = false;
};

// Takes the rows that most nodes have, and doubted ones only as the last resort. The leader's own
// win a tie, so that leadership moves only once. Each report is as of the leader's term.
CopyChoice choose_copy(const std::map<NodeId, ReportedCopy>& reports, const NodeId& leader,
                       std::size_t data_nodes);

}  // namespace quorate::door
