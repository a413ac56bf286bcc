#include "clients/volume/compose/container_gate.hpp"

#include <linux/rtnetlink.h>
#include <poll.h>
#include <spdlog/spdlog.h>

#include <ranges>

#include "clients/volume/compose/project_record.hpp"
#include "clients/volume/compose/project_seals.hpp"

namespace quorate::volume {
namespace {

// For a container that opens a WAL before Docker has told of its start.
constexpr std::chrono::seconds kMaxCensusWait{5};
constexpr std::chrono::milliseconds kCensusWaitPause{10};
constexpr std::chrono::milliseconds kUnfinishedCensusPause{100};
constexpr std::chrono::seconds kIdleCensusPause{60};
// Beyond them, the packets are still held, but all calls wait.
constexpr std::size_t kMaxSocketDirectories = 1'000;

}  // namespace

int ContainerGate::open(const ResponseGate& gate) {
  Result<NetlinkSocket> events = NetlinkSocket::open(NETLINK_ROUTE, RTMGRP_LINK);
  const OutputCensus first = taker_.begin();
  Result<std::unique_ptr<PacketGate>> started =
      events ? PacketGate::start(gate, first.roles) : fail(events);
  const MutexLock lock(mutex_);
  if (!started) {
    spdlog::warn("All calls wait for the cluster, since {}.", started.error().message);
    lack_ = started.error().message;
    return -1;
  }
  packets_ = std::move(*started);
  link_events_ = std::move(*events);
  publish(first);
  is_open_ = true;
  return packets_->tables_descriptor();
}

void ContainerGate::start() {
  if (!is_open_) return;
  link_thread_ = std::jthread([this] { follow_links(); });
  census_thread_ = std::jthread([this] { follow_containers(); });
}

Result<void> ContainerGate::check() const {
  const MutexLock lock(mutex_);
  return health_;
}

void ContainerGate::close() {
  if (is_open_) packets_->close();
}

void ContainerGate::note_commit() const {
  if (!is_open_) return;
  packets_->holder().wake();
  const MutexLock lock(terminals_mutex_);
  for (const auto& gate : terminal_gates_ | std::views::values) gate->wake();
}

void ContainerGate::describe(std::vector<ProjectReport>& projects) const {
  const MutexLock lock(mutex_);
  for (ProjectReport& each : projects) {
    const auto reason = verdict_->reasons().find(each.path);
    if (reason == verdict_->reasons().end() && lack_.empty()) continue;
    each.sync_reason = lack_.empty() ? reason->second : lack_;
    each.sync = each.sync_reason.empty() ? "response" : "commit";
  }
}

std::shared_ptr<const GateVerdict> ContainerGate::verdict() const {
  const MutexLock lock(mutex_);
  return verdict_;
}

SyncMode ContainerGate::mode_of(pid_t thread) const {
  return verdict()->mode_of(thread);
}

std::shared_ptr<void> ContainerGate::claim_bypass(pid_t thread) {
  if (!is_open_ || !is_in_container(thread, watch_.known())) return nullptr;
  std::string id;
  std::shared_ptr<ContainerTerminals> run;
  const auto is_judged = [&] {
    const std::shared_ptr<const GateVerdict> now = verdict();
    const auto* const found = now->container_of(thread);
    if (found == nullptr) return false;
    const auto& [its_id, container] = *found;
    if (container.service.empty() || !container.way_out.empty()) return true;
    if (!container.run || container.run->look() == ContainerTerminals::State::ended) return false;
    id = its_id;
    run = container.run;
    return true;
  };
  poll_until(SteadyTime::clock::now() + kMaxCensusWait, kCensusWaitPause, is_judged);
  if (!run || !run->is_of_service(thread)) return nullptr;
  const MutexLock lock(mutex_);
  const auto found = verdict_->census().containers.find(id);
  if (found == verdict_->census().containers.end() || !verdict_->is_sealed(found->second))
    return nullptr;
  auto claim = bypassers_[id].lock();
  if (!claim || *claim != run) claim = std::make_shared<std::shared_ptr<ContainerTerminals>>(run);
  bypassers_[id] = claim;
  return claim;
}

void ContainerGate::prepare_socket(const std::filesystem::path& directory) {
  const MutexLock lock(mutex_);
  if (is_open_ && sockets_.size() <= kMaxSocketDirectories && sockets_.insert(directory).second)
    publish(verdict_->census());
}

// An overflow only means that something has changed.
void ContainerGate::follow_links() {
  for (pollfd source{.fd = link_events_->descriptor(), .events = POLLIN, .revents = 0};;) {
    ::poll(&source, 1, -1);
    while (link_events_->receive(nullptr).value_or(true)) continue;
    have_links_changed_ = true;
    watch_.wake();
  }
}

void ContainerGate::follow_containers() {
  while (check()) {
    const std::uint64_t changes = watch_.news().changes;
    if (have_links_changed_.exchange(false) || taker_.is_due()) {
      Result<OutputCensus> census = taker_.take();
      if (census) gate_terminals(*census);
      const MutexLock lock(mutex_);
      if (census) publish(std::move(*census));
      if (!census) health_ = fail(census);
    }
    const SteadyTime now = SteadyTime::clock::now();
    watch_.wait_for_change(changes,
                           taker_.is_due() ? now + kUnfinishedCensusPause : now + kIdleCensusPause);
  }
}

// A service without such a gate counts as not running, so its calls wait.
void ContainerGate::gate_terminals(OutputCensus& census) {
  const auto lacks_gate = [this](const std::shared_ptr<ContainerTerminals>& run) {
    const MutexLock lock(terminals_mutex_);
    return !terminal_gates_.contains(run);
  };
  std::set<std::shared_ptr<ContainerTerminals>> runs;
  for (ContainerOutput& each : census.containers | std::views::values) {
    if (!each.run || each.service.empty()) continue;
    runs.insert(each.run);
    if (!each.way_out.empty() || !lacks_gate(each.run)) continue;
    Result<std::unique_ptr<TerminalGate>> gate = packets_->add_terminal_gate(
        each.run->init(),
        [run = each.run] { return run->look() == ContainerTerminals::State::open; });
    if (gate) {
      const MutexLock lock(terminals_mutex_);
      terminal_gates_[each.run] = std::move(*gate);
    } else if (std::exchange(each.run, nullptr)->look() != ContainerTerminals::State::ended) {
      each.way_out = "refuses the rules for its terminals (" + gate.error().message + ")";
    }
  }
  // They are destroyed without the mutex, since that may wait for a commit.
  std::vector<std::unique_ptr<TerminalGate>> ended;
  const MutexLock lock(terminals_mutex_);
  for (auto& [run, gate] : terminal_gates_) {
    if (!runs.contains(run)) ended.push_back(std::move(gate));
  }
  std::erase_if(terminal_gates_, [](const auto& each) { return each.second == nullptr; });
}

// Nothing can make the commits of such a WAL wait.
void ContainerGate::kill_unsealed_bypassers(const GateVerdict& next) {
  std::erase_if(bypassers_, [&next](const auto& each) {
    const auto found = next.census().containers.find(each.first);
    const auto claim = each.second.lock();
    if (!claim || found == next.census().containers.end() || found->second.run != *claim)
      return true;
    if (next.is_sealed(found->second)) return false;
    kill_containers({each.first});
    spdlog::warn("Killed the service {}, since its WAL bypasses FUSE, and its calls must now wait.",
                 found->second.service);
    return true;
  });
}

// The fence and the rules know of a port before any call relies on them.
void ContainerGate::publish(OutputCensus census) {
  std::map<std::string, std::string> reasons = judge_seals(census, sockets_);
  for (auto& [path, reason] : reasons) {
    if (sockets_.size() > kMaxSocketDirectories) reason = "the volume has too many sockets";
    const auto former = verdict_->reasons().find(path);
    if (!reason.empty() && (former == verdict_->reasons().end() || former->second != reason))
      spdlog::info("{}",
                   about_project(path, "Its calls wait for the cluster, since " + reason + "."));
  }
  const auto next = std::make_shared<const GateVerdict>(std::move(census), std::move(reasons));
  kill_unsealed_bypassers(*next);
  const PortRoles& roles = next->census().roles;
  const std::map<int, std::string>& former = verdict_->census().roles.own;
  for (const int port : roles.own | std::views::keys) {
    if (!former.contains(port)) fence_.add_port(port);
  }
  for (const int port : former | std::views::keys) {
    if (!roles.own.contains(port)) fence_.forget_port(port);
  }
  const Result<void> assigned = packets_->assign(roles);
  if (!assigned) health_ = assigned;
  verdict_ = assigned ? next : std::make_shared<const GateVerdict>();
}

}  // namespace quorate::volume
