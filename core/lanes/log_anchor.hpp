// The role of `main`, whose lane never closes and has a thread of its own. Its snapshot is Raft's,
// so the log reaches back to where it is durable, and the node reports its position as its own.
//
// Threads: the public members may be called from any thread.
#pragma once

#include <atomic>
#include <mutex>

#include "core/lanes/lane_role.hpp"

namespace quorate {

class LogAnchor final : public LaneRole {
 public:
  // See Replica and SpaceKeeper.
  struct Status {
    Position applied = {};
    Digest digest = {};
    NodeState state = NodeState::running;
    std::string detail = {};
    std::uint64_t doubt = 0;
    Index own_index = 0;
    Index stored_index = 0;
    Index durable = 0;
    std::optional<Index> log_needed_from = {};
    bool fetches_snapshot = false;
    bool awaits_space = false;
  };

  explicit LogAnchor(const LaneServices& services);

  Status status() const;
  // Counts the delivered entries of other databases as applied, even while the lane is busy.
  void pass_others();
  // Has the database flushed soon, if it has changed.
  void checkpoint() { needs_checkpoint_ = true; }
  // Its position moves only with its own entries. This has a leader give it an empty one, and any
  // node flush it after its next one.
  void move_on();

 private:
  Result<void> open_files(OpenedLane& opened) override;
  Position required_of(const OpenedLane& opened) const override {
    return {.index = opened.start.log_base};
  }
  std::optional<Index> repair_from(const DatabaseRecord& record) override;
  void report(const NodeRuntime& node, const LaneParts& lane) override;
  void on_opened(const OpenedLane& opened) override;
  void on_change(const LaneParts& lane) override;
  void on_applied(const LaneParts& lane) override;
  void on_comparison() override { services().listener.check_log(); }
  bool needs_node_reopened(const LaneParts& lane) const override;
  void on_down(NodeState state, const Error& why, bool is_repeated) override;

  std::atomic<bool> needs_checkpoint_ = false;
  std::atomic<bool> needs_flush_ = false;
  std::atomic<Index> needs_entry_from_ = 0;
  // Used on the strand.
  Index heard_commit_ = 0;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  Status status_;
};

}  // namespace quorate
