// The files of one node of Quorate 0.1 on their way to those of 0.2. Blocks. Every error names the
// node and, where there is one, the way out.
#pragma once

#include <optional>

#include "core/cluster/cluster_config.hpp"
#include "server/door/sql/former_database.hpp"

namespace quorate::door {

class FormerNode {
 public:
  // Checks the files without changing them: that they are sound, that they are this
  // node's, and that the SQL in the log runs. An empty `cluster_id` matches any cluster.
  static Result<FormerNode> check(const NodeConfig& node, const std::string& cluster_id);

  // The position of the database; nullopt if 0.1 did not trust it.
  std::optional<Position> applied() const;

  // Completes the installation of a snapshot, if 0.1 had begun one. The node's log must stay open.
  Result<void> begin(LogStore& log);

  // Applies the committed entries up to `last`, drops them from the log, and converts the database.
  // Without `last`, or if an entry fails, the node re-syncs from another one once it runs.
  Result<void> finish(std::optional<Index> last);

 private:
  explicit FormerNode(NodeConfig node) : node_(std::move(node)) {}
  Result<void> check_files(const std::string& cluster_id);
  Result<void> catch_up(Index last);
  std::unexpected<Error> refusal(const Error& error) const;

  NodeConfig node_;
  FormerMeta meta_;
  bool is_trusted_ = true;
  LogStore* log_ = nullptr;
};

}  // namespace quorate::door
