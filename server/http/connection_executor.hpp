// The executor of connections: that of an io_context. What is posted to it while a HandOver exists
// can also run on the current thread, once that has finished its own work (see ThreadLoan). So the
// thread that brings a result can send the response, and no other has to wake up.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/prefer.hpp>
#include <boost/asio/query.hpp>
#include <boost/asio/require.hpp>
#include <chrono>
#include <thread>
#include <type_traits>
#include <utility>

#include "core/runtime/thread_executor.hpp"

namespace quorate {

class HandOver {
 public:
  HandOver() : former_(std::exchange(is_on_, true)) {}
  ~HandOver() { is_on_ = former_; }
  HandOver(const HandOver&) = delete;

  static bool is_on() { return is_on_; }

 private:
  static inline thread_local bool is_on_ = false;
  const bool former_;
};

// Counts what other threads have taken over from an io_context, which must outlive it.
class HandedOver {
 public:
  HandedOver() { ++count_; }
  HandedOver(HandedOver&& other) noexcept : counts_(std::exchange(other.counts_, false)) {}
  ~HandedOver() {
    if (counts_) --count_;
  }
  HandedOver& operator=(HandedOver&&) = delete;

  static void wait_until_none() {
    while (count_ != 0) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }

 private:
  // Not a member of the executor, which must stay small: Asio would allocate memory for each copy.
  static inline std::atomic<int> count_ = 0;
  bool counts_ = true;
};

template <typename Inner>
class BasicConnectionExecutor {
 public:
  explicit BasicConnectionExecutor(Inner inner) noexcept : inner_(std::move(inner)) {}

  template <typename Property>
    requires boost::asio::can_query_v<const Inner&, const Property&>
  decltype(auto) query(const Property& property) const noexcept {
    return boost::asio::query(inner_, property);
  }
  template <typename Property>
    requires boost::asio::can_require_v<const Inner&, const Property&>
  auto require(const Property& property) const noexcept {
    return with(boost::asio::require(inner_, property));
  }
  template <typename Property>
    requires boost::asio::can_prefer_v<const Inner&, const Property&>
  auto prefer(const Property& property) const noexcept {
    return with(boost::asio::prefer(inner_, property));
  }

  template <typename Function>
  void execute(Function&& function) const {
    auto run = [work = std::forward<Function>(function)]() mutable {
      const LoanAfterwards loan;
      work();
    };
    if (!HandOver::is_on()) return inner_.execute(std::move(run));
    Task task = [counted = HandedOver(), run = std::move(run)]() mutable { run(); };
    if (!ThreadLoan::leave(task)) inner_.execute(std::move(task));
  }

  // Beast still asks for these.
  void on_work_started() const noexcept { inner_.on_work_started(); }
  void on_work_finished() const noexcept { inner_.on_work_finished(); }

  bool operator==(const BasicConnectionExecutor&) const noexcept = default;

 private:
  template <typename Other>
  BasicConnectionExecutor<Other> with(Other other) const noexcept {
    return BasicConnectionExecutor<Other>(std::move(other));
  }

  Inner inner_;
};

using ConnectionExecutor = BasicConnectionExecutor<boost::asio::io_context::executor_type>;

}  // namespace quorate
