// POST /v1/ingest
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/ingest/csv_upload.hpp"
#include "server/api/ingest/ingest.hpp"
#include "server/api/ingest/ingest_handlers.hpp"
#include "server/api/ingest/ingest_target.hpp"
#include "server/api/ingest/ndjson_chunks.hpp"
#include "server/api/served_database.hpp"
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

void append_ingest_end(std::string& out, const Ingest& ingest) {
  out += "{\"end\":true,\"rows\":";
  append_json_integer(out, ingest.rows());
  out += ",\"transactions\":";
  append_json_integer(out, ingest.transactions());
  out += ingest.end_members() + "}\n";
}

// Streams progress while the rest of the upload is ingested.
class IngestBody final : public BodyStream {
 public:
  IngestBody(std::unique_ptr<Ingest> ingest, SharedSlots::Slot turn,
             const std::optional<WriteReceipt>& first, std::string request_id)
      : turn_(std::move(turn)), ingest_(std::move(ingest)), request_id_(std::move(request_id)) {
    if (first) append_progress(begin_, *ingest_, first->index);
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
    append_ingest_end(out, *ingest_);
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

BatchLimits chunk_limits(const IngestOptions& options) {
  if (!options.rows_per_transaction) return {};
  return {.rows = *options.rows_per_transaction, .bytes = kIngestChunkBytes};
}

Result<std::unique_ptr<UploadText>> open_text(const HttpLimits& http_limits,
                                              const HttpRequest& request,
                                              const IngestOptions& options) {
  Result<TextDecoder> decoder = decoder_for(request);
  if (!decoder) return fail(decoder);
  UploadText::Options text{.joins_line_ends = !options.is_csv, .boundary = kCsvSampleBytes};
  if (!options.rows_per_transaction) text.max_bytes = *http_limits.body_bytes;
  return std::make_unique<UploadText>(*request.upload, std::move(*decoder), text);
}

// Ingests the rest, and responds with the outcome alone.
HandlerResult finish_ingest(const HttpRequest& request, Ingest& ingest, HttpResponse response) {
  while (true) {
    const Result<std::optional<WriteReceipt>> done = co_await ingest.step();
    if (!done)
      co_return problem_response(done.error(), request.context.id, ingest.problem_members());
    if (!*done) break;
    response.index = (*done)->index;
  }
  append_ingest_end(response.body, ingest);
  co_return response;
}

// With progress, responds once the first transaction is committed or has failed.
HandlerResult run_ingest(const HttpRequest& request, std::unique_ptr<Ingest> ingest,
                         SharedSlots::Slot turn, bool may_be_empty, bool reports_progress,
                         std::optional<IntegerStyle> receipt_style) {
  const Result<std::optional<WriteReceipt>> first = co_await ingest->step();
  if (!first)
    co_return problem_response(first.error(), request.context.id, ingest->problem_members());
  if (!*first && !may_be_empty)
    co_return fail(ErrorCode::malformed_request, "The body must contain at least one row.");
  HttpResponse response;
  if (*first) response.index = (*first)->index;
  if (receipt_style) {
    append_receipt(response.body, **first, *receipt_style);
    co_return response;
  }
  if (reports_progress || !is_file_upload(request)) response.content_type = "application/x-ndjson";
  if (!reports_progress) co_return co_await finish_ingest(request, *ingest, std::move(response));
  response.stream =
      std::make_unique<IngestBody>(std::move(ingest), std::move(turn), *first, request.context.id);
  co_return response;
}

HandlerResult ingest_csv(const ServedDatabase& served, const HttpRequest& request,
                         IngestOptions options, std::string key, std::unique_ptr<UploadText> text,
                         SharedSlots::Slot turn) {
  const Result<CsvStart> start = co_await read_csv_start(*text);
  if (!start) co_return fail(start);
  Result<CsvTarget> target = co_await find_csv_target(served.access, request, options);
  if (!target) co_return fail(target);
  Result<CsvPlan> plan = plan_csv_upload(*start, options.csv, std::move(*target));
  if (!plan) co_return fail(plan);
  if (options.is_preview) {
    Result<std::string> preview = preview_csv_upload(*plan, *start, text->encoding());
    if (!preview) co_return fail(preview);
    co_return HttpResponse{.body = std::move(*preview)};
  }
  NewTable created;
  if (options.creates_table) {
    created.sql = create_table_sql(*plan, options.table);
    for (const CsvColumn& column : plan->layout.columns) created.columns.push_back(column.name);
    if (may_header_be_row(*plan)) plan->notes.push_back(describe_new_columns(*plan));
  }
  const CsvLoader::Options loading{.limits = chunk_limits(options),
                                   .most_rows = served.limits.core.parameter_rows,
                                   .skip_rows = options.csv.skip_rows.value_or(0)};
  auto reader = std::make_unique<CsvChunks>(
      std::move(text), *start, CsvLoader(*plan, loading),
      options.table.empty() ? options.statement.sql : insert_sql(*plan, options.table));
  const bool reports_progress = options.reports_progress;
  auto ingest = std::make_unique<Ingest>(served.access, served.process.authenticator, request,
                                         std::move(options), std::move(key), std::move(reader),
                                         std::move(created));
  co_return co_await run_ingest(request, std::move(ingest), std::move(turn), true, reports_progress,
                                std::nullopt);
}

}  // namespace

HandlerResult post_ingest(const ServedDatabase& served, const HttpRequest& request) {
  Result<IngestOptions> options = decode_ingest(request, served.limits.json, served.limits.core);
  if (!options) co_return fail(options);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  Result<std::string> key = upload_key_of(request);
  if (!key) co_return fail(key);
  const Result<void> mode = check_mode(served.access.cluster, Transaction{.mode = options->mode});
  if (!mode) co_return fail(mode);
  Result<std::unique_ptr<UploadText>> text = open_text(served.limits.http, request, *options);
  if (!text) co_return fail(text);
  SharedSlots::Slot turn =
      served.process.ingests.take(client_name(request), served.limits.http.ingests);
  if (!turn)
    co_return fail(ErrorCode::overloaded, "Too many uploads are being ingested. Retry shortly.");

  if (options->is_csv) {
    co_return co_await ingest_csv(served, request, std::move(*options), std::move(*key),
                                  std::move(*text), std::move(turn));
  }
  Result<RecordTarget> target = co_await find_record_target(served.access, request, *options);
  if (!target) co_return fail(target);
  const NdjsonChunks::Limits limits{
      .chunk = chunk_limits(*options),
      .json = served.limits.json,
      .rows = {.rows = served.limits.core.parameter_rows,
               .values_per_row = served.limits.core.parameters_per_statement},
      .statements = served.limits.core.statements_per_transaction};
  auto reader = std::make_unique<NdjsonChunks>(std::move(*text), std::move(*target), limits);
  const bool has_table = !options->table.empty();
  std::optional<IntegerStyle> receipt_style;
  if (!options->rows_per_transaction && !has_table) receipt_style = *integers;
  const bool reports_progress = options->reports_progress;
  auto ingest =
      std::make_unique<Ingest>(served.access, served.process.authenticator, request,
                               std::move(*options), std::move(*key), std::move(reader), NewTable());
  co_return co_await run_ingest(request, std::move(ingest), std::move(turn), has_table,
                                reports_progress, receipt_style);
}

}  // namespace quorate
