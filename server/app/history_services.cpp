#include "server/app/history_services.hpp"

#include "server/history/feeds/feed_services.hpp"
#include "server/history/webhooks/webhook_control.hpp"

namespace quorate {

std::unique_ptr<HistoryServices> HistoryServices::start(RunningCluster& running,
                                                        const ApiLimits& limits,
                                                        ServerProcess& process) {
  if (running.config().engine == "postgres") return nullptr;
  return std::make_unique<HistoryServices>(running, limits, process);
}

HistoryServices::HistoryServices(RunningCluster& running, const ApiLimits& limits,
                                 ServerProcess& process)
    : directory_(running.databases()),
      limits_(limits),
      process_(process),
      pool_(std::make_unique<SubscriberPool>(running.cluster(), directory_, limits.history,
                                             limits.http.connections)),
      // The cluster owns `main`.
      main_(std::make_shared<FeedServices>(
          std::shared_ptr<Database>(std::shared_ptr<void>(), &running.database()), kMainDatabase,
          limits, process, *pool_)),
      webhooks_(
          std::make_unique<WebhookDispatcher>(main_, directory_, [this](const DatabaseInfo& info) {
            return std::make_shared<FeedServices>(directory_->database(info), info.id, limits_,
                                                  process_, *pool_);
          })) {}

HistoryServices::~HistoryServices() = default;

void HistoryServices::equip(ServedDatabase& served) {
  const DatabaseId id = served.access.id;
  if (id == kMainDatabase) {
    served.feeds = main_;
    served.webhooks = std::make_shared<WebhookControl>(*webhooks_, nullptr, id);
    return;
  }
  served.feeds = std::make_shared<FeedServices>(served.owned.database, id, limits_, process_,
                                                *pool_, served.deletion.get_token());
  served.webhooks = std::make_shared<WebhookControl>(*webhooks_, directory_, id);
}

void HistoryServices::stop() {
  pool_->stop();
  webhooks_->stop();
}

}  // namespace quorate
