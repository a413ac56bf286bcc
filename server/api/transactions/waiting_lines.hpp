// The lines of a stream that are decoded and not begun yet. Sends long runs of lines with the same
// SQL as a series (core/data/series.hpp), and the others one by one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>

#include "server/api/transactions/line_pattern.hpp"
#include "server/api/transactions/transaction_json.hpp"

namespace quorate {

class WaitingLines {
 public:
  // Consecutive ones among the stream's transactions.
  struct Numbers {
    std::uint64_t first = 0;
    std::size_t count = 0;
  };

  explicit WaitingLines(const CoreLimits& limits) : limits_(limits) {}

  // A series gets `most` lines at most.
  void add(std::uint64_t number, std::string_view line, TransactionRequest request,
           std::size_t most);
  // Adds a line without decoding all of it. Returns false unless it is like those before it.
  bool add_alike(std::uint64_t number, std::string_view line, std::size_t most);
  // Whether the last lines become a series if enough like them follow.
  bool is_gathering() const { return !runs_.empty() && runs_.back().pattern; }
  // Whether a line may be begun now. None may while a series is under way.
  bool has_next() const { return !series_ && !runs_.empty(); }
  std::uint64_t next() const { return runs_.front().numbers.first; }

  // Returns the next line alone, or a series of it and those that follow.
  TransactionRequest take();
  // The lines of the series that is under way; none if there is none.
  Numbers series() const { return series_ ? series_->numbers : Numbers{}; }
  // With `failed`, its lines come next again, and go one by one.
  void end_series(bool failed);

 private:
  // Lines that differ only in their parameters.
  struct Run {
    Numbers numbers;
    TransactionRequest first;
    // The parameters of all, once there is a second line.
    ParameterRowsWriter gathered = {};
    // They move here when the run is closed.
    ParameterRows rows = {};
    std::optional<LinePattern> pattern = {};
  };

  // Returns the run that has room for this line, or null.
  Run* run_before(std::uint64_t number, std::size_t most);
  bool continues(const Run& run, const TransactionRequest& request) const;
  void split(const Run& run);

  const CoreLimits& limits_;
  std::deque<Run> runs_;
  std::optional<Run> series_;
  // So many of the next lines that are added go one by one.
  std::size_t singles_ = 0;
  // After a failed series, so many times its lines do.
  std::size_t penalty_ = 0;
};

}  // namespace quorate
