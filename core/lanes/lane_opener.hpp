// Opens the files of a database other than `main`, and finds out whether they can be trusted. It
// creates the empty database if there is none, installs a received snapshot, and replays what a
// crash has left missing in parts of the engine.
//
// Threads: the lane's strand, which it blocks.
#pragma once

#include <optional>

#include "core/lanes/lane_runtime.hpp"
#include "core/replica/log_replay.hpp"
#include "core/replica/replica_opening.hpp"

namespace quorate {

struct OpenedLane {
  bool repairs() const { return !repair_reason.empty(); }

  DatabaseRecord record;
  ReplicaOptions replica;
  // Only `applied`, `log_base` and `fits_log` are set.
  ReplicaStart start = {};
  // Why the database must be fetched from another node; empty if it need not.
  std::string repair_reason = {};
};

class LaneOpener {
 public:
  // Errors: io_error, disk_full.
  using Done = std::move_only_function<void(Result<OpenedLane>)>;

  // `opened` has the record, and what is known from earlier lanes. `done` is called in a task of
  // its own, and may destroy this object.
  LaneOpener(const LaneHost& host, LaneRuntime& runtime, OpenedLane opened, Done done)
      : host_(host), runtime_(runtime), opened_(std::move(opened)), done_(std::move(done)) {}

  void run();

 private:
  DatabaseId id() const { return opened_.record.info.id; }
  ReplicatedEngine& engine() const { return *opened_.replica.engine; }
  Result<void> open_files();
  Result<void> open_own_files();
  Result<void> install_snapshot();
  std::string reason_to_distrust(EntryRange missing);
  void replay(EntryRange missing);
  void finish(Result<void> result);

  const LaneHost& host_;
  LaneRuntime& runtime_;
  OpenedLane opened_;
  std::optional<LogReplay> replay_;
  Done done_;
};

}  // namespace quorate
