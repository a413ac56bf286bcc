#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <functional>
#include <future>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <thread>

#include "base/files/file.hpp"
#include "tests/bench/databases/parts.hpp"
#include "tests/bench/databases/tenants.hpp"
#include "tests/bench/http.hpp"
#include "tests/bench/report.hpp"

namespace quorate::bench {
namespace {

constexpr const char* kBusy = "busy";
constexpr std::size_t kNeighbours = 8;
constexpr std::size_t kNeighbourConnections = 64;
// Far below what the cluster can do, so that latency shows waiting and not load.
constexpr double kWritesPerSecond = 500;
constexpr double kMostSlowdown = 10;
constexpr std::chrono::minutes kLongestWork{60};
constexpr std::chrono::milliseconds kStatementPause{50};
constexpr std::size_t kBlockBytes = 64UL * 1024;
constexpr char kDamage = '\xA5';

// A cluster with a busy database, whose neighbours get inserts at a fixed rate.
class Neighbourhood {
 public:
  Neighbourhood(const BenchOptions& options, std::uint64_t megabytes)
      : options_(options),
        cluster_(options),
        id_(cluster_.create(kBusy)),
        writes_(cluster_.spread(cluster_.create_for_applications("other", kNeighbours),
                                Work::inserts, Form::request, kNeighbourConnections)) {
    constexpr std::uint64_t kMegabytesAtOnce = 8;
    cluster_.execute(kBusy, {"CREATE TABLE file (body BLOB)"});
    for (std::uint64_t done = 0; done < megabytes; done += kMegabytesAtOnce) {
      cluster_.execute(kBusy,
                       {fmt::format("INSERT INTO file WITH RECURSIVE r(i) AS (SELECT 1 UNION "
                                    "ALL SELECT i + 1 FROM r LIMIT {}) "
                                    "SELECT randomblob(100000) FROM r",
                                    10 * std::min(kMegabytesAtOnce, megabytes - done))});
    }
  }

  TenantCluster& cluster() { return cluster_; }
  const std::string& id() const { return id_; }
  std::chrono::milliseconds usual_time() const { return options_.run_time * options_.rounds; }

  // Compares the latency of the neighbours before `work` and during it.
  GoalRow disturb(const std::string& what, const std::function<void()>& work) {
    // Earlier work must not raise the usual latency. It also leaves the busy database in its file.
    cluster_.wait_for_closing();
    if (!options_.quick) ::syncfs(File(cluster_.directory_of(0), O_RDONLY).descriptor());
    LoadOptions load{.port = cluster_.port(),
                     .connections = kNeighbourConnections,
                     .arrivals_per_second = options_.quick ? 100 : kWritesPerSecond,
                     .warm_up = options_.warm_up,
                     .duration = usual_time()};
    const RunResult usual = run_load(load, *writes_);
    require_no_errors(usual);
    std::future<void> working = std::async(std::launch::async, work);
    load.warm_up = {};
    load.duration = kLongestWork;
    load.ends_early = [&working] {
      return working.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    };
    const RunResult disturbed = run_load(load, *writes_);
    working.get();
    const auto p99 = disturbed.latency.at(0.99);
    const double ratio = std::chrono::duration<double>(p99) / usual.latency.at(0.99);
    if (disturbed.errors > 0) fmt::print(stderr, "the first error: {}\n", disturbed.first_error);
    return {.what = fmt::format("p99 of writes to {} others while one {} ({:.1f} s)", kNeighbours,
                                what, disturbed.elapsed.count()),
            .measured = fmt::format(
                "{}, the longest {}{}", time_text(p99), time_text(disturbed.latency.at(1)),
                disturbed.errors == 0 ? "" : fmt::format(", {} errors", disturbed.errors)),
            .base = "before, " + time_text(usual.latency.at(0.99)),
            .ratio = ratio,
            .goal = "at most 10",
            .holds = ratio <= kMostSlowdown && disturbed.errors == 0};
  }

