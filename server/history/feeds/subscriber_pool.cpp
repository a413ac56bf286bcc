#include "server/history/feeds/subscriber_pool.hpp"

#include <algorithm>

namespace quorate {

SubscriberPool::SubscriberPool(const Cluster& cluster, DatabaseDirectory* directory,
                               const HistoryOptions& options, std::size_t connections)
    : most_subscribers(std::min(options.subscribers, connections - connections / 10)),
      sending(options.subscriber_memory_bytes / 4 + 1),
      blocks(options.subscriber_memory_bytes / 4),
      large_texts(options.subscriber_memory_bytes / 4 + 1),
      live(options.subscriber_memory_bytes / 4),
      tails(cluster, directory, blocks) {}

Result<SharedSlots::Slot> SubscriberPool::admit(const std::string& client) {
  if (SharedSlots::Slot slot = slots.take(client, most_subscribers)) return slot;
  return fail(ErrorCode::overloaded,
              "Too many feeds, live queries and long polls are open. This process takes " +
                  std::to_string(most_subscribers) +
                  " (see --max-subscribers and --max-connections), and keeps the last tenth for "
                  "clients that have none.");
}

std::size_t SubscriberPool::bytes() {
  return blocks.bytes() + large_texts.memory().used() + live.bytes() + sending.used() +
         posting.used();
}

void SubscriberPool::stop() {
  live.stop();
  tails.stop();
}

}  // namespace quorate
