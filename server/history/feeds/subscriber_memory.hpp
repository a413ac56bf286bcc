// Counts memory that is held for subscribers. What exists is always counted, so whoever is about to
// take much asks for room first. Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>

namespace quorate {

class SubscriberMemory {
 public:
  explicit SubscriberMemory(std::size_t limit) : limit_(limit) {}

  std::size_t limit() const { return limit_; }
  std::size_t used() const { return used_; }
  bool has_room() const { return used_ < limit_; }
  // Whether so much more would fit. If not, was_short() holds for the next two seconds.
  bool ask_for(std::size_t bytes) {
    if (used_ + bytes <= limit_) return true;
    short_until_ = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    return false;
  }
  bool was_short() const { return std::chrono::steady_clock::now() < short_until_.load(); }

  // Counts for as long as it exists. One thread at a time may use it.
  class Charge {
   public:
    // The memory must outlive it.
    explicit Charge(SubscriberMemory& memory) : memory_(memory) {}
    ~Charge() { set(0); }
    Charge(const Charge&) = delete;
    Charge& operator=(const Charge&) = delete;

    void set(std::size_t bytes) {
      // The difference may wrap around, and then subtracts.
      if (bytes != bytes_) memory_.used_ += bytes - bytes_;
      bytes_ = bytes;
    }
    void add(std::size_t bytes) { set(bytes_ + bytes); }

   private:
    SubscriberMemory& memory_;
    std::size_t bytes_ = 0;
  };

 private:
  const std::size_t limit_;
  std::atomic<std::size_t> used_ = 0;
  std::atomic<std::chrono::steady_clock::time_point> short_until_;
};

}  // namespace quorate
