// Ends the wait for results that do not arrive, for example because a disk hangs. Thread-safe.
#pragma once

#include <mutex>
#include <thread>

#include "base/util/error.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

class OverdueResults {
 public:
  // A result that somebody waits for. A derived class must call remove() in its destructor.
  class Entry {
   public:
    explicit Entry(Deadline deadline) : deadline_(deadline) {}
    virtual ~Entry() = default;
    Entry(const Entry&) = delete;

    // Called at most once, if the result is overdue. Must not block.
    virtual void give_up() = 0;

   private:
    friend class OverdueResults;
    const Deadline deadline_;
    // Guarded by the list's mutex.
    bool is_listed_ = false;
    Entry* previous_ = nullptr;
    Entry* next_ = nullptr;
  };

  OverdueResults();

  void add(Entry& entry);
  // Returns once the entry is not used any more. Does nothing if it is not in the list.
  void remove(Entry& entry);

 private:
  void unlink(Entry& entry);
  void watch(const std::stop_token& stop);

  std::mutex mutex_;
  // Guarded by mutex_.
  Entry* first_ = nullptr;
  std::jthread thread_;
};

OverdueResults& overdue_results();

// The error for a result that has not arrived.
Error no_response(bool may_have_changed);

}  // namespace quorate
