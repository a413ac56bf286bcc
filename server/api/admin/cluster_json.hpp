// Converts the state of the cluster, and the result of comparing its nodes, to JSON.
#pragma once

#include "base/json/json_tree.hpp"
#include "core/coordinator/coordinator.hpp"
#include "server/health/health.hpp"

namespace quorate {

JsonTree to_json(const Health& health);
// Leaves what a client needs to choose a node, and nothing that tells of data, disks or backups.
Health health_for_tenant(Health health);
JsonTree to_json(const Verdict& verdict);
JsonTree to_json(const VerifyReport& report);

}  // namespace quorate
