#include "server/events/event_watch.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/util/unix_time.hpp"
#include "core/commands/command.hpp"
#include "protocol/reports/status_verdict.hpp"
#include "server/api/admin/cluster_report.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/mount_list.hpp"
#include "server/events/cluster_sighting.hpp"
#include "server/history/webhooks/webhook_delivery.hpp"
#include "server/http/await_result.hpp"
#include "server/settings/settings_service.hpp"
#include "server/volumes/volume_verdict.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kEventLookPause{1};
constexpr std::chrono::seconds kEventCallTime{1};
constexpr std::chrono::seconds kFailedStorePause{5};
constexpr std::chrono::seconds kPingPause{60};
// After a ping that has failed, or was withheld.
constexpr std::chrono::seconds kEarlyPingPause{10};
constexpr unsigned kMostPauseDoublings = 6;
constexpr unsigned kLooksAtStoppedVolume = 5;

}  // namespace

boost::asio::awaitable<Result<EventJournal>> read_event_journal(const ClusterServices& services,
                                                                Deadline deadline) {
  if (auto directory = services.databases.directory(); !directory) co_return fail(directory);
  Result<HistoryPage> page =
      co_await read_history(services.main.access, {.wants_notes = true},
                            {.consistency = ReadConsistency::linearizable, .deadline = deadline});
  if (!page) co_return fail(page);
  co_return EventJournal::from_note(page->notes[kEventsNote]);
}

EventWatch::EventWatch(const ClusterServices& services) : services_(services) {
  if (!services.databases.directory()) return;
  boost::asio::co_spawn(context_, run(), boost::asio::detached);
  thread_ = std::jthread([this] { context_.run(); });
}

void EventWatch::stop() {
  if (!thread_.joinable()) return;
  boost::asio::post(context_, [this] {
    is_stopping_ = true;
    timer_.cancel();
    sender_.cancel();
  });
  thread_.join();
}

boost::asio::awaitable<void> EventWatch::run() {
  while (!is_stopping_) {
    timer_.expires_after(kEventLookPause);
    co_await timer_.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
    if (!is_stopping_) co_await look();
  }
}

boost::asio::awaitable<void> EventWatch::look() {
  const ClusterStatus cluster = services_.process.cluster.known_status();
  if (!is_leading(cluster)) {
    term_ = 0;
    co_return;
  }
  if (term_ != cluster.term) {
    Result<EventJournal> read =
        co_await read_event_journal(services_, deadline_after(kEventCallTime));
    if (!read || sending_.is_running || storing_.is_running) co_return;
    journal_ = std::move(*read);
    stored_ = journal_.to_note();
    term_ = cluster.term;
  }
  Sighting sighting;
  sight_cluster(cluster, services_.settings.status(cluster), unix_ms(), sighting);
  const bool do_volumes_serve = co_await sight_volumes(sighting);
  const std::uint64_t last = journal_.events().empty() ? 0 : journal_.events().back().id;
  journal_.see(unix_ms(), sighting);
  const NotificationOptions urls = services_.settings.applied().notifications();
  for (const ClusterEvent& event : journal_.events()) {
    if (event.id > last) spdlog::info("event {}: {}", event.kind, event.message);
    if (urls.notify_url.empty()) journal_.note_sent(event.id);
  }
  if (is_stopping_) co_return;
  if (std::exchange(notify_url_, urls.notify_url) != urls.notify_url) sending_.due = {};
  if (std::exchange(ping_url_, urls.ping_url) != urls.ping_url) pinging_.due = {};
  if (sending_.is_due() && journal_.next_to_send()) begin(sending_, send(notify_url_));
  if (storing_.is_due() && journal_.to_note() != stored_) begin(storing_, store());
  if (pinging_.is_due() && do_volumes_serve && !ping_url_.empty()) begin(pinging_, ping(ping_url_));
}

