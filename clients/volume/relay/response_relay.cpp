#include "clients/volume/relay/response_relay.hpp"

#include <sys/eventfd.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <map>
#include <set>
#include <thread>

#include "clients/volume/relay/relayed_connection.hpp"

namespace quorate::volume {
namespace {

constexpr std::size_t kMaxRelayedConnections = 2'048;
constexpr std::size_t kMaxRelayEvents = 128;
// Of the listeners and the wake-up. Connections have the keys after these.
constexpr std::uint64_t kListenerKey = 0;
constexpr std::uint64_t kWakeKey = 1;
// No event tells of a renewed lease, or of free descriptors.
constexpr std::chrono::milliseconds kRelayRetryPause{20};
// A request that takes longer, such as a long poll, is not worth delaying a commit for.
constexpr std::chrono::milliseconds kMaxExpectedResponseTime{100};
// A relay at its limit has room for a moment whenever a client leaves.
constexpr std::chrono::seconds kFullRelayMemory{3};

// Each takes two descriptors, and half of all are left for the cache and the cluster.
std::size_t max_relayed_connections() {
  rlimit files = {};
  ::getrlimit(RLIMIT_NOFILE, &files);
  return std::min<std::size_t>(kMaxRelayedConnections, files.rlim_cur / 4);
}

class EpollRelay final : public ResponseRelay {
 public:
  EpollRelay(RelayOptions options, ResponseGate gate) : options_(std::move(options)), gate_(gate) {}

  Result<void> start() {
    bool is_watching = watch_edges(poller_.get(), wake_, kWakeKey);
    for (const RelayedPort& port : options_.ports) {
      Result<OwnedDescriptor> listener = listen_publicly(port);
      if (!listener) return fail(listener);
      is_watching = is_watching && watch_edges(poller_.get(), *listener, kListenerKey);
      listeners_.push_back(std::move(*listener));
    }
    if (!is_watching) return fail(ErrorCode::io_error, "The relay cannot use epoll.");
    thread_ = std::jthread(std::bind_front(&EpollRelay::serve, this));
    return {};
  }

  void finish() override {
    thread_ = {};
    listeners_.clear();
    gate_.open();
    thread_ = std::jthread(std::bind_front(&EpollRelay::serve, this));
  }

  bool has_responses() const override { return responding_ != 0; }
  bool is_full() const override { return SteadyTime::clock::now() < full_until_.load(); }
  void wake() const override { ::eventfd_write(wake_.get(), 1); }

 private:
  void serve(const std::stop_token& stop) {
    const std::stop_callback on_stop(stop, [this] { wake(); });
    while (!stop.stop_requested()) {
      wait_for_events();
      if (const SteadyTime now = SteadyTime::clock::now(); now >= retry_at_) {
        active_.merge(std::exchange(held_, {}));
        retry_at_ = now + kRelayRetryPause;
        std::erase_if(awaiting_, [&](std::uint64_t key) {
          return !connections_.at(key).awaits_response(now - kMaxExpectedResponseTime);
        });
      }
      for (const std::uint64_t key : std::exchange(active_, {})) advance(key);
      gate_.expect_responses(awaiting_.size());
      if (std::exchange(has_backlog_, false)) {
        for (std::size_t port = 0; port < listeners_.size(); ++port) accept_clients(port);
      }
    }
  }

  void wait_for_events() {
    std::array<epoll_event, kMaxRelayEvents> events{};
    const int idle_ms =
        has_backlog_ || !held_.empty() ? static_cast<int>(kRelayRetryPause.count()) : -1;
    const int count =
        ::epoll_wait(poller_.get(), events.data(), events.size(), active_.empty() ? idle_ms : 0);
    for (const epoll_event& event :
         std::span(events.begin(), events.begin() + std::max(count, 0))) {
      const std::uint64_t key = RelayedConnection::key_of(event);
      if (key == kListenerKey) {
        has_backlog_ = true;
      } else if (key == kWakeKey) {
        eventfd_t wakes = 0;
        ::eventfd_read(wake_.get(), &wakes);
        retry_at_ = {};
      } else if (const auto found = connections_.find(key); found != connections_.end()) {
        found->second.note(event);
        active_.insert(key);
      }
    }
  }

  void accept_clients(std::size_t port) {
    while (connections_.size() < max_connections_) {
      OwnedDescriptor client = accept_client(listeners_[port]);
      if (!client.is_open() && errno == EAGAIN) return;
      if (!client.is_open() && (errno == EMFILE || errno == ENFILE)) break;
      if (!client.is_open()) {
        has_backlog_ = true;
        return;
      }
      const auto header = options_.has_proxy_protocol ? proxy_header(client) : std::string();
      if (!header) continue;
      const RelayedConnection::Options options{.poller = poller_.get(),
                                               .key = ++last_key_,
                                               .private_port = options_.ports[port].private_port,
                                               .header = *header};
      ++responding_;
      connections_.try_emplace(options.key, std::move(client), gate_, budget_, options);
      active_.insert(options.key);
    }
    has_backlog_ = true;
    full_until_ = SteadyTime::clock::now() + kFullRelayMemory;
  }

  void advance(std::uint64_t key) {
    RelayedConnection& connection = connections_.at(key);
    const bool had_responded = connection.has_responded();
    const bool has_more = connection.advance();
    if (!had_responded && (connection.has_responded() || connection.is_over())) --responding_;
    if (!connection.is_over() && connection.awaits_response({})) {
      awaiting_.insert(key);
    } else {
      awaiting_.erase(key);
    }
    if (connection.is_over()) {
      held_.erase(key);
      connections_.erase(key);
    } else if (has_more) {
      active_.insert(key);
    } else if (connection.is_held()) {
      held_.insert(key);
    }
  }

  const RelayOptions options_;
  ResponseGate gate_;
  const std::size_t max_connections_ = max_relayed_connections();
  const OwnedDescriptor poller_{::epoll_create1(EPOLL_CLOEXEC)};
  const OwnedDescriptor wake_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  std::atomic<std::size_t> responding_ = 0;
  std::atomic<SteadyTime> full_until_{};

  // Only the thread uses these.
  std::vector<OwnedDescriptor> listeners_;
  RelayBudget budget_;
  std::map<std::uint64_t, RelayedConnection> connections_;
  std::set<std::uint64_t> active_;
  std::set<std::uint64_t> held_;
  std::set<std::uint64_t> awaiting_;
  std::uint64_t last_key_ = kWakeKey;
  bool has_backlog_ = false;
  SteadyTime retry_at_;

  std::jthread thread_;
};

}  // namespace

std::string describe_full_relay() {
  const std::size_t limit = max_relayed_connections();
  return "The relay is at its limit of " + std::to_string(limit) +
         " connections, so further clients wait. Have the application close idle ones" +
         (limit < kMaxRelayedConnections ? ", or raise the hard limit of open files." : ".");
}

Result<std::unique_ptr<ResponseRelay>> start_relay(const RelayOptions& options, ResponseGate gate) {
  auto relay = std::make_unique<EpollRelay>(options, gate);
  if (auto started = relay->start(); !started) return fail(started);
  return relay;
}

}  // namespace quorate::volume
