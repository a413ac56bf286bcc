#include "tests/bench/targets.hpp"

#include <fmt/format.h>
#include <cstdio>
#include <cstdlib>

#include "tests/bench/competitors/dqlite_target.hpp"
#include "tests/bench/competitors/etcd_target.hpp"
#include "tests/bench/competitors/rqlite_target.hpp"
#include "tests/bench/plain_targets.hpp"
#include "tests/bench/postgres_target.hpp"
#include "tests/bench/quorate_target.hpp"

namespace quorate::bench {
namespace fs = std::filesystem;

namespace {

using StartPeer =
    std::function<std::unique_ptr<Target>(const fs::path& program, const fs::path& directory)>;

// A peer is measured if its environment variable names its program, or the directory of its
// programs.
void add_peer(std::vector<TargetKind>& kinds, const char* name, const char* variable,
              const StartPeer& start) {
  const char* const program = std::getenv(variable);
  if (program == nullptr || *program == '\0') {
    fmt::print(stderr, "{} is not measured: {} is not set\n", name, variable);
    return;
  }
  kinds.push_back({name, std::bind_front(start, fs::path(program))});
}

TargetKind quorate_kind(const char* name, Topology topology, const fs::path& server) {
  return {name, [=](const fs::path& directory) {
            return std::make_unique<QuorateTarget>(
                QuorateOptions{.topology = topology, .binary = server}, directory);
          }};
}

}  // namespace

std::vector<TargetKind> baseline_targets() {
  return {{kEcho, start_echo}, {kCopies, start_copies}};
}

std::vector<TargetKind> sql_peers(std::chrono::microseconds link_delay) {
  std::vector<TargetKind> kinds;
  add_peer(kinds, kPostgres, "QUORATE_BENCH_POSTGRES",
           [=](const auto& program, const auto& directory) {
             return start_postgres(program, directory, link_delay);
           });
  add_peer(kinds, kRqlite, "QUORATE_BENCH_RQLITED",
           [=](const auto& program, const auto& directory) {
             return start_rqlite(program, directory, link_delay);
           });
  return kinds;
}

std::vector<TargetKind> all_targets(const fs::path& server) {
  std::vector<TargetKind> kinds{quorate_kind(kEmbedded, Topology::embedded, server),
                                quorate_kind(kThreeProcesses, Topology::three_processes, server),
                                quorate_kind(kTwoAndWitness, Topology::two_and_witness, server)};
  for (const auto& more : {baseline_targets(), sql_peers({})})
    kinds.insert(kinds.end(), more.begin(), more.end());
  add_peer(kinds, "etcd", "QUORATE_BENCH_ETCD", start_etcd);
  add_peer(kinds, "dqlite", "QUORATE_BENCH_DQLITE_DEMO", start_dqlite);
  return kinds;
}

}  // namespace quorate::bench
