// While this process leads, it looks at the cluster each second, keeps the journal of events, and
// tells people. Storing, sending and pinging wait neither for each other, nor does anything for
// them.
//
// Threads: one of its own. It must outlive the cluster, whose late responses it receives.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <thread>

#include "base/util/waiting.hpp"
#include "server/api/cluster_services.hpp"
#include "server/events/event_sender.hpp"

namespace quorate {

// Error: not_supported, with an engine that keeps no notes. `services` must outlive the coroutine.
boost::asio::awaitable<Result<EventJournal>> read_event_journal(const ClusterServices& services,
                                                                Deadline deadline);

class EventWatch {
 public:
  explicit EventWatch(const ClusterServices& services);
  ~EventWatch() { stop(); }

  // Waits for a look that is under way.
  void stop();

 private:
  // One kind of work beside the looks.
  struct Errand {
    bool is_due() const { return !is_running && SteadyTime::clock::now() >= due; }

    bool is_running = false;
    SteadyTime due = {};
    unsigned failures = 0;
  };

  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> look();
  // Returns whether all serve.
  boost::asio::awaitable<bool> sight_volumes(Sighting& sighting);
  void begin(Errand& errand, boost::asio::awaitable<void> work);
  boost::asio::awaitable<void> store();
  boost::asio::awaitable<void> send(std::string url);
  boost::asio::awaitable<void> ping(std::string url);

  const ClusterServices& services_;
  boost::asio::io_context context_;
  boost::asio::steady_timer timer_{context_};
  EventSender sender_{services_.limits.history};
  bool is_stopping_ = false;
  // The one in which it has read the journal, or 0.
  std::uint64_t term_ = 0;
  EventJournal journal_;
  std::string stored_;
  std::string notify_url_;
  std::string ping_url_;
  // By name: how often each volume without hosts has been seen so.
  std::map<std::string, unsigned> stopped_looks_;
  Errand storing_;
  Errand sending_;
  Errand pinging_;
  std::jthread thread_;
};

}  // namespace quorate
