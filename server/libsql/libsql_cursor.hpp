// The results of a batch as a sequence of entries, which a client reads piece by piece. Runs on the
// connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "base/json/json_writer.hpp"
#include "server/libsql/libsql_batch.hpp"

namespace quorate {

class LibsqlCursor {
 public:
  // Clients expect `last_insert_rowid` as a number over HTTP, and as a string on a WebSocket.
  LibsqlCursor(BatchResults results, IntegerStyle row_ids, InfinityStyle infinity)
      : answers_(std::move(results.answers)),
        remaining_(std::move(results.remaining)),
        row_ids_(row_ids),
        infinity_(infinity) {}

  // Appends the next entries, each followed by `separator`: at most `max_entries`, and no further
  // one after 256 KiB. Waits for the database only until it has one.
  boost::asio::awaitable<void> fetch(std::string& out, std::size_t max_entries, char separator);

  bool is_done() const { return step_ == answers_.size(); }

 private:
  bool needs_rows() const;
  boost::asio::awaitable<void> read_rows();
  void append_entry(std::string& out);
  void end_step();
  void pass_skipped_steps();

  StepAnswers answers_;
  std::map<std::size_t, RemainingRows> remaining_;
  IntegerStyle row_ids_;
  InfinityStyle infinity_;
  std::size_t step_ = 0;
  // Whether the step's `step_begin` is written.
  bool is_begun_ = false;
  // The next one of the step's rows.
  std::size_t row_ = 0;
};

}  // namespace quorate
