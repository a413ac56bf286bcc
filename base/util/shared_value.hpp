// A constant value that there may or may not be, as with std::optional. Copies share it, so they
// cost little however large it is.
#pragma once

#include <memory>
#include <optional>
#include <utility>

namespace quorate {

template <typename T>
class SharedValue {
 public:
  SharedValue() = default;
  SharedValue(std::nullopt_t) {}
  SharedValue(T value) : value_(std::make_shared<const T>(std::move(value))) {}

  bool has_value() const { return value_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  const T& operator*() const { return *value_; }
  const T* operator->() const { return value_.get(); }

  friend bool operator==(const SharedValue& left, const SharedValue& right) {
    return left.value_ == right.value_ || (left && right && *left == *right);
  }

 private:
  std::shared_ptr<const T> value_;
};

}  // namespace quorate
