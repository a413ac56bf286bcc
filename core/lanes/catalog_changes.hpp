// As leader, proposes changes of the catalog and answers them once they are applied. The catalog
// itself decides then, so any number of changes can be under way. It also discards databases that
// were never given their names, because the process that was filling them has stopped.
//
// Threads: any; no member blocks.
#pragma once

#include <map>
#include <mutex>

#include "core/lanes/lane_services.hpp"

namespace quorate {

class CatalogChanges {
 public:
  using Done = std::move_only_function<void(Result<DatabaseInfo>)>;

  explicit CatalogChanges(const LaneServices& services);

  // If the change leaves no database with its id, the result has the entry's index as
  // `created_index`.
  // Errors: those of Catalog::apply(); no_leader, leadership_lost. `done` is not called if the node
  // stops.
  void propose(Term term, CatalogChange change, Done done);
  // [consensus thread] The catalog has taken this entry of the kind `catalog`.
  void on_applied(const Entry& entry, Result<void> result);
  // The outcomes of those that are under way are unknown now.
  void on_leadership_change();
  // As leader in this term. `is_busy` tells whether a database still works on an entry.
  void discard_abandoned(Term term, std::int64_t now_us,
                         const std::function<bool(DatabaseId)>& is_busy);

 private:
  const LaneServices& services_;
  // Guards everything below.
  std::mutex mutex_;
  std::map<Position, Done> proposed_;
  // The databases without a name: their last entries, and since when those are known.
  std::map<DatabaseId, std::pair<Index, std::int64_t>> unnamed_;
};

}  // namespace quorate
