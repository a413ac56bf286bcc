// Opens the files of a database, and finds out whether they can be trusted. It
// creates the empty database if there is none, installs a received snapshot, and replays what a
// crash has left missing in parts of the engine.
//
// Threads: the lane's strand, which it blocks.
#pragma once

#include <optional>

#include "core/lanes/lane_runtime.hpp"
#include "core/replica/log_replay.hpp"

namespace quorate {

class LaneOpener {
 public:
  // Errors: io_error, disk_full.
  using Done = std::move_only_function<void(Result<OpenedLane>)>;

  // `opened` has the record, and what is known from earlier lanes. `done` is called in a task of
  // its own, and may destroy this object.
  LaneOpener(const LaneServices& services, LaneRuntime& runtime, OpenedLane opened, Done done)
      : services_(services),
        runtime_(runtime),
        opened_(std::move(opened)),
        done_(std::move(done)) {}

  void run();

 private:
  DatabaseId id() const { return opened_.record.info.id; }
  ReplicatedEngine& engine() const { return *opened_.replica.engine; }
  void check(Result<void> done);
  Result<void> install_snapshot();
  std::string reason_to_distrust(EntryRange missing);
  void replay(EntryRange missing);
  void finish(Result<void> result);

  const LaneServices& services_;
  LaneRuntime& runtime_;
  OpenedLane opened_;
  std::optional<LogReplay> replay_;
  Done done_;
};

}  // namespace quorate
