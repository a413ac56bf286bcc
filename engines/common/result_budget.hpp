// Limits what one transaction or query may return, and charges it to the memory budget that all
// requests share.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/util/memory_budget.hpp"
#include "core/storage/replicated_engine.hpp"

namespace quorate {

// Returns the number of bytes that a value counts for in a result: its payload plus eight.
std::size_t payload_bytes(const Value& value);
std::size_t payload_bytes(const Row& row);

class ResultBudget {
 public:
  ResultBudget(std::size_t max_rows, std::size_t max_bytes)
      : max_rows_(max_rows), max_bytes_(max_bytes) {}

  // Returns true if one more row would exceed the row limit.
  bool rows_exhausted() const { return rows_ >= max_rows_; }

  // Checks whether the next row may have this many bytes of text and BLOBs. Call it before copying
  // them. Errors: those of add().
  Result<void> expect(std::size_t bytes);

  // Counts a row, or the names of a result's columns. Errors: result_too_large; overloaded, if the
  // results of all requests take too much memory.
  Result<void> add(const Row& row);
  Result<void> add(const std::vector<std::string>& names);

  // Returns the share of the memory budget for the rows and their future JSON form. It must live as
  // long as the result.
  MemoryShare take_memory() { return std::move(memory_); }
  // Estimated size of the result as JSON.
  std::size_t written_bytes() const { return written_bytes_; }

 private:
  Result<void> check(std::size_t bytes, std::size_t memory_bytes);

  std::size_t max_rows_;
  std::size_t max_bytes_;
  std::size_t rows_ = 0;
  std::size_t bytes_ = 0;
  // Memory for the result, including its JSON form.
  std::size_t memory_bytes_ = 0;
  std::size_t written_bytes_ = 0;
  MemoryShare memory_;
};

// Checks that the result of a transaction with a key may be stored under that key. Measures the
// bytes to be stored, because storing them must not fail once the transaction is committed in the
// log. Errors: result_too_large.
Result<void> check_kept(const Transaction& transaction, const TransactionResult& result,
                        const PrepareLimits& limits);

}  // namespace quorate
