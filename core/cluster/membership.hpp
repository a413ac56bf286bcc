// The members of a cluster. Membership changes go through the log (Raft thesis §4): a node uses the
// latest membership in its log, committed or not.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "core/cluster/cluster_format.hpp"
#include "core/cluster/cluster_settings.hpp"

namespace quorate {

using NodeId = std::string;

// Identifies one incarnation of a node id. Drawn at random when the node's files are created. A
// node that has lost its files comes back as a new instance, because it does not remember what it
// promised before. Its votes and acknowledgements do not count until the log names the new
// instance.
using Instance = std::uint64_t;

struct Member {
  NodeId id;
  Instance instance = 0;
  // Votes and keeps the log, but has no data and never serves clients.
  bool witness = false;
  // False for a learner, which receives everything but does not count towards any majority.
  bool voter = true;
  // The preferred leader, which gets leadership back once it is healthy.
  bool preferred = false;
  // dual_write proceeds without this member until it has caught up (--dual-write-degrade).
  bool out = false;
  // HOST:PORT of its peer port when it joined. The node itself announces its current address.
  std::string peer;
  bool operator==(const Member&) const = default;
};

struct Membership {
  // Sorted by id.
  std::vector<Member> members = {};
  // At least `pages`. It is kept here because witnesses and new members also get the membership.
  ClusterFormat format = ClusterFormat::pages;
  // In the format `catalog`: the settings of the bootstrap, or a later spare copy of the catalog's.
  ClusterSettings settings = {};
  bool operator==(const Membership&) const = default;

  const Member* find(const NodeId& id) const;
  bool has_voter(const NodeId& id) const;
  std::size_t voters() const;
  std::size_t majority() const { return voters() / 2 + 1; }
  // Adds the member, or replaces the one with the same id.
  void put(Member member);
  void remove(const NodeId& id);
  // Gives a new cluster the latest format, and its first settings.
  void begin_with_state();
};

// Formats one line per member: `id instance flags peer`. The instance is hexadecimal, the flags are
// words joined by commas (voter or learner, witness, preferred, out), and - stands for no peer
// address. This form is used in log entries, in _cluster_meta and on the wire. A last line
// `databases` stands for that format. `databases state` stands for the format `catalog`, and
// is followed by the settings.
std::string to_text(const Membership& membership);
// Errors: corrupt.
Result<Membership> parse_membership(std::string_view text);

// Returns true for 1 to 64 letters, digits, '-', '_' and '.'.
bool is_node_id(std::string_view text);

// Returns 16 hexadecimal digits.
std::string to_text(Instance instance);

// Returns true if any majority of one membership overlaps any majority of the other, because at
// most one voter was added or removed (thesis §4.1). A voter with a new instance counts as removed
// and added.
bool differ_by_one_voter(const Membership& before, const Membership& after);

}  // namespace quorate
