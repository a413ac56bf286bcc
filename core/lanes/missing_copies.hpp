// Holds back the news that a database's copy is missing or too old. A node removes the files of a
// deleted database at once, and stores its catalog later. After a crash in between, only the rest
// of its log tells that nothing is wrong.
//
// Thread-safe.
#pragma once

#include <map>
#include <mutex>

#include "core/lanes/lane_services.hpp"

namespace quorate {

class MissingCopies {
 public:
  explicit MissingCopies(const LaneServices& services) : services_(services) {}

  void add(DatabaseId id, Error why);
  // Tells the listener of those that still exist once the log is delivered as far as it went when
  // they were added. Must be called now and then.
  void report_certain();

 private:
  struct Missing {
    Index log_end = 0;
    Error why;
  };

  const LaneServices& services_;
  std::mutex mutex_;
  // Guarded by mutex_.
  std::map<DatabaseId, Missing> unreported_;
};

}  // namespace quorate
