// POST /v1/ingest
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/ingest/ingest.hpp"
#include "server/api/ingest/ingest_handlers.hpp"
#include "server/api/services.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/http/problem.hpp"

namespace quorate {

namespace {

void append_progress(std::string& out, const Ingest& ingest, std::uint64_t index) {
  out += "{\"rows\":";
  append_json_integer(out, ingest.rows());
  out += ",\"index\":";
  append_json_integer(out, index);
  out += "}\n";
}

// Streams progress while the rest of the upload is ingested.
class IngestBody final : public BodyStream {
 public:
  IngestBody(std::unique_ptr<Ingest> ingest, SharedSlots::Slot turn, std::uint64_t first_index,
             std::string request_id)
      : turn_(std::move(turn)), ingest_(std::move(ingest)), request_id_(std::move(request_id)) {
    append_progress(begin_, *ingest_, first_index);
  }

  boost::asio::awaitable<Progress> next(std::string& out) override {
    if (!begin_.empty()) {
      out = std::exchange(begin_, {});
      co_return Progress::more;
    }
    const Result<std::optional<WriteReceipt>> done = co_await ingest_->step();
    if (!done) {
      failure_ = done.error();
      const std::string problem =
          problem_response(failure_, request_id_, ingest_->problem_members()).body;
      out.append("{\"error\":").append(problem).append("}\n");
      co_return Progress::cut;
    }
    if (*done) {
      append_progress(out, *ingest_, (*done)->index);
      co_return Progress::more;
    }
    out += "{\"end\":true,\"rows\":";
    append_json_integer(out, ingest_->rows());
    out += ",\"transactions\":";
    append_json_integer(out, ingest_->transactions());
    out += "}\n";
    co_return Progress::end;
  }
  const Error& failure() const override { return failure_; }

 private:
  SharedSlots::Slot turn_;
  std::unique_ptr<Ingest> ingest_;
  const std::string request_id_;
  std::string begin_;
  Error failure_;
};

}  // namespace

HandlerResult post_ingest(const Services& services, const HttpRequest& request) {
  Result<IngestOptions> options = decode_ingest(request, services.json_limits, services.limits);
  if (!options) co_return fail(options);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  Result<std::string> key = upload_key_of(request);
  if (!key) co_return fail(key);
  const Result<void> mode = check_mode(services, Transaction{.mode = options->mode});
  if (!mode) co_return fail(mode);
  const bool is_whole = !options->rows_per_transaction;
  SharedSlots::Slot turn =
      services.ingests.take(client_name(request), services.http_limits.ingests);
  if (!turn)
    co_return fail(ErrorCode::overloaded, "Too many uploads are being ingested. Retry shortly.");

  auto ingest = std::make_unique<Ingest>(services, request, std::move(*options), std::move(*key));
  const Result<std::optional<WriteReceipt>> first = co_await ingest->step();
  if (!first)
    co_return problem_response(first.error(), request.context.id, ingest->problem_members());
  if (!*first)
    co_return fail(ErrorCode::malformed_request, "The body must contain at least one row.");
  HttpResponse response{.index = (*first)->index};
  if (is_whole) {
    append_receipt(response.body, **first, *integers);
    co_return response;
  }
  response.content_type = "application/x-ndjson";
  response.stream = std::make_unique<IngestBody>(std::move(ingest), std::move(turn),
                                                 (*first)->index, request.context.id);
  co_return response;
}

}  // namespace quorate
