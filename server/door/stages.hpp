// Takes the nodes of this process through the two stages of the door. The first applies the SQL of
// release 0.1, and leaves rows. The second is their Passage. Blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "core/wire/transport.hpp"
#include "server/door/sql/former_node.hpp"
#include "server/door/stored_node.hpp"

namespace quorate::door {

using StopCheck = std::function<bool()>;

struct Arrival {
  StoredNode stored;
  // Set for the files of release 0.1.
  std::optional<FormerNode> of_sql;
  std::unique_ptr<FileLogStore> log;
};

struct StageOptions {
  const ClusterConfig& config;
  LocalTransport& transport;
  // The log of a witness that votes in this process, or null.
  LogStore* shared_witness = nullptr;
  const StopCheck& is_stopping;
};

// All logs must be open. Errors: those of wait_at_door(), FormerNode and Passage.
Result<void> pass_stages(std::vector<Arrival>& arrivals, const StageOptions& options);

enum class Progress : std::uint8_t { lacks_nodes, under_way, done };

// Calls `look` until it is done, and tells the operator what is lacking. Errors: shutting_down,
// no_leader (nodes have been lacking for ten minutes), and those of `look`.
Result<void> wait_at_door(const std::function<Result<Progress>()>& look,
                          const StopCheck& is_stopping);

}  // namespace quorate::door
