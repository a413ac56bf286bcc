#include "clients/volume/host/options_watch.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "clients/volume/link/live_hosts.hpp"
#include "clients/volume/link/stored_options.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kOptionsCheckPause{5};

}  // namespace

std::vector<std::string> essentials_of(const HostOptions& host) {
  std::vector<std::string> all = host.workload_essentials;
  // Compose names a project after it, and its containers bind it.
  if (host.gather) all.push_back("the directory " + host.directory.string());
  if (host.sync != SyncMode::commit || host.holds_packets)
    all.emplace_back(host.sync == SyncMode::fsync ? "--sync fsync" : "--sync response");
  for (const RelayedPort& port : host.relay.ports)
    all.push_back("a --port for " + std::to_string(port.public_port));
  for (const std::string& pattern : host.local_patterns) all.push_back("--local " + pattern);
  if (host.floating_address) all.push_back("--floating-ip " + host.floating_address->text());
  std::ranges::sort(all);
  return all;
}

OptionsWatch::OptionsWatch(const HostOptions& host, const ClusterClient& cluster,
                           VolumeAddress volume)
    : essentials_(essentials_of(host)), cluster_(cluster), volume_(std::move(volume)) {
  compare();
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (sleep_unless_stopped(stop, kOptionsCheckPause)) compare();
  });
}

std::string OptionsWatch::problem() const {
  const MutexLock lock(mutex_);
  return problem_;
}

void OptionsWatch::compare() {
  const JsonTree described = try_to_describe(cluster_, volume_);
  if (described.empty()) return;
  const std::string problem =
      StoredOptions::of_volume(described).difference_from(essentials_, volume_.name);
  const MutexLock lock(mutex_);
  if (std::exchange(problem_, problem) != problem && !problem.empty()) spdlog::warn("{}", problem);
}

}  // namespace quorate::volume
