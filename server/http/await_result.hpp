// Adapts the core's callbacks to coroutines.
#pragma once

#include <boost/asio/associated_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

#include "core/data/answers.hpp"
#include "server/http/overdue_results.hpp"

namespace quorate {

// A coroutine that waits for a result. Resumes it with whatever comes first: the result, or an
// error because it is overdue.
template <typename T, typename Handler>
class AwaitedResult final : public OverdueResults::Entry,
                            public std::enable_shared_from_this<AwaitedResult<T, Handler>> {
 public:
  AwaitedResult(Deadline deadline, Handler handler)
      : Entry(deadline),
        executor_(boost::asio::get_associated_executor(handler)),
        handler_(std::move(handler)) {}
  ~AwaitedResult() override { overdue_results().remove(*this); }

  // May be called on any thread.
  void resume(Result<T> result) {
    boost::asio::post(executor_,
                      [self = this->shared_from_this(), result = std::move(result)]() mutable {
                        // The executor is a strand, so this needs no lock.
                        if (!std::exchange(self->is_over_, true))
                          std::move(self->handler_)(std::move(result));
                      });
  }

  void give_up() override {
    constexpr bool kMayChange = std::is_same_v<T, WriteReceipt> || std::is_same_v<T, std::uint64_t>;
    if (const auto self = this->weak_from_this().lock())
      self->resume(std::unexpected(no_response(kMayChange)));
  }

 private:
  const boost::asio::associated_executor_t<Handler> executor_;
  Handler handler_;
  bool is_over_ = false;
};

// Calls start(callback) immediately and waits for the callback, which may be called on any thread,
// but only once. The caller resumes on its own executor. The core keeps the deadline itself, unless
// a thread of it hangs: then the caller gets an error soon after the deadline, and a result that
// comes later is dropped.
template <typename T, typename Start>
boost::asio::awaitable<Result<T>> await_result(Deadline deadline, Start start) {
  auto initiate = [deadline, &start](auto handler) {
    const auto awaited =
        std::make_shared<AwaitedResult<T, decltype(handler)>>(deadline, std::move(handler));
    overdue_results().add(*awaited);
    start([awaited](Result<T> result) { awaited->resume(std::move(result)); });
  };
  co_return co_await boost::asio::async_initiate<const boost::asio::use_awaitable_t<>,
                                                 void(Result<T>)>(initiate,
                                                                  boost::asio::use_awaitable);
}

// Calls a method of the core, such as Cluster::set_mode(), and waits for its callback like
// await_result(), until the deadline of `options`. `service` must outlive the wait.
template <typename Service, typename Argument, typename Options, typename T>
boost::asio::awaitable<Result<T>> await_call(
    Service& service,
    void (Service::*method)(Argument, Options, std::move_only_function<void(Result<T>)>),
    std::type_identity_t<Argument> argument, std::type_identity_t<Options> options) {
  const Deadline deadline = options.deadline;
  return await_result<T>(deadline, [&service, method, argument = std::move(argument),
                                    options = std::move(options)](auto done) mutable {
    (service.*method)(std::move(argument), std::move(options), std::move(done));
  });
}

}  // namespace quorate
