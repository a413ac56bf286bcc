#include "clients/volume/compose/gate_verdict.hpp"

#include <ranges>

namespace quorate::volume {
namespace {

constexpr std::chrono::milliseconds kThreadMemory{100};

}  // namespace

GateVerdict::GateVerdict(OutputCensus census, std::map<std::string, std::string> reasons)
    : census_(std::move(census)), reasons_(std::move(reasons)) {
  census_.roles.sealed.clear();
  for (const ContainerOutput& each : census_.containers | std::views::values) {
    if (is_sealed(each)) census_.roles.sealed.insert(each.ports.begin(), each.ports.end());
  }
}

bool GateVerdict::is_sealed(const ContainerOutput& container) const {
  const auto reason = reasons_.find(container.path);
  return container.run && !container.service.empty() && reason != reasons_.end() &&
         reason->second.empty();
}

const GateVerdict::Entry* GateVerdict::container_of(pid_t thread) const {
  for (const std::string& id : containers_around(thread)) {
    if (const auto found = census_.containers.find(id); found != census_.containers.end())
      return &*found;
  }
  return nullptr;
}

const ContainerOutput* GateVerdict::service_of(pid_t thread) const {
  {
    const MutexLock lock(mutex_);
    if (const SteadyTime now = SteadyTime::clock::now(); now >= forget_at_) {
      services_.clear();
      forget_at_ = now + kThreadMemory;
    }
    if (const auto known = services_.find(thread); known != services_.end()) return known->second;
  }
  const Entry* const found = container_of(thread);
  const bool is_service =
      found != nullptr && is_sealed(found->second) && found->second.run->is_of_service(thread);
  const MutexLock lock(mutex_);
  return services_[thread] = is_service ? &found->second : nullptr;
}

// A terminal may be the client of any service of its project, as `psql` is.
SyncMode GateVerdict::mode_of(pid_t thread) const {
  const ContainerOutput* const own = service_of(thread);
  if (own == nullptr) return SyncMode::commit;
  for (const auto& [id, each] : census_.containers) {
    if (each.path == own->path && (each.is_terminal || (each.run && each.run->has_any_lately())))
      return SyncMode::fsync;
  }
  return SyncMode::response;
}

}  // namespace quorate::volume
