// Holds the one SubscriberPool and the one WebhookDispatcher of a process, and equips each served
// database from them. Thread-safe; outlives every connection and every ServedDatabase's use.
#pragma once

#include <memory>

#include "server/api/served_database.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

struct SubscriberPool;
class WebhookDispatcher;

class HistoryServices {
 public:
  // Starts the threads, and the webhooks of all databases. Returns null if the engine keeps no
  // history. The cluster must last until stop(), and the others until this is destroyed.
  static std::unique_ptr<HistoryServices> start(RunningCluster& running, const ApiLimits& limits,
                                                ServerProcess& process);
  HistoryServices(RunningCluster& running, const ApiLimits& limits, ServerProcess& process);
  ~HistoryServices();

  // Sets its `feeds` and `webhooks`. That opens no database, and starts no thread or timer.
  void equip(ServedDatabase& served);
  // Ends all subscribers and deliveries. Blocks briefly; not from two threads.
  void stop();

 private:
  DatabaseDirectory* const directory_;
  const ApiLimits& limits_;
  ServerProcess& process_;
  const std::unique_ptr<SubscriberPool> pool_;
  const std::shared_ptr<FeedServices> main_;
  const std::unique_ptr<WebhookDispatcher> webhooks_;
};

}  // namespace quorate
