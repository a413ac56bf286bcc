// What waits to be sent to one subscriber. Its large parts are shared with other subscribers, so a
// large row is in memory once, however many of them get it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "server/history/feeds/subscriber_memory.hpp"

namespace quorate {

// A change or a chunk of rows of this size is shared, and counts in LargeTexts.
inline constexpr std::size_t kLargeTextBytes = 256UL * 1024;

struct SharedText {
  SharedText(std::string given, SubscriberMemory& memory) : text(std::move(given)), charge(memory) {
    text.shrink_to_fit();
    charge.set(text.capacity());
  }

  std::string text;
  SubscriberMemory::Charge charge;
};

// Not thread-safe.
struct OutgoingText {
  struct Splice {
    // It stands before this byte of `own`.
    std::size_t at;
    std::shared_ptr<const SharedText> shared;
  };

  std::string own = {};
  std::vector<Splice> splices = {};

  std::size_t size() const;
  bool empty() const { return own.empty() && splices.empty(); }
  // Returns the bytes from this offset up to the next seam; none at the end.
  std::string_view piece_at(std::size_t offset) const;
  void append(std::shared_ptr<const SharedText> shared);
  void append(const OutgoingText& other);
};

// The large texts that subscribers hold, by a key that says what each is made of. Thread-safe.
class LargeTexts {
 public:
  explicit LargeTexts(std::size_t memory_bytes) : memory_(memory_bytes) {}

  SubscriberMemory& memory() { return memory_; }
  // Whether the text exists, or may be made: about `bytes` fit, or there is no other. May block.
  bool admits(const std::string& key, std::size_t bytes);
  // Returns the text, which `make` writes unless it exists; null unless it is admitted or
  // `is_forced`. Blocks while another is made.
  std::shared_ptr<const SharedText> share(const std::string& key, std::size_t bytes, bool is_forced,
                                          const std::function<void(std::string&)>& make);

 private:
  SubscriberMemory memory_;
  std::recursive_mutex mutex_;
  // Guarded by mutex_.
  std::map<std::string, std::weak_ptr<const SharedText>> texts_;
};

}  // namespace quorate
