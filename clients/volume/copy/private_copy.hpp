// A tree that has a volume as of one instant, and whose changes go nowhere. So an export can mend
// WALs as the next owner would, and remove the files that it has saved.
//
// Threads: one calls it, besides its own shipper.
#pragma once

#include <optional>

#include "clients/volume/copy/copy_shipper.hpp"
#include "clients/volume/copy/path_choice.hpp"
#include "clients/volume/copy/patient_link.hpp"
#include "clients/volume/tree/volume_cache.hpp"
#include "core/util/checked_mutex.hpp"

namespace quorate::volume {

class PrivateCopy final : public VolumeLink {
 public:
  // Both outlive it. The link only gets queries. Files that are not chosen lack their content.
  PrivateCopy(PatientLink& link, PathChoice& paths) : link_(link), paths_(paths) {}

  // Blocks. Call it once.
  Result<VolumeState> fetch(const VolumeCache& cache) EXCLUDES(mutex_);
  // These two require that fetch() has succeeded.
  VolumeTree& tree() { return *tree_; }
  CopyShipper& shipper() { return *shipper_; }

 private:
  Result<VolumeReply> try_query(const VolumeQuery& query) override EXCLUDES(mutex_);
  Result<StepOutcome> try_step(const VolumeStep& step) override EXCLUDES(mutex_);
  std::optional<Error> failure() EXCLUDES(mutex_);

  PatientLink& link_;
  PathChoice& paths_;
  Mutex mutex_;
  std::optional<Error> failure_ GUARDED_BY(mutex_);
  // Set once the copy is complete.
  std::optional<VolumeState> state_ GUARDED_BY(mutex_);
  std::unique_ptr<VolumeTree> tree_;
  std::optional<CopyShipper> shipper_;
};

}  // namespace quorate::volume
