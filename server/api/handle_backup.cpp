// GET /v1/backup, POST /v1/restore
#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <filesystem>
#include <memory>

#include "core/random_number.hpp"
#include "core/running_digest.hpp"
#include "core/storage/file.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/handlers.hpp"
#include "server/api/services.hpp"
#include "server/http/await_result.hpp"
#include "server/json/json_tree.hpp"

namespace quorate {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kChunkBytes = 512UL * 1024;
constexpr std::chrono::seconds kInstallTime{30};
constexpr std::chrono::milliseconds kInstallPause{20};

std::unexpected<Error> busy(const char* what) {
  return fail(ErrorCode::overloaded, std::string(what) + " is already in progress.");
}

// Streams a backup file. The file has already been unlinked and disappears with the descriptor.
class FileBody final : public BodyStream {
 public:
  FileBody(File file, RequestSlot turn) : turn_(std::move(turn)), file_(std::move(file)) {}

  boost::asio::awaitable<Progress> next(std::string& out) override {
    out.resize(kChunkBytes);
    const ssize_t count = ::read(file_.descriptor(), out.data(), out.size());
    out.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
    if (count < 0)
      failure_ = {.code = ErrorCode::io_error, .message = "The backup cannot be read."};
    co_return count < 0 ? Progress::cut : count == 0 ? Progress::end : Progress::more;
  }
  const Error& failure() const override { return failure_; }

 private:
  RequestSlot turn_;
  File file_;
  Error failure_;
};

Result<ReadConsistency> backup_consistency(const HttpRequest& request) {
  const std::string* text = request.find_query("consistency");
  if (text == nullptr || *text == "linearizable") return ReadConsistency::linearizable;
  if (*text == "local") return ReadConsistency::local;
  return fail(ErrorCode::malformed_request,
              "consistency must be \"linearizable\" or \"local\" for a backup.");
}

fs::path backup_path(const Services& services) {
  return with_suffix(services.cluster.config().nodes.front().database, ".backup");
}

boost::asio::awaitable<Result<std::uint64_t>> send_record(const Services& services,
                                                          const HttpRequest& request,
                                                          RestoreRecord record, Deadline deadline) {
  auto start = [&](Database::Callback<std::uint64_t> done) {
    services.database.restore(std::move(record), {.deadline = deadline, .context = request.context},
                              std::move(done));
  };
  co_return co_await await_result<std::uint64_t>(deadline, std::move(start));
}

// Sends the body to all nodes as it arrives, and returns the record that completes the restore.
// `sent_bytes` is updated after each chunk.
boost::asio::awaitable<Result<RestoreEnd>> send_chunks(const Services& services,
                                                       const HttpRequest& request,
                                                       std::uint64_t& sent_bytes) {
  RunningDigest digest;
  std::string gathered;
  bool is_over = false;
  while (!is_over) {
    Result<std::string> bytes = co_await request.upload->next();
    if (!bytes) co_return fail(bytes);
    is_over = bytes->empty();
    gathered += *bytes;
    if (gathered.empty() || (!is_over && gathered.size() < kChunkBytes)) continue;
    RestoreRecord chunk{.offset = digest.size(), .bytes = std::exchange(gathered, {})};
    digest.add(chunk.bytes.data(), chunk.bytes.size());
    sent_bytes = digest.size();
    const Deadline deadline = deadline_after(services.limits.default_timeout);
    Result<std::uint64_t> sent =
        co_await send_record(services, request, std::move(chunk), deadline);
    if (sent) continue;
    // Whatever happened to the chunk, the database is unchanged.
    sent.error().outcome = Outcome::not_applied;
    co_return fail(sent);
  }
  co_return RestoreEnd{.token = {random_number(), random_number()},
                       .total_bytes = digest.size(),
                       .digest = digest.digest()};
}

// Replaces the content of the database with the request body. Returns the log index at which that
// happened.
boost::asio::awaitable<Result<std::uint64_t>> send_file(const Services& services,
                                                        const HttpRequest& request,
                                                        std::uint64_t& sent_bytes) {
  const Result<RestoreEnd> end = co_await send_chunks(services, request, sent_bytes);
  if (!end) co_return fail(end);
  if (end->total_bytes == 0)
    co_return fail(ErrorCode::malformed_request, "The body must be a database file; it is empty.");
  if (auto permitted = co_await check_still_permitted(services, request); !permitted)
    co_return fail(permitted);
  const Deadline deadline = deadline_after(services.limits.max_timeout);
  co_return co_await send_record(services, request, {.end = *end}, deadline);
}

// Tells the nodes to delete the chunks they have received. If this fails, the leader does so later.
boost::asio::awaitable<void> drop_chunks(const Services& services, const HttpRequest& request) {
  const Deadline deadline = deadline_after(services.limits.default_timeout);
  [[maybe_unused]] const Result<std::uint64_t> dropped =
      co_await send_record(services, request, RestoreRecord{}, deadline);
}

// Returns the index that a read with these options sees.
boost::asio::awaitable<Result<std::uint64_t>> read_index(const Services& services,
                                                         ReadConsistency consistency,
                                                         std::uint64_t min_index,
                                                         Deadline deadline) {
  auto start = [&](Database::Callback<QueryResponse> done) {
    // Describing all tables can take long, so this names one that is never described.
    services.database.query(
        {.kind = QueryKind::schema, .sql = "_cluster_meta"},
        {.consistency = consistency, .min_index = min_index, .deadline = deadline},
        std::move(done));
  };
  const Result<QueryResponse> answer =
      co_await await_result<QueryResponse>(deadline, std::move(start));
  if (!answer) co_return fail(answer);
  co_return answer->result.index;
}

// Waits until the restored content is being served, or kInstallTime has passed.
boost::asio::awaitable<void> wait_for_content(const Services& services, std::uint64_t index) {
  const Deadline deadline = deadline_after(kInstallTime);
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  bool is_there = false;
  while (!is_there && std::chrono::steady_clock::now() < deadline) {
    pause.expires_after(kInstallPause);
    co_await pause.async_wait(boost::asio::use_awaitable);
    const Deadline soon = std::min(deadline, deadline_after(services.limits.default_timeout));
    const Result<std::uint64_t> seen =
        co_await read_index(services, ReadConsistency::linearizable, index, soon);
    is_there = seen.has_value();
  }
}

}  // namespace

