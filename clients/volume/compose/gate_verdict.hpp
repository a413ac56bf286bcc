// Whose calls wait, as of one census.
//
// Threads: any. No call waits for a process.
#pragma once

#include <unordered_map>

#include "clients/volume/compose/output_census.hpp"
#include "clients/volume/kernel/sync_mode.hpp"

namespace quorate::volume {

class GateVerdict {
 public:
  using Entry = std::pair<const std::string, ContainerOutput>;

  // All calls wait.
  GateVerdict() = default;
  // See judge_seals() for the reasons.
  GateVerdict(OutputCensus census, std::map<std::string, std::string> reasons);

  // Its roles include the sealed ports.
  const OutputCensus& census() const { return census_; }
  const std::map<std::string, std::string>& reasons() const { return reasons_; }
  bool is_sealed(const ContainerOutput& container) const;
  // Returns null unless the thread is in a known container.
  const Entry* container_of(pid_t thread) const;
  // See HeldOutput.
  SyncMode mode_of(pid_t thread) const EXCLUDES(mutex_);

 private:
  // Returns null unless the thread belongs to a sealed service.
  const ContainerOutput* service_of(pid_t thread) const EXCLUDES(mutex_);

  OutputCensus census_;
  const std::map<std::string, std::string> reasons_;
  mutable Mutex mutex_;
  // They are forgotten before a thread's id can come again.
  mutable std::unordered_map<pid_t, const ContainerOutput*> services_ GUARDED_BY(mutex_);
  mutable SteadyTime forget_at_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