 private:
  const BenchOptions& options_;
  TenantCluster cluster_;
  std::string id_;
  std::unique_ptr<Workload> writes_;
};

void hold_lock(const TenantCluster& cluster, std::chrono::milliseconds time) {
  const std::string route = "/v1/transactions/interactive";
  nlohmann::json body;
  body["statements"].push_back({{"sql", "INSERT INTO file VALUES ('held')"}});
  const auto end = std::chrono::steady_clock::now() + time;
  do {
    body["state"] = nlohmann::json(cluster.post(kBusy, route, body).at("state"));
    std::this_thread::sleep_for(kStatementPause);
  } while (std::chrono::steady_clock::now() < end);
  cluster.post(kBusy, route, {{"state", body["state"]}, {"commit", true}});
}

// Overwrites a tenth of the file, and returns the offset of the last block of that.
std::streamoff damage_file(const std::filesystem::path& path) {
  const std::uintmax_t blocks = std::filesystem::file_size(path) / kBlockBytes;
  if (blocks < 10) throw std::runtime_error(path.string() + " is too small to be damaged");
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekp(static_cast<std::streamoff>(blocks / 2 * kBlockBytes));
  const std::string block(kBlockBytes, kDamage);
  for (std::uintmax_t number = 0; number < blocks / 10; ++number) file << block;
  if (!file.flush()) throw std::runtime_error("cannot write " + path.string());
  return file.tellp() - static_cast<std::streamoff>(kBlockBytes);
}

bool is_mended(const std::filesystem::path& path, std::streamoff offset) {
  std::ifstream file(path, std::ios::binary);
  std::string block(kBlockBytes, kDamage);
  file.seekg(offset).read(block.data(), kBlockBytes);
  return file && block.find_first_not_of(kDamage) != std::string::npos;
}

// A comparison finds the damage, and may itself fail or time out because of it.
void await_repair(TenantCluster& cluster, const std::filesystem::path& file,
                  std::streamoff offset) {
  const nlohmann::json body{{"timeout_ms", 120'000}};
  call(cluster.port(), {"POST", fmt::format("/db/{}/v1/cluster/verify", kBusy), body.dump()});
  const auto is_repaired = [&] {
    return is_mended(file, offset) &&
           cluster.post(kBusy, "/v1/cluster/verify", body).at("equal") == true;
  };
  QuorateTarget& target = cluster.target();
  wait_until("the copy is repaired", is_repaired,
             {&target.process(0), &target.process(1), &target.process(2)},
             std::chrono::minutes(10));
}

}  // namespace

void measure_held_lock(const BenchOptions& options, GoalRows& rows) {
  Neighbourhood street(options, 0);
  rows.push_back(street.disturb("holds its write lock",
                                [&] { hold_lock(street.cluster(), street.usual_time()); }));
  street.cluster().stop();
}

void measure_vacuum(const BenchOptions& options, GoalRows& rows) {
  Neighbourhood street(options, options.busy_mb);
  // With free pages at the start, VACUUM has to move all others.
  street.cluster().execute(kBusy, {"DELETE FROM file WHERE rowid <= 5"});
  rows.push_back(street.disturb(fmt::format("vacuums {} MB", options.busy_mb), [&] {
    street.cluster().post(kBusy, "/v1/vacuum", nlohmann::json::object());
  }));
  street.cluster().stop();
}

void measure_repair(const BenchOptions& options, GoalRows& rows) {
  Neighbourhood street(options, options.busy_mb);
  for (const std::size_t node : {1U, 0U}) {
    const std::string what = fmt::format("has a tenth of {} MB damaged on {}, and is repaired",
                                         options.busy_mb, node == 0 ? "the leader" : "a follower");
    rows.push_back(street.disturb(what, [&] {
      const std::filesystem::path file = street.cluster().files_of(node, street.id()).front();
      await_repair(street.cluster(), file, damage_file(file));
    }));
  }
  street.cluster().stop();
}

}  // namespace quorate::bench
