// POST /v1/transactions with a line for each transaction: runs them in order while the client
// sends, and returns their outcomes.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "base/json/json_writer.hpp"
#include "server/access/shared_slots.hpp"
#include "server/api/line_reader.hpp"
#include "server/api/served_database.hpp"
#include "server/api/transactions/waiting_lines.hpp"
#include "server/http/body_stream.hpp"

namespace quorate {

// Runs on the connection's strand.
class TransactionStream final : public BodyStream {
 public:
  // The request and the source of the lines must outlive this object. A `key` that is not empty
  // gives each transaction one of its own, unless its line has one. `place` is held until the end.
  TransactionStream(const ServedDatabase& served, const HttpRequest& request, BodySource& source,
                    SharedSlots::Slot place, const boost::asio::any_io_executor& strand,
                    IntegerStyle integers, std::string key);
  ~TransactionStream() override;

  boost::asio::awaitable<Progress> next(std::string& out) override;
  const Error& failure() const override { return failure_; }

 private:
  // A transaction whose outcome has not been written yet.
  struct Pending {
    std::uint64_t line = 0;
    std::size_t bytes = 0;
    Deadline deadline;
    // nullopt if it has not been begun.
    std::optional<Deadline> begun_at = {};
    bool has_key = false;
    // The lines of a series share it.
    std::shared_ptr<const Result<WriteReceipt>> outcome = {};
    // Its place in a series, if it is in one.
    std::optional<std::size_t> in_series = {};
  };
  struct Arrivals;

  std::size_t most_at_once() const;
  std::size_t longest_series() const;
  bool has_room();
  void adjust_window(const Pending& done, Deadline now, std::size_t outcome_bytes);
  bool take_lines();
  void take(std::string_view line);
  void begin_waiting();
  void collect();
  void settle(std::uint64_t number, Result<WriteReceipt> outcome);
  void append_outcomes(std::string& out);
  boost::asio::awaitable<void> read();
  boost::asio::awaitable<void> wait();
  Progress end(std::string& out) const;

  const ServedDatabase& served_;
  const HttpRequest& request_;
  const SharedSlots::Slot place_;
  // One of ServerProcess::ingests, held only while transactions are pending. If none is free, they
  // run one at a time.
  SharedSlots::Slot turn_;
  const IntegerStyle integers_;
  const std::string key_;
  // See WriteOptions::sequence.
  const std::uint64_t sequence_;
  LineReader lines_;
  // In the order of their lines. The first has the number first_.
  std::deque<Pending> pending_;
  WaitingLines waiting_;
  std::uint64_t first_ = 1;
  // The last line that renames a table. It enters the sequence late, so the next ones wait for it.
  std::uint64_t renaming_ = 0;
  std::size_t pending_bytes_ = 0;
  // How many may be pending. Nobody knows in advance how long they take or how much they return,
  // so it starts small.
  std::size_t window_ = 16;
  // The least time that an outcome has taken.
  Deadline::duration fastest_ = Deadline::duration::max();
  // About the size of the largest recent outcome.
  std::size_t outcome_bytes_ = 0;
  std::uint64_t applied_ = 0;
  const std::shared_ptr<Arrivals> arrivals_;
  // Nothing more is read.
  Error failure_;
};

}  // namespace quorate
