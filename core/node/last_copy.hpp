// Decides what happens when no node trusts its copy. The leader, which has the latest log, uses its
// own again and the others get it, unless that would spread damage: a copy whose pages do not match
// their checksums is used only if no other node should have one.
//
// Threads: the writer thread; the copy is checked on the reader executor.
#pragma once

#include "core/node/node_context.hpp"

namespace quorate {

class LastCopy {
 public:
  // `fits_log`: when the node was opened, its content was as of an entry in the log.
  LastCopy(NodeContext& node, bool fits_log) : node_(node), fits_log_(fits_log) {}

  // On a leader without trusted content: whether all other data nodes report the same. One that
  // cannot be asked may have better content.
  bool is_here() const;
  // Has the node reopened with its own copy, or tells the operator why that is not possible.
  void use();

 private:
  enum class Pages : std::uint8_t { unknown, being_checked, sound, damaged, unusable };

  bool is_only_data_node() const;
  void check_pages();
  void trust_and_reopen();
  void reopen(ErrorCode code) const;

  NodeContext& node_;
  const bool fits_log_;
  Pages pages_ = Pages::unknown;
};

}  // namespace quorate
