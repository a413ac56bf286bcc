// Keeps a follower running and serving when its disk has no room for the leader's entries. It takes
// those that fit, and replies to later requests as if they were heartbeats that follow the last of
// them. This closes the leader's window, and nothing is sent again until there is room: only then
// does the leader hear that entries are missing.
//
// Threads: the consensus thread.
#pragma once

#include <optional>

#include "core/consensus/log_store.hpp"

namespace quorate {

class LogRoom {
 public:
  explicit LogRoom(LogStore& log) : log_(log) {}

  // Begins the requests whose entries go into one write. `unapplied_bytes` of the log, which ends
  // at `last_index`, still need room in the database.
  void begin_write(Index last_index, std::size_t unapplied_bytes);
  // Takes the disk space for the request's entries, and removes those that have none. Error:
  // io_error.
  Result<void> fit(AppendRequest& request);

  bool refuses_entries() const { return refusal_.has_value(); }

 private:
  struct Refusal {
    Term term = 0;
    // The position in that term's log before the first entry without room.
    Position before;
    std::size_t bytes = 0;
    // Whether it came with so many others that it must leave room for applying.
    bool is_bulk = false;
  };

  Result<bool> allocate(std::size_t bytes, bool is_bulk);
  Result<void> take_what_fits(AppendRequest& request, bool is_bulk);

  LogStore& log_;
  Index last_index_ = 0;
  std::size_t unapplied_bytes_ = 0;
  std::size_t taken_bytes_ = 0;
  std::optional<Refusal> refusal_;
};

}  // namespace quorate
