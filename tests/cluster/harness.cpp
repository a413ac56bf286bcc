#include "tests/cluster/harness.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <thread>

#include "base/util/waiting.hpp"
#include "tests/idle_clock.hpp"

namespace quorate {
namespace {

// No case of this program has an election or a timeout because the machine is slow.
const testing::IdleClock kIdleClock;

std::atomic<int> directories = 0;

template <typename T, typename Call>
Result<T> wait_for(Call call) {
  std::promise<Result<T>> promise;
  call([&promise](Result<T> result) { promise.set_value(std::move(result)); });
  return promise.get_future().get();
}

Deadline after(std::chrono::milliseconds timeout) {
  return std::chrono::steady_clock::now() + timeout;
}

constexpr std::chrono::seconds kTimeout{60};

std::string describe(const ClusterStatus& status) {
  std::string text = "as " + status.source + " sees it, led by " + status.leader + ":";
  for (const NodeStatus& node : status.nodes)
    text += "\n" + node.id + " " + node.role + " " + node.state + ", lag " +
            std::to_string(node.lag) + " " + node.detail;
  return text;
}

}  // namespace

TemporaryDirectory::TemporaryDirectory()
    : path(std::filesystem::temp_directory_path() /
           ("quorate-test-" + std::to_string(::getpid()) + "-" + std::to_string(directories++))) {
  spdlog::set_level(spdlog::level::off);
  std::filesystem::remove_all(path);
  std::filesystem::create_directories(path);
}

TemporaryDirectory::~TemporaryDirectory() {
  std::filesystem::remove_all(path);
}

ClusterConfig config_in(const TemporaryDirectory& directory, std::size_t nodes) {
  ClusterConfig config;
  config.timing.restart_delay = std::chrono::milliseconds(200);
  for (std::size_t i = 1; i <= nodes; ++i) {
    const std::string id = "n" + std::to_string(i);
    config.nodes.push_back({.id = id,
                            .preferred_leader = i == 1,
                            .database = (directory.path / (id + ".db")).string(),
                            .log = (directory.path / (id + "-log")).string()});
  }
  return config;
}

std::unique_ptr<EmbeddedCluster> open_cluster(const ClusterConfig& config) {
  auto cluster = EmbeddedCluster::open(config);
  REQUIRE_MESSAGE(cluster.has_value(), (cluster ? "" : cluster.error().message));
  wait_until_ready(**cluster);
  return std::move(*cluster);
}

bool eventually(const std::function<bool()>& condition, std::chrono::milliseconds pause) {
  return poll_until(after(kTimeout), pause, condition);
}

// Readiness may end again at once, as in an election, so it is not checked twice.
void wait_until_ready(EmbeddedCluster& cluster) {
  Result<void> ready;
  const auto is_ready = [&] {
    ready = cluster.coordinator().check_ready();
    return ready.has_value();
  };
  if (eventually(is_ready)) return;
  FAIL("not ready: " << ready.error().message << "\n"
                     << describe(cluster.coordinator().known_status()));
}

void wait_until_caught_up(EmbeddedCluster& cluster) {
  const std::size_t nodes = cluster.config().nodes.size();
  ClusterStatus status;
  const auto is_whole = [&] {
    status = cluster.coordinator().known_status();
    const auto is_well = [](const NodeStatus& node) {
      return node.state == "running" && node.role != "learner" && node.lag == 0 && !node.out;
    };
    return status.nodes.size() == nodes && !status.leader.empty() &&
           std::ranges::all_of(status.nodes, is_well);
  };
  if (!eventually(is_whole)) FAIL("not whole " << describe(status));
}

Result<WriteReceipt> write(EmbeddedCluster& cluster, Transaction transaction,
                           std::chrono::milliseconds timeout) {
  return wait_for<WriteReceipt>([&](auto done) {
    cluster.coordinator().write(std::move(transaction), {.deadline = after(timeout)},
                                std::move(done));
  });
}

Result<WriteReceipt> write(EmbeddedCluster& cluster, std::vector<std::string> statements,
                           std::optional<ConsistencyMode> mode, std::chrono::milliseconds timeout) {
  Transaction transaction;
  transaction.mode = mode;
  for (std::string& sql : statements)
    transaction.statements.push_back({.sql = std::move(sql), .parameters = {}});
  return write(cluster, std::move(transaction), timeout);
}

Result<std::int64_t> read_integer(EmbeddedCluster& cluster, const std::string& sql,
                                  ReadConsistency consistency, const std::string& node,
                                  std::uint64_t min_index) {
  auto answer = wait_for<QueryResponse>([&](auto done) {
    cluster.coordinator().query({.sql = sql, .parameters = {}},
                                {.consistency = consistency,
                                 .min_index = min_index,
                                 .deadline = after(kTimeout),
                                 .node = node},
                                std::move(done));
  });
  if (!answer) return fail(answer);
  return std::get<std::int64_t>(answer->result.rows.at(0).at(0));
}

Result<std::uint64_t> set_mode(EmbeddedCluster& cluster, ConsistencyMode mode) {
  return wait_for<std::uint64_t>([&](auto done) {
    cluster.coordinator().set_mode(mode, {.deadline = after(kTimeout)}, std::move(done));
  });
}

Result<VerifyReport> verify(EmbeddedCluster& cluster) {
  return wait_for<VerifyReport>([&](auto done) {
    cluster.coordinator().verify({.deadline = after(kTimeout)}, std::move(done));
  });
}

void require_equal(EmbeddedCluster& cluster) {
  const auto report = verify(cluster);
  REQUIRE_MESSAGE(report.has_value(), (report ? "" : report.error().message));
  for (const std::string& difference : report->differences) MESSAGE(difference);
  REQUIRE(report->equal);
}

std::string leader_of(EmbeddedCluster& cluster) {
  const Deadline deadline = after(kTimeout);
  std::string leader;
  while (leader.empty() && std::chrono::steady_clock::now() < deadline) {
    leader = cluster.coordinator().known_status().leader;
    if (leader.empty()) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return leader;
}

}  // namespace quorate
