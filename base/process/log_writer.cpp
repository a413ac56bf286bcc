#include "base/process/log_writer.hpp"

#include <poll.h>
#include <pthread.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <thread>
#include <utility>

namespace quorate {
namespace {

constexpr std::size_t kMaxLatestLogBytes = 1024UL * 1024;
constexpr std::size_t kMaxSparedLogBytes = 16UL * 1024 * 1024;
constexpr std::chrono::milliseconds kLogLineTime{100};
constexpr std::chrono::milliseconds kLogRetryPause{500};
constexpr std::chrono::seconds kLogFlushTime{2};
constexpr std::chrono::seconds kKeptLinesFlushTime{10};

}  // namespace

LogWriter& LogWriter::start(int descriptor, DescribeLoss describe_loss) {
  auto* const writer = new LogWriter(descriptor, std::move(describe_loss));
  // The thread must take no signal that another one awaits, and survive SIGPIPE.
  sigset_t all{};
  sigset_t former{};
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &former);
  std::thread([writer] { writer->run(); }).detach();
  ::pthread_sigmask(SIG_SETMASK, &former, nullptr);
  return *writer;
}

void LogWriter::add(std::string line, bool must_keep) {
  const bool is_full = !has_room({});
  const MutexLock lock(mutex_);
  while (must_keep && spared_bytes_ >= kMaxSparedLogBytes && !is_broken_)
    has_progressed_.wait(mutex_);
  const std::uint64_t number = ++last_added_;
  if (must_keep) last_to_keep_ = number;
  latest_bytes_ += line.size();
  latest_.push_back({.text = std::move(line), .must_keep = must_keep, .number = number});
  make_room();
  has_work_.notify_one();
  is_behind_ |= is_full;
  const auto deadline = std::chrono::steady_clock::now() + kLogLineTime;
  while (!is_behind_ && last_written_ < number) {
    if (!has_progressed_.wait_until(mutex_, deadline)) is_behind_ |= last_written_ < number;
  }
}

void LogWriter::flush() {
  const auto began = std::chrono::steady_clock::now();
  const MutexLock lock(mutex_);
  const std::uint64_t last = last_added_;
  while (last_written_ < last && !is_broken_) {
    const auto time = last_written_ < last_to_keep_ ? kKeptLinesFlushTime : kLogFlushTime;
    if (!has_progressed_.wait_until(mutex_, began + time)) return;
  }
}

// The newest line always stays, because it may be the process's last.
void LogWriter::make_room() {
  while (latest_bytes_ > kMaxLatestLogBytes && latest_.size() > 1) {
    Line& oldest = latest_.front();
    latest_bytes_ -= oldest.text.size();
    if (oldest.must_keep && (spared_bytes_ < kMaxSparedLogBytes || !is_broken_)) {
      spared_bytes_ += oldest.text.size();
      spared_.push_back(std::move(oldest));
    } else {
      ++dropped_;
    }
    latest_.pop_front();
  }
}

void LogWriter::run() {
  ::pthread_setname_np(::pthread_self(), "log");
  while (true) {
    const Line line = take_next();
    write_fully(line.text);
    const MutexLock lock(mutex_);
    last_written_ = line.number;
    is_broken_ = false;
    if (last_written_ == last_added_) is_behind_ = false;
    has_progressed_.notify_all();
  }
}

// A count comes together with the line after it, so that a slow reader gets more than counts.
LogWriter::Line LogWriter::take_next() {
  MutexLock lock(mutex_);
  while (latest_.empty()) has_work_.wait(mutex_);
  const bool is_spared = !spared_.empty();
  std::deque<Line>& lines = is_spared ? spared_ : latest_;
  Line next = std::move(lines.front());
  lines.pop_front();
  (is_spared ? spared_bytes_ : latest_bytes_) -= next.text.size();
  const std::uint64_t dropped = is_spared ? 0 : std::exchange(dropped_, 0);
  lock.unlock();
  if (dropped != 0) next.text.insert(0, describe_loss_(dropped));
  return next;
}

// A full disk may get space, and a named pipe another reader, so failed writes are retried.
void LogWriter::write_fully(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor_, text.data(), text.size());
    if (written > 0) {
      text.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno == EAGAIN || errno == EINTR) {
      // Another process that shares the stream may have made it non-blocking.
      has_room(kLogRetryPause);
    } else {
      MutexLock lock(mutex_);
      is_broken_ = is_behind_ = true;
      has_progressed_.notify_all();
      lock.unlock();
      std::this_thread::sleep_for(kLogRetryPause);
    }
  }
}

bool LogWriter::has_room(std::chrono::milliseconds wait) const {
  pollfd stream{.fd = descriptor_, .events = POLLOUT, .revents = 0};
  return ::poll(&stream, 1, static_cast<int>(wait.count())) != 0;
}

}  // namespace quorate
