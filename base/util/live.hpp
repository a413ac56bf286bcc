// A setting's value that may change while the server runs. It is a plain value until it follows a
// source, and from then on all its copies follow that source too. Assigning a value ends that.
//
// Any thread may read it. Two reads may differ, so read it once where that matters.
#pragma once

#include <atomic>
#include <chrono>
#include <concepts>

namespace quorate {

template <typename T>
class Live {
 public:
  constexpr Live(T value) : value_(value) {}

  // The source must outlive every read of this object and its copies.
  void follow(const std::atomic<T>& source) { source_ = &source; }

  T operator*() const {
    return source_ == nullptr ? value_ : source_->load(std::memory_order_relaxed);
  }
  operator T() const { return **this; }
  operator std::chrono::microseconds() const
    requires std::same_as<T, std::chrono::milliseconds>
  {
    return **this;
  }

 private:
  T value_;
  const std::atomic<T>* source_ = nullptr;
};

}  // namespace quorate
