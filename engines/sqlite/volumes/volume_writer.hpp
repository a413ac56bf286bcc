// Runs the steps of a volume in a draft's open write transaction. Each has a batch to itself.
//
// Threads: the connection's.
#pragma once

#include <optional>

#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/pages/page_copy.hpp"
#include "engines/sqlite/volumes/replay_cache.hpp"
#include "engines/sqlite/volumes/volume_head.hpp"

namespace quorate::volume {

class VolumeWriter {
 public:
  // All must outlive it.
  VolumeWriter(SQLite::Database& database, PageCopy& copy, BatchHistory& history)
      : database_(database), copy_(copy), history_(history) {}

  // Throws SQLite::Exception, and ThrownError with not_a_volume. The caller then rolls back.
  StepOutcome run(const VolumeStep& step);

 private:
  using Verdict = StepOutcome::Verdict;

  VolumeState create(const CreateStep& step);
  Verdict perform(const VolumeStep& step, VolumeHead& head);
  Verdict take(const TakeStep& step, VolumeHead& head);
  Verdict commit(const CommitStep& step, VolumeHead& head);
  void set_owner(const PageOwner& owner, VolumeHead& head);

  SQLite::Database& database_;
  PageCopy& copy_;
  BatchHistory& history_;
  ReplayCache replays_;
  // Both are set when first needed.
  std::optional<VolumeNotes> notes_;
  std::optional<VolumeTables> tables_;
};

}  // namespace quorate::volume
