#include "server/peer/peer_endpoint.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <mutex>
#include <thread>
#include <utility>

#include "config/setting_values.hpp"
#include "server/peer/local_receivers.hpp"
#include "server/peer/peer_dialer.hpp"
#include "server/peer/peer_listener.hpp"
#include "server/peer/peer_table.hpp"

namespace quorate {

namespace asio = boost::asio;

struct PeerEndpoint::Impl {
  Impl(PeerOptions given_options, PeerObserver& observer)
      : options(std::move(given_options)),
        peer_table(options, observer, receivers, limiter),
        dialer(io, peer_table, sockets, limiter, options),
        listener(io, peer_table, dialer, sockets, limiter, options),
        work(io.get_executor()) {
    peer_table.set_on_lost([this](const NodeId& node) { dialer.on_lost(node); });
    PeerHello self = peer_table.self();
    if (self.peer_address.empty())
      self.peer_address = address_text(options.host, listener.endpoint().port());
    peer_table.set_self(std::move(self));
  }

  // Runs the event loop. An exception is a bug or out-of-memory in one connection; the others
  // continue.
  void run() {
    while (true) {
      try {
        io.run();
        return;
      } catch (const std::exception& exception) {
        spdlog::error("a connection with a peer failed by an unexpected error: {}",
                      exception.what());
      }
    }
  }

  void end_connections() {
    listener.stop();
    dialer.stop();
    sockets.close_all();
    peer_table.stop();
  }

  const PeerOptions options;
  // Declared before everything that uses it, so that it is destroyed last, along with any
  // coroutines that never finished.
  asio::io_context io{1};
  LogLimiter limiter;
  LocalReceivers receivers;
  PendingSockets sockets;
  PeerTable peer_table;
  PeerDialer dialer;
  PeerListener listener;
  asio::executor_work_guard<asio::io_context::executor_type> work;
  std::mutex stop_mutex;
  // Guarded by stop_mutex.
  std::jthread thread;
};

PeerEndpoint::PeerEndpoint(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

PeerEndpoint::~PeerEndpoint() {
  stop();
}

Result<std::unique_ptr<PeerEndpoint>> PeerEndpoint::start(PeerOptions options,
                                                          PeerObserver& observer) {
  const std::string address = options.host + ":" + std::to_string(options.port);
  try {
    auto impl = std::make_unique<Impl>(std::move(options), observer);
    impl->listener.start();
    for (const auto& [node, where] : impl->options.addresses) {
      if (node != impl->options.self.node) impl->dialer.set_address(node, where);
    }
    impl->thread = std::jthread([&impl = *impl] { impl.run(); });
    pthread_setname_np(impl->thread.native_handle(), "quorate-peers");
    return std::unique_ptr<PeerEndpoint>(new PeerEndpoint(std::move(impl)));
  } catch (const boost::system::system_error& error) {
    return fail(ErrorCode::io_error, "Cannot listen for peers on " + address + ": " +
                                         error.code().message() +
                                         ". Choose another address with --peer-listen, or stop "
                                         "what uses this one (see ss -tanp).");
  }
}

void PeerEndpoint::attach(const NodeId& node, MessageReceiver& receiver) {
  impl_->receivers.attach(node, receiver);
  asio::post(impl_->io, [impl = impl_.get()] { impl->peer_table.announce_hosted_nodes(); });
}

void PeerEndpoint::detach(const NodeId& node) {
  impl_->receivers.detach(node);
  asio::post(impl_->io, [impl = impl_.get()] { impl->peer_table.announce_hosted_nodes(); });
}

void PeerEndpoint::send(Message message) {
  if (impl_->receivers.deliver(message)) return;
  const std::shared_ptr<PeerConnection> connection = impl_->peer_table.routes().find(message.to);
  if (connection != nullptr) connection->send(message);
}

bool PeerEndpoint::send_note(const NodeId& node, const std::string& instance, std::string bytes) {
  const std::shared_ptr<PeerConnection> connection = impl_->peer_table.routes().find(node);
  // These two fields of a hello never change.
  const bool is_there = connection != nullptr && connection->hello().node == node &&
                        to_text(connection->hello().instance) == instance;
  if (is_there) connection->send_note(std::move(bytes));
  return is_there;
}

bool PeerEndpoint::is_reachable(const NodeId& node) const {
  return impl_->receivers.has(node) || impl_->peer_table.routes().find(node) != nullptr;
}

void PeerEndpoint::set_address(const NodeId& node, const std::string& address) {
  asio::post(impl_->io, [impl = impl_.get(), node, address] {
    if (node != impl->peer_table.self().node) impl->dialer.set_address(node, address);
  });
}

void PeerEndpoint::forget(const NodeId& node) {
  asio::post(impl_->io, [impl = impl_.get(), node] {
    impl->dialer.forget(node);
    impl->peer_table.disconnect(node, "it is no peer any more");
  });
}

void PeerEndpoint::dial(const std::string& address) {
  asio::post(impl_->io, [impl = impl_.get(), address] { impl->dialer.dial(address); });
}

void PeerEndpoint::set_hello(PeerHello self) {
  asio::post(impl_->io, [impl = impl_.get(), self = std::move(self)]() mutable {
    impl->peer_table.set_self(std::move(self));
  });
}

std::optional<PeerHello> PeerEndpoint::peer(const NodeId& node) const {
  return impl_->peer_table.routes().hello(node);
}

std::uint16_t PeerEndpoint::port() const {
  return impl_->listener.endpoint().port();
}

void PeerEndpoint::stop() {
  const std::lock_guard lock(impl_->stop_mutex);
  if (!impl_->thread.joinable()) return;
  asio::post(impl_->io, [impl = impl_.get()] { impl->end_connections(); });
  impl_->work.reset();
  // Returns once every connection's coroutine has ended.
  impl_->thread.join();
}

}  // namespace quorate
