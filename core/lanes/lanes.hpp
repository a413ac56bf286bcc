// A node's databases. It takes the committed log, keeps the catalog, and passes entries, messages
// and writes on to the lanes. None of this waits for any of them.
//
// Threads: members marked [consensus] are called on that thread, the others on any. None blocks,
// unless it says so.
#pragma once

#include <atomic>

#include "core/lanes/catalog_changes.hpp"
#include "core/lanes/catalog_transfer.hpp"
#include "core/lanes/comparison_walk.hpp"
#include "core/lanes/lane_table.hpp"
#include "core/lanes/lanes_opening.hpp"
#include "core/lanes/log_anchor.hpp"

namespace quorate {

class Lanes {
 public:
  Lanes(const LaneOptions& options, LanesStart start, OpenedLane main);

  void start();
  // Starts no more work. Then stop the executors, then destroy this object.
  void stop();
  // [control thread] Handles everything that has a deadline.
  void maintain(std::int64_t now_us, bool is_disk_full);

  const NodeCatalog& catalog() const { return catalog_; }
  CatalogChanges& changes() { return changes_; }
  CatalogCheckpoints& checkpoints() { return checkpoints_; }
  DeliveredLog& delivered() { return delivered_; }
  const DeliveredLog& delivered() const { return delivered_; }
  LogAnchor& anchor() { return anchor_; }
  const LogAnchor& anchor() const { return anchor_; }
  ClusterNews& news() { return news_; }
  LaneTable& table() { return table_; }
  const LaneTable& table() const { return table_; }

  // Returns databases with their sizes. Blocks, because it may look at their files.
  DatabasePage page(const DatabaseFilter& filter) const;

  // --- the log ---

  // [consensus] Takes committed entries.
  void take(const std::vector<Entry>& entries, const std::map<NodeId, Index>& matches);
  // The size of the entries that lanes have yet to apply.
  std::size_t unapplied_bytes() const { return unapplied_bytes_.sum(); }
  // How much memory they take.
  std::size_t waiting_bytes() const { return waiting_bytes_.sum(); }
  // Up to this index, the databases survive a power failure without the log.
  Index durable() const;

  // --- the cluster ---

  // [consensus]
  void on_leadership(Leadership leadership, Index leader_commit);
  // See WriteScheduler::busy_until_us().
  std::optional<std::int64_t> busy_until_us() const;
  void on_unreachable(const NodeId& node) const;
  // Takes a message of a lane, or one about the catalog.
  void receive(Message message);

  // See WriteRouter::submit().
  void submit(Submission&& submission);

  // --- health ---

  // Has the catalog stored again soon, unless its file is the one that was stored last.
  void check_catalog_file();
  // See CatalogCheckpoints::put_back_file().
  Result<void> put_back_catalog_file();
  // Has the databases opened whose file is missing, so that they are repaired or reported.
  void check_database_files();

  bool is_delivering() const { return services_.is_active && !is_stopped_; }
  // Whether it lacks the catalog, or databases that came with it.
  bool is_fetching() const { return !catalog_.is_known() || table_.shortfall().new_ones != 0; }
  // Since when it lacks the catalog or some database; nullopt if it has all.
  std::optional<std::int64_t> lacks_since_us() const;
  // What operators should know; empty if there is nothing.
  std::string detail(const Membership& membership) const;

 private:
  void fetch_lacking(const StoredCatalog& stored);
  // These return the last entry of its database before this one, or nullopt if no lane needs it.
  std::optional<Index> take_of_main(const Entry& entry);
  std::optional<Index> take_of_other(const Entry& entry);
  void change_catalog(const Entry& entry);
  void checkpoint_if_due();
  void remove_dropped_files() const;
  void refuse(const Message& message, const Error& why) const;
  void pass_to_lane(Message message);

  const Index main_start_;
  std::atomic<bool> is_stopped_ = false;
  // [consensus] The last entry that take() has had.
  Position taken_;
  SharedCount unapplied_bytes_;
  SharedCount waiting_bytes_;
  NodeCatalog catalog_;
  CatalogCheckpoints checkpoints_;
  DeliveredLog delivered_;
  ClusterNews news_;
  const LaneServices services_;
  LogAnchor anchor_;
  LaneTable table_;
  CatalogChanges changes_;
  CatalogTransfer transfer_;
  ComparisonWalk comparisons_;
};

// Returns the response to a write that has not reached its lane for this reason. An earlier copy of
// a forwarded one may have.
Error unserved_write(const Submission& submission, Error why);

}  // namespace quorate
