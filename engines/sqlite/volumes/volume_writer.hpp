// Runs the steps of a volume in a draft's open write transaction. Each has a batch to itself.
//
// Threads: the connection's.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/pages/copy/page_copy.hpp"
#include "engines/sqlite/volumes/replay_cache.hpp"
#include "engines/sqlite/volumes/volume_head.hpp"

namespace quorate::volume {

class VolumeWriter {
 public:
  // Runs a PRAGMA that changes the file's layout, as a client's transaction would.
  using RunPragma = std::function<void(const std::string& sql)>;

  // All must outlive it.
  VolumeWriter(SQLite::Database& database, pages::PageCopy& copy, BatchHistory& history,
               RunPragma run_pragma)
      : database_(database), copy_(copy), history_(history), run_pragma_(std::move(run_pragma)) {}

  // Throws SQLite::Exception, and ThrownError with not_a_volume. The caller then rolls back.
  StepOutcome run(const VolumeStep& step);

 private:
  using Verdict = StepOutcome::Verdict;

  VolumeState create(const CreateStep& step);
  Verdict perform(const VolumeStep& step, VolumeHead& head);
  Verdict take(const TakeStep& step, VolumeHead& head);
  Verdict commit(const CommitStep& step, VolumeHead& head);
  void set_owner(const PageOwner& owner, VolumeHead& head);
  // Returns whether there is more to give back.
  bool give_back_space(const VolumeStep& step);

  SQLite::Database& database_;
  pages::PageCopy& copy_;
  BatchHistory& history_;
  const RunPragma run_pragma_;
  ReplayCache replays_;
  // Both are set when first needed.
  std::optional<VolumeNotes> notes_;
  std::optional<VolumeTables> tables_;
};

}  // namespace quorate::volume
