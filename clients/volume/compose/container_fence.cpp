#include "clients/volume/compose/container_fence.hpp"

#include <poll.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>

#include <array>
#include <cstdlib>
#include <utility>

#include "base/files/file.hpp"
#include "base/util/waiting.hpp"
#include "clients/child/child_program.hpp"
#include "clients/child/keeper_messages.hpp"
#include "clients/child/lease_clock.hpp"
#include "clients/volume/compose/container_cgroups.hpp"
#include "clients/volume/gate/network_links.hpp"

namespace quorate::volume {
namespace {

constexpr int kFenceSocket = 3;
constexpr int kFenceFuseDevice = 4;
constexpr int kFenceGateTables = 5;
constexpr std::chrono::seconds kFenceAftermath{5};
constexpr std::chrono::milliseconds kFenceAftermathPause{100};
// A container may start while the others are frozen.
constexpr std::chrono::milliseconds kFenceRefreezePause{50};
constexpr int kFenceStartTimeMs = 5'000;
constexpr timeval kMaxFenceSendTime{.tv_sec = 1, .tv_usec = 0};

struct FenceOrder {
  enum class Kind : std::uint8_t { renew, add, forget, add_port, forget_port };

  Kind kind = Kind::renew;
  std::chrono::milliseconds lease_end{0};
  std::array<char, 65> container = {};
  int port = 0;
};

class FenceProcess {
 public:
  bool is_ready() const { return timer_.is_open(); }

  void run() {
    for (; read_orders(); wait_for_news()) {
      if (child::since_boot() >= lease_end_) {
        frozen_.merge(freeze_containers(containers_));
      } else {
        thaw_containers(std::exchange(frozen_, {}));
      }
    }
    kill_containers(containers_);
    ::close(kFenceFuseDevice);
    if (has_gate_ && sever_ports(ports_)) ::close(kFenceGateTables);
    // Docker may have been starting one. The next ownership has other containers.
    poll_until(SteadyTime::clock::now() + kFenceAftermath, kFenceAftermathPause, [this] {
      kill_containers(containers_);
      return containers_.empty();
    });
  }

 private:
  // Returns false if the host is gone.
  bool read_orders() {
    for (FenceOrder order;;) {
      const child::Received received = child::receive_message(kFenceSocket, order);
      if (received != child::Received::message) return received == child::Received::nothing;
      if (order.kind == FenceOrder::Kind::renew) lease_end_ = order.lease_end;
      if (order.kind == FenceOrder::Kind::add) containers_.insert(order.container.data());
      if (order.kind == FenceOrder::Kind::forget) containers_.erase(order.container.data());
      if (order.kind == FenceOrder::Kind::add_port) ports_.insert(order.port);
      if (order.kind == FenceOrder::Kind::forget_port) ports_.erase(order.port);
    }
  }

  void wait_for_news() const {
    const std::chrono::milliseconds now = child::since_boot();
    const std::chrono::milliseconds due = now < lease_end_ ? lease_end_ : now + kFenceRefreezePause;
    const auto seconds = std::chrono::floor<std::chrono::seconds>(due);
    itimerspec time{};
    time.it_value.tv_sec = seconds.count();
    time.it_value.tv_nsec = std::chrono::nanoseconds(due - seconds).count();
    ::timerfd_settime(timer_.get(), TFD_TIMER_ABSTIME, &time, nullptr);
    std::array<pollfd, 2> sources{{{kFenceSocket, POLLIN, 0}, {timer_.get(), POLLIN, 0}}};
    ::poll(sources.data(), sources.size(), -1);
  }

  // This comes first, or the timer could have that number.
  const bool has_gate_ = ::fcntl(kFenceGateTables, F_GETFD) >= 0;
  const OwnedDescriptor timer_{::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC)};
  std::chrono::milliseconds lease_end_{0};
  ContainerIds containers_;
  // Those that the user has paused stay so.
  ContainerIds frozen_;
  Ports ports_;
};

void send_fence_order(int socket, FenceOrder order, const std::string& container = {}) {
  container.copy(order.container.data(), order.container.size() - 1);
  if (::send(socket, &order, sizeof(order), MSG_NOSIGNAL) != sizeof(order))
    ::shutdown(socket, SHUT_RDWR);
}

}  // namespace

// Under another name, and with all signals blocked, it survives a kill of all that is `quorate`.
int run_container_fence() {
  sigset_t all{};
  ::sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  ::prctl(PR_SET_NAME, "fence");
  FenceProcess fence;
  if (!fence.is_ready() || !leave_own_cgroup()) return EXIT_FAILURE;
  child::send_message(kFenceSocket, true);
  fence.run();
  return EXIT_SUCCESS;
}

Result<void> ContainerFence::start(int fuse_device, int gate_tables) {
  std::array<int, 2> sockets{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets.data()) != 0)
    return file_error("start", "the fence");
  socket_ = OwnedDescriptor(sockets[0]);
  ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &kMaxFenceSendTime, sizeof(timeval));
  std::vector<int> descriptors{sockets[1], fuse_device};
  if (gate_tables >= 0) descriptors.push_back(gate_tables);
  const Result<void> started = child::start_own_helper({"fence", kFenceArgument}, descriptors);
  ::close(sockets[1]);
  if (!started) return started;
  pollfd source{socket_.get(), POLLIN, 0};
  while (::poll(&source, 1, kFenceStartTimeMs) < 0 && errno == EINTR) continue;
  if (bool is_ready = false;
      child::receive_message(socket_.get(), is_ready) == child::Received::message)
    return {};
  return fail(ErrorCode::io_error, "The process that fences the containers cannot be started.");
}

void ContainerFence::renew(std::chrono::milliseconds lease_end) const {
  child::send_message(socket_.get(), FenceOrder{.lease_end = lease_end}, MSG_DONTWAIT);
}

void ContainerFence::add(const std::string& container) const {
  send_fence_order(socket_.get(), {.kind = FenceOrder::Kind::add}, container);
}

void ContainerFence::forget(const std::string& container) const {
  send_fence_order(socket_.get(), {.kind = FenceOrder::Kind::forget}, container);
}

void ContainerFence::add_port(int port) const {
  send_fence_order(socket_.get(), {.kind = FenceOrder::Kind::add_port, .port = port});
}

void ContainerFence::forget_port(int port) const {
  send_fence_order(socket_.get(), {.kind = FenceOrder::Kind::forget_port, .port = port});
}

void ContainerFence::end() const {
  ::shutdown(socket_.get(), SHUT_RDWR);
}

bool ContainerFence::has_ended() const {
  bool unused = false;
  return child::receive_message(socket_.get(), unused) == child::Received::end;
}

}  // namespace quorate::volume
