#include "server/http/http_server.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <deque>
#include <thread>
#include <vector>

#include "base/util/waiting.hpp"
#include "config/setting_values.hpp"
#include "server/http/connection_registry.hpp"
#include "server/http/session.hpp"

namespace quorate {

namespace asio = boost::asio;
using asio::ip::tcp;

namespace {

constexpr int kBacklog = 4096;
// Pause after a failed accept. The usual cause is that no file descriptors are left.
constexpr std::chrono::milliseconds kAcceptPause{100};
// If no thread responds for this long, another one is started.
constexpr std::chrono::milliseconds kBlockedTime{1'000};
constexpr std::size_t kMaxExtraThreads = 16;
// A thread that waits for a core must not delay its connections, so several share them. But the
// more there are, the more often one waits for another.
constexpr std::size_t kThreadsOfLoop = 4;

tcp::endpoint resolve(asio::io_context& io, const HttpOptions& options) {
  tcp::resolver resolver(io);
  return *resolver.resolve(options.address, std::to_string(options.port)).begin();
}

}  // namespace

struct HttpServer::Impl {
  Impl(const HttpOptions& given_options, const Application& application,
       std::unique_ptr<TlsContext> tls)
      : options(given_options),
        context{.application = application,
                .options = options,
                .connections = connections,
                .tls = std::move(tls),
                .body_budget = MemoryBudget(options.limits.body_memory_bytes)},
        connections(options.limits.connections),
        loops(make_loops(options.io_threads)),
        acceptor_strand(asio::make_strand(loops.front().io)),
        acceptor(acceptor_strand, resolve(loops.front().io, options)) {
    acceptor.listen(kBacklog);
  }

  // Threads that wait for events together, and share the connections on which they happen.
  struct Loop {
    explicit Loop(std::size_t usual_threads) : fair(usual_threads) {}

    // There may be more threads, see supervise().
    FairLoop fair;
    asio::io_context& io = fair.io();
    asio::executor_work_guard<asio::io_context::executor_type> work{io.get_executor()};
  };

  static std::deque<Loop> make_loops(std::size_t all_threads) {
    const std::size_t count = std::max<std::size_t>(1, all_threads / kThreadsOfLoop);
    std::deque<Loop> made;
    while (made.size() < count) made.emplace_back(std::max<std::size_t>(2, all_threads / count));
    return made;
  }

  asio::awaitable<void> accept_connections();
  asio::awaitable<void> run_session(std::shared_ptr<Session> session, bool is_refused);
  void open_session(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat);
  void add_thread(Loop& loop) {
    threads.emplace_back([&loop] { loop.io.run(); });
  }
  void supervise(const std::stop_token& stop);

