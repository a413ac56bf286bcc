// A sum to which shares add for as long as they exist. A share may outlive the count. Thread-safe.
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <utility>

namespace quorate {

class SharedCount {
 public:
  class Share {
   public:
    Share() = default;
    Share(std::shared_ptr<std::atomic<std::size_t>> sum, std::size_t amount)
        : sum_(std::move(sum)), amount_(amount) {
      *sum_ += amount_;
    }
    Share(Share&& other) noexcept = default;
    Share& operator=(Share&& other) noexcept {
      std::swap(sum_, other.sum_);
      std::swap(amount_, other.amount_);
      return *this;
    }
    ~Share() {
      if (sum_) *sum_ -= amount_;
    }

   private:
    std::shared_ptr<std::atomic<std::size_t>> sum_;
    std::size_t amount_ = 0;
  };

  Share add(std::size_t amount = 1) const { return {sum_, amount}; }
  std::size_t sum() const { return *sum_; }

 private:
  const std::shared_ptr<std::atomic<std::size_t>> sum_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

}  // namespace quorate
