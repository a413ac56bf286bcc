// Holds what the handlers of accounts, members, health and metrics work with. No handler of data
// gets it. Thread-safe; outlives every connection.
#pragma once

#include <chrono>
#include <memory>
#include <set>
#include <string>

#include "server/api/http_metrics.hpp"
#include "server/api/served_databases.hpp"
#include "server/cluster/running_cluster.hpp"
#include "server/health/judged_process.hpp"

namespace quorate {

class CertificateAuthority;
class NodeGate;
class SettingsService;

struct ClusterServices {
  JudgedProcess judged() const {
    return {.running = running,
            .cluster = process.cluster,
            .main = main.access.database,
            .is_shared = main.access.dialect == SqlDialect::postgres,
            .draining = process.draining};
  }

  RunningCluster& running;
  ServerProcess& process;
  const ApiLimits& limits;
  SettingsService& settings;
  HttpMetrics& metrics;
  ServedDatabases& databases;
  // Health is judged by a read of it, and the metrics count its subscribers and webhooks.
  const ServedDatabase& main;
  // The files of this process's own certificates.
  std::set<std::string> certificates = {};
  // Null without --ca-key.
  const CertificateAuthority* authority = nullptr;
  // Null without TLS between the nodes.
  const NodeGate* node_gate = nullptr;
  std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
};

}  // namespace quorate