  const HttpOptions options;
  SessionContext context;
  ConnectionRegistry connections;
  // Declared after everything that sessions use: its destructor destroys the sessions that have not
  // ended.
  std::deque<Loop> loops;
  asio::strand<asio::io_context::executor_type> acceptor_strand;
  // Runs on acceptor_strand.
  tcp::acceptor acceptor;
  // Only the supervisor adds threads while the server runs.
  std::vector<std::jthread> threads;
  std::jthread supervisor;
};

// Short reads run on the threads that serve connections. If a disk hangs, they may all be blocked,
// although most requests do not need that disk.
void HttpServer::Impl::supervise(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const auto responding = std::make_shared<std::vector<std::atomic<bool>>>(loops.size());
    for (std::size_t i = 0; i < loops.size(); ++i)
      asio::post(loops[i].io, [responding, i] { (*responding)[i] = true; });
    sleep_unless_stopped(stop, kBlockedTime);
    for (std::size_t i = 0; i < loops.size() && !stop.stop_requested(); ++i) {
      const bool may_add = threads.size() < options.io_threads + kMaxExtraThreads;
      if ((*responding)[i] || !may_add) continue;
      spdlog::warn("all threads that serve some connections are blocked: starting another one");
      add_thread(loops[i]);
    }
  }
}

asio::awaitable<void> HttpServer::Impl::accept_connections() {
  asio::steady_timer pause(acceptor_strand);
  for (std::size_t next = 0; !context.stopping; ++next) {
    std::shared_ptr<FairLoop::Seat> seat = loops[next % loops.size()].fair.take_seat();
    ConnectionSocket socket(asio::make_strand(SeatExecutor<>(seat.get())));
    const auto [code] = co_await acceptor.async_accept(socket, kNoThrow);
    if (!code) {
      open_session(std::move(socket), std::move(seat));
      continue;
    }
    if (context.stopping) co_return;
    spdlog::warn("cannot accept a connection: {}", code.message());
    pause.expires_after(kAcceptPause);
    co_await pause.async_wait(kNoThrow);
  }
}

void HttpServer::Impl::open_session(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat) {
  const ConnectionStrand strand = socket.get_executor();
  auto session = std::make_shared<Session>(std::move(socket), std::move(seat), context);
  const ConnectionRegistry::Admission admission = connections.add(session);
  if (admission == ConnectionRegistry::Admission::close) return;
  const bool is_refused = admission == ConnectionRegistry::Admission::refuse;
  asio::co_spawn(strand, run_session(std::move(session), is_refused), asio::detached);
}

asio::awaitable<void> HttpServer::Impl::run_session(std::shared_ptr<Session> session,
                                                    bool is_refused) {
  co_await session->serve(is_refused);
  connections.remove(session);
}

HttpServer::HttpServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

HttpServer::~HttpServer() {
  stop();
}

Result<std::unique_ptr<HttpServer>> HttpServer::start(const HttpOptions& options,
                                                      const Application& application) {
  std::unique_ptr<TlsContext> tls;
  if (const TlsOptions& files = options.tls; !files.certificate.empty()) {
    auto opened = TlsContext::open({.certificate = files.certificate,
                                    .key = files.key,
                                    .authorities = files.client_authorities},
                                   TlsContext::Peer::offered);
    if (!opened) return fail(opened);
    tls = std::move(*opened);
  }
  try {
    auto impl = std::make_unique<Impl>(options, application, std::move(tls));
    asio::co_spawn(impl->acceptor_strand, impl->accept_connections(), asio::detached);
    // One may be reading from a slow disk.
    for (std::size_t i = 0; i < std::max<std::size_t>(2, options.io_threads); ++i)
      impl->add_thread(impl->loops[i % impl->loops.size()]);
    impl->supervisor = std::jthread(
        [server = impl.get()](const std::stop_token& stop) { server->supervise(stop); });
    return std::unique_ptr<HttpServer>(new HttpServer(std::move(impl)));
  } catch (const boost::system::system_error& error) {
    return fail(
        ErrorCode::io_error,
        "Cannot listen on " + options.address + ":" + std::to_string(options.port) + ": " +
            error.code().message() +
            ". Choose another address with --listen, or stop what uses this one (see ss -tanp).");
  }
}

std::string HttpServer::url() const {
  const tcp::endpoint endpoint = impl_->acceptor.local_endpoint();
  return (impl_->context.tls ? "https://" : "http://") +
         address_text(endpoint.address().to_string(), endpoint.port());
}

void HttpServer::begin_stop() {
  impl_->context.stopping = true;
  asio::post(impl_->acceptor_strand, [this] {
    boost::system::error_code ignored;
    impl_->acceptor.close(ignored);
    // Nothing is accepted after this point, so the registry holds every connection.
    for (const std::shared_ptr<Session>& session : impl_->connections.all()) session->finish_soon();
  });
}

bool HttpServer::wait_for_connections(std::chrono::milliseconds time) {
  return impl_->connections.wait_until_empty(time);
}

void HttpServer::stop() {
  if (impl_->threads.empty()) return;
  impl_->supervisor = {};
  begin_stop();
  for (const std::shared_ptr<Session>& session : impl_->connections.all()) session->abort();
  for (Impl::Loop& loop : impl_->loops) loop.work.reset();
  // Joins the threads, which end once no connection has anything left to do.
  impl_->threads.clear();
}

}  // namespace quorate
