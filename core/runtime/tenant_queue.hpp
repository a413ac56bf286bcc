// Serves waiting work in turn by tenant, and limits how much of one tenant's runs at the same time.
//
// Not thread-safe.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <list>
#include <optional>
#include <unordered_map>
#include <utility>

#include "base/util/tenant.hpp"

namespace quorate {

template <typename Item>
class TenantQueue {
 public:
  struct Started {
    Tenant tenant;
    Item item;
  };

  // Both count the items that wait.
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  // Returns how many of the tenant's items wait or run now. With `is_urgent`, this one goes before
  // the tenant's others.
  std::size_t push(Tenant tenant, Item item, bool is_urgent = false) {
    Line& line = lines_[tenant];
    if (line.waiting.empty()) order_.push_back(tenant);
    line.waiting.insert(is_urgent ? line.waiting.begin() : line.waiting.end(), std::move(item));
    ++size_;
    return line.waiting.size() + line.running;
  }

  // Takes an item of the next tenant that has fewer than `max_running` running; nullopt if there is
  // none. It counts as running until finish().
  std::optional<Started> start(std::size_t max_running) {
    const auto next = std::ranges::find_if(
        order_, [&](Tenant tenant) { return lines_.at(tenant).running < max_running; });
    if (next == order_.end()) return std::nullopt;
    Line& line = lines_.at(*next);
    Started started{.tenant = *next, .item = std::move(line.waiting.front())};
    line.waiting.pop_front();
    ++line.running;
    --size_;
    order_.erase(next);
    if (!line.waiting.empty()) order_.push_back(started.tenant);
    return started;
  }

  void finish(Tenant tenant) {
    const auto line = lines_.find(tenant);
    if (--line->second.running == 0 && line->second.waiting.empty()) lines_.erase(line);
  }

  // Precondition: the item waits.
  void remove(Tenant tenant, const Item& item) {
    Line& line = lines_.at(tenant);
    size_ -= line.waiting.remove(item);
    if (!line.waiting.empty()) return;
    std::erase(order_, tenant);
    if (line.running == 0) lines_.erase(tenant);
  }

 private:
  struct Line {
    std::list<Item> waiting;
    std::size_t running = 0;
  };

  std::unordered_map<Tenant, Line> lines_;
  // The tenants whose items wait.
  std::deque<Tenant> order_;
  std::size_t size_ = 0;
};

}  // namespace quorate