HandlerResult get_backup(const Services& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {"consistency"});
  if (!parameters) co_return fail(parameters);
  const Result<ReadConsistency> consistency = backup_consistency(request);
  if (!consistency) co_return fail(consistency);
  if (!request.http_1_1)
    co_return needs_http_1_1(request, "A backup is streamed, which needs HTTP/1.1.");
  RequestSlot turn(services.backups, 1);
  if (!turn.is_acquired()) co_return busy("A backup");
  if (*consistency == ReadConsistency::linearizable) {
    const Deadline deadline = deadline_after(services.limits.default_timeout);
    const Result<std::uint64_t> index = co_await read_index(services, *consistency, 0, deadline);
    if (!index) co_return fail(index);
    const Result<std::uint64_t> reached =
        co_await read_index(services, ReadConsistency::local, *index, deadline);
    if (!reached) co_return fail(reached);
  }
  const fs::path path = backup_path(services);
  auto start = [&](Database::Callback<Position> done) {
    services.database.backup(path, CopyKind::plain, std::move(done));
  };
  const Result<Position> position =
      co_await await_result<Position>(Deadline::max(), std::move(start));
  if (!position) co_return fail(position);
  File file(path, O_RDONLY);
  std::error_code ignored;
  fs::remove(path, ignored);
  // Waiting for a leader may have taken a while. By now, this process knows of every removal that
  // the backup contains.
  if (auto permitted = co_await check_still_permitted(services, request); !permitted)
    co_return fail(permitted);
  if (!file.is_open())
    co_return fail(ErrorCode::io_error, "The backup that was made cannot be opened.");
  HttpResponse response{.content_type = "application/octet-stream", .index = position->index};
  const std::string name = "quorate-" + std::to_string(position->index) + ".db";
  response.headers.emplace_back("Content-Disposition", "attachment; filename=\"" + name + '"');
  if (request.method != HttpMethod::head)
    response.stream = std::make_unique<FileBody>(std::move(file), std::move(turn));
  co_return response;
}

HandlerResult post_restore(const Services& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const RequestSlot turn(services.restores, 1);
  if (!turn.is_acquired()) co_return busy("A restore");
  std::uint64_t bytes = 0;
  const Result<std::uint64_t> index = co_await send_file(services, request, bytes);
  if (!index) {
    if (bytes != 0 && index.error().outcome == Outcome::not_applied)
      co_await drop_chunks(services, request);
    co_return fail(index);
  }
  co_await wait_for_content(services, *index);
  co_return HttpResponse{.index = *index,
                         .body = to_text(JsonTree{{"index", *index}, {"bytes", bytes}})};
}

}  // namespace quorate
