// Opens the lanes of a node's databases on demand, and closes them when they are unused or others
// need their places. A closed database has no thread, timer or descriptor.
//
// Threads: any; no member blocks. Lanes are opened and destroyed on their strands.
#pragma once

#include <map>
#include <set>

#include "base/util/checked_mutex.hpp"
#include "core/lanes/lane_places.hpp"
#include "core/lanes/lane_visitors.hpp"
#include "core/lanes/missing_copies.hpp"

namespace quorate {

// A lane that stays valid for as long as this object exists.
struct OpenLane {
  Lane* operator->() const { return lane; }

  Lane* lane = nullptr;
  SharedCount::Share use;
};

// What a node lacks of its databases.
struct LaneShortfall {
  std::size_t lacking = 0;
  // Those among them that came with a fetched catalog.
  std::size_t new_ones = 0;
  // About one of them.
  DatabaseId example = kMainDatabase;
  LackingDatabases::Lack lack = {};
};

class LaneTable final : private LaneOwner {
 public:
  explicit LaneTable(const LaneServices& services);
  // The executors must have been stopped.
  ~LaneTable() override;

  // Adds a lane that never closes, and whose files are open already. It starts when it is woken.
  void adopt(LaneRole& role, OpenedLane opened);

  // Calls the visitor with the lane, which is opened if necessary. Errors: those of
  // NodeCatalog::find(); node_unavailable, with database_not_open if a retry is likely to help;
  // overloaded.
  void visit(DatabaseId id, LaneSlot::Visitor visitor);
  // Returns the lane, if it is open. One that is for a client counts as used, and is running.
  std::optional<OpenLane> find(DatabaseId id, bool is_for_client);
  std::vector<OpenLane> all_open() const;
  // How many lanes have a place, which CoreLimits::open_databases limits.
  std::size_t placed() const;

  // --- the log; calls come in its order ---

  // `before` is the database's last entry before this one.
  void give(Index before, LaneDelivery delivery);
  // Closes the lane, and deletes the database's files.
  void drop(DatabaseId id);
  // Has the database flushed for a checkpoint.
  void flush(DatabaseId id, Index through);

  // Has a database checked, and fetched if necessary. No lane may have been opened yet.
  void fetch(DatabaseId id, LackingDatabases::Lack lack);
  bool lacks(DatabaseId id) const;
  // Whether a client would get its lane, as far as that is known without opening it.
  bool serves(DatabaseId id) const;
  // Whether it has been asked for this database, and has not finished removing it.
  bool knows(DatabaseId id) const;
  LaneShortfall shortfall() const;
  // Returns a database whose copies differ without a majority, if there is one.
  std::optional<DatabaseId> disputed() const;
  // Returns the size of a database that has been open; nullopt for any other.
  std::optional<std::uint64_t> bytes_of(DatabaseId id) const;

  // [consensus thread] Whether a lane that has a place hangs. See TaskWatch::check().
  bool check_stalled(std::int64_t now_us);
  // Handles everything that has a deadline.
  void maintain(std::int64_t now_us);
  // Opens no more lanes, stops those that are open, and fails all visitors.
  void stop();

 private:
  using Phase = LaneSlot::Phase;

  bool retire(DatabaseId id, const std::function<bool()>& is_idle) override;
  void on_down(DatabaseId id, NodeState state, const Error& why) override;
  void on_unusable(DatabaseId id, const std::string& why) override;
  void destroy(DatabaseId id) override;
  void on_opened(DatabaseId id, Result<OpenedLane> opened);
  void attach(DatabaseId id, std::unique_ptr<Lane> lane);
  void finish_closing(DatabaseId id);
  // Calls the visitors that need wait no longer.
  void serve_visitors() EXCLUDES(mutex_);

  Result<LaneSlot*> slot_of(DatabaseId id) REQUIRES(mutex_);
  LaneVisitors::Due take_due(DatabaseId id) REQUIRES(mutex_);
  void note_lack(DatabaseId id, LaneSlot& slot, std::string why) REQUIRES(mutex_);
  void enqueue(DatabaseId id, LaneSlot& slot) REQUIRES(mutex_);
  void admit() REQUIRES(mutex_);
  void open(DatabaseId id, LaneSlot& slot) REQUIRES(mutex_);

  const LaneServices& services_;
  LaneRole role_;
  MissingCopies missing_{services_};
  // Locks of the services may be taken under it.
  mutable Mutex mutex_;
  std::map<DatabaseId, LaneSlot> slots_ GUARDED_BY(mutex_);
  // The slots that have a runtime.
  std::set<DatabaseId> running_ GUARDED_BY(mutex_);
  LackingDatabases lacking_ GUARDED_BY(mutex_);
  LanePlaces places_ GUARDED_BY(mutex_){services_.node, slots_, lacking_};
  LaneVisitors visitors_ GUARDED_BY(mutex_){services_.node, lacking_};
  bool is_stopped_ GUARDED_BY(mutex_) = false;
};

}  // namespace quorate
