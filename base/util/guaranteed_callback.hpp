// A callback that is guaranteed to be called: if it is destroyed first, it reports an error. For
// callbacks that wait in an executor that may be stopped.
#pragma once

#include <functional>
#include <utility>

#include "base/util/error.hpp"

namespace quorate {

template <typename T>
class GuaranteedCallback {
 public:
  explicit GuaranteedCallback(std::move_only_function<void(Result<T>)> done)
      : done_(std::move(done)) {}
  GuaranteedCallback(GuaranteedCallback&& other) noexcept
      : done_(std::exchange(other.done_, nullptr)) {}
  GuaranteedCallback& operator=(GuaranteedCallback&&) = delete;
  ~GuaranteedCallback() {
    if (done_) done_(fail(ErrorCode::node_unavailable, "The node stopped before it had read."));
  }
  void operator()(Result<T> answer) { std::exchange(done_, nullptr)(std::move(answer)); }

 private:
  std::move_only_function<void(Result<T>)> done_;
};

}  // namespace quorate
