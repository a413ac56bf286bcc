// Holds what the subscribers of all databases of a process share: threads, memory and limits.
// Thread-safe.
#pragma once

#include <atomic>
#include <string>

#include "config/history_options.hpp"
#include "server/access/shared_slots.hpp"
#include "server/history/feeds/block_store.hpp"
#include "server/history/feeds/live_queries.hpp"
#include "server/history/feeds/tail_thread.hpp"
#include "server/history/feeds/work_lanes.hpp"

namespace quorate {

struct SubscriberPool {
  // The cluster and the directory, which may be null, must last until stop(). Subscribers leave a
  // tenth of the `connections` to other clients.
  SubscriberPool(const Cluster& cluster, DatabaseDirectory* directory,
                 const HistoryOptions& options, std::size_t connections);

  // Counts a subscriber of this client. Error: overloaded.
  Result<SharedSlots::Slot> admit(const std::string& client);
  std::size_t bytes();
  // Wakes all subscribers, for whom ChangeHub::check_health() then fails. Blocks until the threads
  // that read databases have ended.
  void stop();

  const std::size_t most_subscribers;
  SharedSlots slots;
  // The subscriptions that are not webhooks.
  std::atomic<std::size_t> clients = 0;
  // For reads of current rows, whose size is unknown until they are in memory.
  SharedSlots row_reads;
  // For what single subscribers have read, or have yet to send.
  SubscriberMemory sending;
  // For the bodies that webhooks are sending. Nobody waits for it, because a receiver may hang.
  SubscriberMemory posting{0};
  BlockStore blocks;
  LargeTexts large_texts;
  LiveQueries live;
  WorkLanes lanes;
  TailThread tails;
};

}  // namespace quorate
