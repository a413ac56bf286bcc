#include "server/api/ingest/ingest.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>

#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/pending_result.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

IngestReader::Limits limits_of(const Services& services, const IngestOptions& options) {
  IngestReader::Limits limits{.json = services.json_limits,
                              .rows = {.rows = services.limits.parameter_rows,
                                       .values_per_row = services.limits.parameters_per_statement}};
  if (options.rows_per_transaction) {
    limits.chunk_rows = *options.rows_per_transaction;
    limits.chunk_bytes = kIngestChunkBytes;
  } else {
    limits.upload_bytes = services.http_limits.body_bytes;
  }
  return limits;
}

}  // namespace

Ingest::Ingest(const Services& services, const HttpRequest& request, IngestOptions options,
               std::string key)
    : services_(services),
      request_(request),
      options_(std::move(options)),
      key_(std::move(key)),
      reader_(*request.upload, limits_of(services, options_)) {}

boost::asio::awaitable<Result<std::optional<WriteReceipt>>> Ingest::step() {
  while (!look()) co_await read();
  if (failure_) {
    failed_line_ = failure_->line;
    Error error = failure_->error;
    // The upload was cut off, but may have got further before.
    if (!failure_->line) error.outcome = outcome_unseen(request_);
    co_return fail(std::move(error));
  }
  if (!chunk_) co_return std::nullopt;
  Result<WriteReceipt> receipt = co_await decide(std::move(*std::exchange(chunk_, std::nullopt)));
  if (receipt) co_return std::move(*receipt);
  if (!key_.empty()) doubt_if_retryable(receipt.error());
  co_return fail(receipt);
}

// Takes the next chunk from the input read so far. Returns true if the next step is known: a chunk,
// a failure or the end.
bool Ingest::look() {
  if (chunk_ || failure_) return true;
  auto taken = reader_.take();
  if (taken) {
    chunk_ = std::move(*taken);
  } else {
    failure_ = std::move(taken.error());
  }
  return chunk_ || failure_ || reader_.is_over();
}

boost::asio::awaitable<void> Ingest::read() {
  auto read = co_await reader_.read();
  if (!read) failure_ = std::move(read.error());
}

boost::asio::awaitable<Result<WriteReceipt>> Ingest::decide(IngestChunk chunk) {
  if (auto permitted = co_await check_still_permitted(services_, request_); !permitted) {
    permitted.error().outcome = outcome_unseen(request_);
    co_return fail(permitted);
  }
  const std::size_t rows = chunk.rows.count();
  Transaction transaction = transaction_of(std::move(chunk.rows));
  const Deadline deadline = deadline_after(options_.timeout);
  auto start = [this, &transaction, deadline](Database::Callback<WriteReceipt> done) {
    services_.database.write(std::move(transaction),
                             {.deadline = deadline, .context = request_.context}, std::move(done));
  };
  PendingResult<WriteReceipt> write(co_await boost::asio::this_coro::executor, deadline,
                                    std::move(start));
  // Reads ahead only what has already arrived: the client may be waiting for this transaction's
  // result before it sends more.
  while (!look() && !write.is_done() && reader_.is_ready()) co_await read();
  Result<WriteReceipt> receipt = co_await write.wait();
  if (!receipt) {
    failed_line_ = chunk.lines[std::min(receipt.error().params_index.value_or(0), rows - 1)];
    co_return fail(receipt);
  }
  rows_ += rows;
  ++transactions_;
  co_return std::move(*receipt);
}

Transaction Ingest::transaction_of(ParameterRows rows) const {
  Transaction transaction{.statements = {options_.statement}, .mode = options_.mode};
  transaction.statements.front().rows = std::move(rows);
  if (key_.empty()) return transaction;
  give_key(transaction, key_ + "#" + std::to_string(transactions_ + 1), services_.limits);
  return transaction;
}

std::string Ingest::problem_members() const {
  std::string members = ",\"rows\":";
  append_json_integer(members, rows_);
  if (failed_line_) {
    members += ",\"line\":";
    append_json_integer(members, *failed_line_);
  }
  return members;
}

}  // namespace quorate
