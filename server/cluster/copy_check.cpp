#include "server/cluster/copy_check.hpp"

#include <spdlog/spdlog.h>

#include "config/setting_values.hpp"
#include "server/peer/peer_probe.hpp"

namespace quorate {

Result<void> check_is_no_copy(const NodeConfig& node, const PeerOptions& options,
                              const Membership& stored, PeerRecord& record) {
  const NodeId& id = node.id;
  const std::string listening = address_text(options.host, options.port);
  const Member* known = stored.find(id);
  if (known == nullptr || stored.members.size() == 1) return {};
  if (!record.is_copy && known->peer != listening && is_twin_at(known->peer, options)) {
    record.is_copy = true;
    if (auto written = write_peer_record(node, record); !written)
      spdlog::warn("node {}: {}", id, written.error().message);
  }
  if (!record.is_copy) return {};
  return fail(ErrorCode::identity_mismatch,
              "node " + id + " refuses to start: its files are a copy, and the original was " +
                  "found running at " + known->peer +
                  ". To run copies as a cluster of their own, give them a --cluster with only "
                  "their own addresses. To move the node, stop the original, and then copy its "
                  "files into an empty directory.");
}

}  // namespace quorate
