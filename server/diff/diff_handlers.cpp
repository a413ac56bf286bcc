#include "server/diff/diff_handlers.hpp"

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/backup/restoring/past_database.hpp"
#include "server/diff/diff_job.hpp"
#include "server/diff/diff_workers.hpp"
#include "server/http/async_waiting.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kDiffPollPause{10};
// These lines also keep proxies waiting, and reveal a client that has gone.
constexpr std::chrono::milliseconds kDiffProgressInterval{250};
// After this, the response begins even if the backup has not reached the later point yet.
constexpr std::chrono::seconds kDiffHeadPatience{20};

class DiffBody final : public BodyStream {
 public:
  DiffBody(std::shared_ptr<DiffChannel> channel, const ServedDatabase& served,
           const HttpRequest& request)
      : channel_(std::move(channel)), served_(served), request_(request) {}
  ~DiffBody() override { channel_->cancel(); }

  // Returns the failure, if one comes before any line.
  boost::asio::awaitable<Result<void>> wait(std::chrono::milliseconds patience) {
    std::function<bool()> has_news = [this] {
      outcome_ = channel_->take(lines_);
      return outcome_ || !lines_.empty();
    };
    co_await async_poll_until(deadline_after(patience), kDiffPollPause, std::move(has_news));
    if (outcome_ && lines_.empty()) co_return outcome_.value();
    co_return Result<void>();
  }

  boost::asio::awaitable<Progress> next(std::string& out) override {
    [[maybe_unused]] const Result<void> waited = co_await wait(kDiffProgressInterval);
    Result<void> permitted =
        co_await check_still_permitted(served_.process.authenticator, request_);
    if (served_.is_deleted()) permitted = fail(unknown_database(served_.name));
    if (permitted) {
      out += std::exchange(lines_, {});
    } else {
      outcome_ = std::move(permitted);
    }
    if (!outcome_) {
      append_progress(out);
      co_return Progress::more;
    }
    out += *outcome_ ? R"({"type":"end")"
                     : R"({"type":"error","error":)" +
                           problem_response(outcome_->error(), request_.context.id).body;
    out += "}\n";
    co_return Progress::end;
  }

  // A failure is a line of the body, which is never cut.
  const Error& failure() const override { return no_failure_; }

 private:
  void append_progress(std::string& out) {
    if (!out.empty() && std::chrono::steady_clock::now() < next_progress_) return;
    next_progress_ = deadline_after(kDiffProgressInterval);
    const auto [step, done, total] = channel_->stage();
    out +=
        to_text(JsonTree{{"type", "progress"}, {"step", step}, {"done", done}, {"total", total}}) +
        "\n";
  }

  const std::shared_ptr<DiffChannel> channel_;
  const ServedDatabase& served_;
  const HttpRequest& request_;
  const Error no_failure_ = {};
  std::string lines_;
  std::optional<Result<void>> outcome_;
  Deadline next_progress_ = deadline_after(kDiffProgressInterval);
};

DiffWorkers::Work diff_work(ServerProcess& process, const DatabaseInfo& database,
                            DiffRequest::Kind kind, const DiffRequest& wanted) {
  return [&process, database, kind, wanted](const BackupOptions& options,
                                            const std::filesystem::path& directory,
                                            DiffChannel& channel) {
    const auto work = [&](BackupStore& store, const BackupCatalog& files,
                          const BackupPoint& point) {
      const DiffJob job{.wanted = wanted,
                        .database = database,
                        .to = point.index,
                        .store = store,
                        .files = files,
                        .directory = directory,
                        .channel = channel};
      (kind == DiffRequest::Kind::log ? write_log : write_diff)(job);
      return Result<void>();
    };
    const auto is_cancelled = [&] { return process.stopping || channel.is_cancelled(); };
    return read_own_backup(process.cluster, options, {.name = database.name, .moment = wanted.to},
                           is_cancelled, work);
  };
}

HandlerResult stream_from_backup(const ServedDatabase& served, const HttpRequest& request,
                                 DiffRequest::Kind kind) {
  if (!request.http_1_1)
    co_return needs_http_1_1(request, "The response is streamed, which needs HTTP/1.1.");
  const WriteOptions options{.deadline = deadline_after(served.limits.core.default_timeout),
                             .context = request.context};
  Result<DatabaseInfo> database = co_await served.entry.describe(options);
  if (!database) co_return fail(database);
  database->name = served.name;
  const Result<DiffRequest> wanted = decode_diff_request(request, kind, database->is_volume);
  if (!wanted) co_return fail(wanted);
  auto channel = served.process.diffs->start(database->id,
                                             diff_work(served.process, *database, kind, *wanted));
  if (!channel) co_return fail(channel);
  auto body = std::make_unique<DiffBody>(std::move(*channel), served, request);
  if (auto begun = co_await body->wait(kDiffHeadPatience); !begun) co_return fail(begun);
  HttpResponse response{.content_type = "application/x-ndjson"};
  response.headers = {{"Cache-Control", "no-store"}, {"X-Accel-Buffering", "no"}};
  if (request.method != HttpMethod::head) response.stream = std::move(body);
  co_return response;
}

}  // namespace

HandlerResult get_log(const ServedDatabase& served, const HttpRequest& request) {
  return stream_from_backup(served, request, DiffRequest::Kind::log);
}

HandlerResult get_diff(const ServedDatabase& served, const HttpRequest& request) {
  return stream_from_backup(served, request, DiffRequest::Kind::diff);
}

}  // namespace quorate
