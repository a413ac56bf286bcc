// Gives the replica of one database a writer of its own, and the node's readers and log. It counts
// all work that may still call the replica, so that its lane knows when it can be destroyed.
//
// Threads: any.
#pragma once

#include <mutex>

#include "base/util/shared_count.hpp"
#include "core/lanes/lane_role.hpp"
#include "core/lanes/task_watch.hpp"
#include "core/runtime/strand.hpp"

namespace quorate {

class LaneRuntime final : public Consensus {
 public:
  LaneRuntime(const LaneOptions& services, LaneRole& role, DatabaseId id);

  const NodeRuntime& node() const { return node_; }
  LaneRole& role() const { return role_; }
  TaskWatch& watch() { return watch_; }
  // The lane is not destroyed while the result exists.
  SharedCount::Share use() const { return uses_.add(); }
  // [strand] Whether nothing but a timer can call the lane, until it hands out a new use.
  bool is_unused() const { return uses_.sum() == 0 && !strand_.has_tasks(); }
  // The last entry that the log has accepted through this object.
  Position proposed() const;
  // Starts no more work on the strand.
  void stop();

  void propose(Proposal proposal, ProposalCallback done) override;
  void read_index(ReadCallback done) override { consensus_.read_index(counted(std::move(done))); }
  void read(Index index, std::move_only_function<void(Entry)> done) override {
    consensus_.read(index, counted(std::move(done)));
  }
  void read_some(Index first, Index last, EntriesCallback done) override {
    consensus_.read_some(first, last, counted(std::move(done)));
  }
  ConsensusView view() const override { return consensus_.view(); }

 private:
  class Readers final : public Executor {
   public:
    Readers(const LaneRuntime& lane, Executor& all) : lane_(lane), all_(all) {}

    void post(Task task) override {
      all_.post_for(lane_.node().database(), lane_.counted(std::move(task)));
    }
    void post_at(std::int64_t when_us, Task task) override {
      all_.post_at(when_us, lane_.counted(std::move(task)));
    }
    std::int64_t now_us() const override { return all_.now_us(); }
    std::int64_t wall_clock_us() const override { return all_.wall_clock_us(); }
    std::uint64_t random() override { return all_.random(); }

   private:
    const LaneRuntime& lane_;
    Executor& all_;
  };

  // The use ends only after the function is destroyed, which may own parts of the engine.
  template <typename Function>
  struct Counted {
    template <typename... Arguments>
    void operator()(Arguments&&... arguments) {
      function(std::forward<Arguments>(arguments)...);
    }

    SharedCount::Share use;
    Function function;
  };

  template <typename Function>
  Counted<Function> counted(Function function) const {
    return {.use = use(), .function = std::move(function)};
  }

  Consensus& consensus_;
  LaneRole& role_;
  SharedCount uses_;
  Strand strand_;
  TaskWatch watch_{strand_};
  Readers readers_;
  NodeRuntime node_;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  Position proposed_;
};

}  // namespace quorate