// It opens only the volumes that have hosts, or had an owner.
boost::asio::awaitable<bool> EventWatch::sight_volumes(Sighting& sighting) {
  const Result<MountList> reports = co_await call_mounts(services_, {}, kEventCallTime);
  sighting.is_complete = reports.has_value();
  if (!reports) co_return false;
  std::map<std::string, std::string> owners = journal_.owner_ids();
  DatabaseDirectory& directory = **services_.databases.directory();
  std::map<std::string, DatabaseInfo> volumes;
  const auto add = [&volumes](const std::optional<DatabaseInfo>& info) {
    if (info && info->is_volume) volumes[info->name] = *info;
  };
  for (const MountReport& host : reports->mounts) add(directory.known_database(host.volume));
  for (const auto& [name, id] : owners) add(directory.known_database(name));
  bool do_all_serve = true;
  for (const auto& [name, info] : volumes) {
    if (is_stopping_) break;
    const ServedDatabases::Handle served = services_.databases.serve(info);
    const volume::VolumeStatus status = co_await volume::read_volume_status(
        *served, *reports, {.deadline = deadline_after(kEventCallTime)});
    do_all_serve = do_all_serve && volume::judge_volume(status).is_ok();
    const bool is_stopped =
        status.state && !status.owner && status.standbys.empty() && status.failed_hosts.empty();
    // The host of an owner that has just left may be about to stand by.
    if (is_stopped && (++stopped_looks_[name] > kLooksAtStoppedVolume)) continue;
    if (!is_stopped) stopped_looks_.erase(name);
    sight_volume(status, *reports, owners[name], sighting);
  }
  std::erase_if(stopped_looks_, [&](const auto& each) { return !volumes.contains(each.first); });
  sighting.is_complete = sighting.is_complete && !is_stopping_;
  co_return do_all_serve;
}

void EventWatch::begin(Errand& errand, boost::asio::awaitable<void> work) {
  errand.is_running = true;
  boost::asio::co_spawn(context_, std::move(work),
                        [&errand](const std::exception_ptr&) { errand.is_running = false; });
}

boost::asio::awaitable<void> EventWatch::store() {
  std::string note = journal_.to_note();
  Transaction change;
  change.statements.push_back(command_statement(NoteCommand{.key = kEventsNote, .value = note}));
  const Result<WriteReceipt> written =
      co_await await_call(services_.main.access.database, &Database::write, std::move(change),
                          {.deadline = deadline_after(kEventCallTime)});
  if (written) {
    stored_ = std::move(note);
  } else {
    storing_.due = deadline_after(kFailedStorePause);
  }
}

boost::asio::awaitable<void> EventWatch::send(std::string url) {
  for (auto event = journal_.next_to_send(); event && term_ != 0; event = journal_.next_to_send()) {
    const Result<void> sent = co_await sender_.send(url, *event);
    if (is_stopping_) co_return;
    if (!sent) {
      if (sending_.failures == 0)
        spdlog::warn("notify-url has not got an event, which is retried: {}", sent.error().message);
      sending_.due = deadline_after(kEventLookPause *
                                    (1U << std::min(sending_.failures++, kMostPauseDoublings)));
      co_return;
    }
    if (std::exchange(sending_.failures, 0) != 0) spdlog::info("notify-url gets events again");
    journal_.note_sent(event->id);
  }
}

boost::asio::awaitable<void> EventWatch::ping(std::string url) {
  pinging_.due = deadline_after(kEarlyPingPause);
  const JsonTree cluster = co_await report_on_cluster(services_, {}, false);
  if (!serves_with_all_nodes(cluster) || !has_sound_setup(cluster) || is_stopping_) co_return;
  const Result<void> sent = co_await sender_.ping(url);
  if (sent) {
    pinging_.failures = 0;
    if (url == ping_url_) pinging_.due = deadline_after(kPingPause);
  } else if (pinging_.failures++ == 0 && !is_stopping_) {
    spdlog::warn("ping-url has not got a ping: {}", sent.error().message);
  }
}

}  // namespace quorate
