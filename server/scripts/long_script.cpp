#include "server/scripts/long_script.hpp"

#include <filesystem>
#include <memory>
#include <utility>

#include "common/dumps/dump_survey.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

class LoadProgress final : public BodyStream {
 public:
  LoadProgress(std::unique_ptr<ScriptLoad> load, std::optional<WriteReceipt> first,
               SharedSlots::Slot slot, std::string request_id)
      : slot_(std::move(slot)),
        load_(std::move(load)),
        first_(std::move(first)),
        request_id_(std::move(request_id)) {}

  boost::asio::awaitable<Progress> next(std::string& out) override {
    Result<std::optional<WriteReceipt>> done = std::exchange(first_, std::nullopt);
    if (std::exchange(has_begun_, true)) done = co_await load_->advance();
    if (!done) {
      load_.reset();
      failure_ = done.error();
      out.append("{\"error\":").append(problem_response(failure_, request_id_).body).append("}\n");
      co_return Progress::cut;
    }
    if (*done) {
      load_.reset();
      append_receipt(out += R"({"end":true,"receipt":)", **done, IntegerStyle::number);
      out += "}\n";
      co_return Progress::end;
    }
    append_json_integer(out += "{\"bytes\":", load_->done_bytes());
    append_json_integer(out += ",\"total_bytes\":", load_->all_bytes());
    out += "}\n";
    co_return Progress::more;
  }
  const Error& failure() const override { return failure_; }

 private:
  SharedSlots::Slot slot_;
  std::unique_ptr<ScriptLoad> load_;
  // What the first part has come to.
  std::optional<WriteReceipt> first_;
  bool has_begun_ = false;
  const std::string request_id_;
  Error failure_;
};

// A database that replicates itself has no log to put it beside.
std::filesystem::path script_directory(const UploadPlace& uploads) {
  return uploads.log.empty() ? std::filesystem::temp_directory_path() : directory_of(uploads.log);
}

boost::asio::awaitable<Result<ScriptFile>> receive_script(const UploadPlace& uploads,
                                                          std::string piece, ScriptText& text,
                                                          DumpSurvey& survey) {
  Result<ScriptFile> file = ScriptFile::create(script_directory(uploads));
  while (file) {
    if (auto written = file->append(piece); !written) co_return fail(written);
    survey.add(piece);
    if (text.is_over()) break;
    piece.clear();
    const Result<void> more = co_await text.read(piece);
    if (!more) co_return fail(more);
  }
  co_return file;
}

}  // namespace

Error too_many_scripts() {
  return {.code = ErrorCode::overloaded, .message = "Too many uploads are running. Retry shortly."};
}

HandlerResult load_script(const ServedDatabase& served, const HttpRequest& request,
                          ScriptOptions options, std::string start, ScriptText& text) {
  Result<std::optional<std::string>> key = idempotency_key_of(request);
  if (!key) co_return fail(key);
  if (request.context.rights && !request.context.rights->allow_writing())
    co_return fail(ErrorCode::not_permitted, "Only users who may write can load a long script.");
  if (options.reports_progress && !request.http_1_1)
    co_return needs_http_1_1(request, "The progress of a script is a stream.");
  SharedSlots::Slot slot =
      served.process.ingests.take(client_name(request), served.limits.http.ingests);
  if (!slot) co_return fail(too_many_scripts());
  DumpSurvey survey(served.access.dialect);
  Result<ScriptFile> file =
      co_await receive_script(served.process.uploads, std::move(start), text, survey);
  if (!file) co_return fail(file);
  auto load = std::make_unique<ScriptLoad>(served.access, request.context, std::move(*file),
                                           survey.finish(), options, std::move(*key));
  // A failure of the first part still has its own status.
  Result<std::optional<WriteReceipt>> done = co_await load->advance();
  if (done && options.reports_progress) {
    co_return HttpResponse{
        .content_type = "application/x-ndjson",
        .stream = std::make_unique<LoadProgress>(std::move(load), std::move(*done), std::move(slot),
                                                 request.context.id)};
  }
  while (done && !*done) done = co_await load->advance();
  if (!done) co_return fail(done);
  const WriteReceipt receipt = done->value_or(WriteReceipt{});
  HttpResponse response{.index = receipt.index};
  append_receipt(response.body, receipt, IntegerStyle::number);
  co_return response;
}

}  // namespace quorate
