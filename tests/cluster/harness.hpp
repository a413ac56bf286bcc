// Clusters in a temporary directory, and calls to them that wait for the response.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "server/cluster/embedded_cluster.hpp"

namespace quorate {

struct TemporaryDirectory {
  TemporaryDirectory();
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  std::filesystem::path path;
};

// Returns a configuration with the nodes n1, n2, ..., which keep their databases and logs in the
// directory.
ClusterConfig config_in(const TemporaryDirectory& directory, std::size_t nodes = 3);

// Returns whether the condition is met once, within a generous time.
bool eventually(const std::function<bool()>& condition,
                std::chrono::milliseconds pause = std::chrono::milliseconds(5));

// Opens a cluster and waits until it is ready. Fails the test if that takes too long.
std::unique_ptr<EmbeddedCluster> open_cluster(const ClusterConfig& config);
void wait_until_ready(EmbeddedCluster& cluster);
// Waits until every node is a running voter and has applied all committed entries.
void wait_until_caught_up(EmbeddedCluster& cluster);

Result<WriteReceipt> write(EmbeddedCluster& cluster, std::vector<std::string> statements,
                           std::optional<ConsistencyMode> mode = {},
                           std::chrono::milliseconds timeout = std::chrono::seconds(10));
Result<WriteReceipt> write(EmbeddedCluster& cluster, Transaction transaction,
                           std::chrono::milliseconds timeout);

// Returns the first column of the first row as an integer. If `node` is not serving yet, waits for
// it.
Result<std::int64_t> read_integer(EmbeddedCluster& cluster, const std::string& sql,
                                  ReadConsistency consistency = ReadConsistency::linearizable,
                                  const std::string& node = {}, std::uint64_t min_index = 1);
Result<std::uint64_t> set_mode(EmbeddedCluster& cluster, ConsistencyMode mode);
Result<VerifyReport> verify(EmbeddedCluster& cluster);

// Fails the test unless all nodes are equal.
void require_equal(EmbeddedCluster& cluster);

// Waits until a leader is known.
std::string leader_of(EmbeddedCluster& cluster);

}  // namespace quorate
