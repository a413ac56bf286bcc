// GET /v1/backup, POST /v1/restore
#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <filesystem>
#include <memory>
#include <set>
#include <thread>

#include "core/storage/file.hpp"
#include "core/util/random_number.hpp"
#include "core/util/running_digest.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/backup/restore_upload.hpp"
#include "server/http/await_result.hpp"
#include "server/json/json_tree.hpp"

namespace quorate {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kBackupChunkBytes = 512UL * 1024;
constexpr std::chrono::seconds kInstallTime{30};
// For the other nodes, once the leader serves the content. One may lack the room for it.
constexpr std::chrono::seconds kFollowTime{5};
constexpr std::chrono::milliseconds kInstallPause{20};

std::unexpected<Error> busy(const char* what) {
  return fail(ErrorCode::overloaded, std::string(what) + " is already in progress.");
}

// Streams a backup file. The file has already been unlinked and disappears with the descriptor.
class FileBody final : public BodyStream {
 public:
  FileBody(File file, RequestSlot turn) : turn_(std::move(turn)), file_(std::move(file)) {}

  boost::asio::awaitable<Progress> next(std::string& out) override {
    out.resize(kBackupChunkBytes);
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

boost::asio::awaitable<Result<std::uint64_t>> send_record(Database& database,
                                                          const HttpRequest& request,
                                                          RestoreRecord record, Deadline deadline) {
  auto start = [&](Database::Callback<std::uint64_t> done) {
    database.restore(std::move(record), {.deadline = deadline, .context = request.context},
                     std::move(done));
  };
  co_return co_await await_result<std::uint64_t>(deadline, std::move(start));
}

// Receives the request's body, and turns it into a base.
boost::asio::awaitable<Result<std::shared_ptr<RestoreUpload>>> receive_base(
    ServerProcess& process, const HttpRequest& request) {
  Result<std::shared_ptr<RestoreUpload>> upload = RestoreUpload::begin(process.uploads);
  if (!upload) co_return upload;
  while (true) {
    const Result<std::string> bytes = co_await request.upload->next();
    if (!bytes) co_return fail(bytes);
    if (bytes->empty()) break;
    if (auto written = (*upload)->append(*bytes); !written) co_return fail(written);
  }
  if ((*upload)->received() == 0)
    co_return fail(ErrorCode::malformed_request, "The body must be a database file; it is empty.");
  auto start = [&](Database::Callback<void> done) {
    process.restore_check = std::jthread([file = *upload, done = std::move(done)]() mutable {
      // The request alone decides when the file is removed.
      Result<void> made = std::exchange(file, nullptr)->make_base();
      done(std::move(made));
    });
  };
  const Result<void> made = co_await await_result<void>(Deadline::max(), std::move(start));
  if (!made) co_return fail(made);
  co_return upload;
}

// Sends the base to all nodes, and returns the record that completes the restore.
boost::asio::awaitable<Result<RestoreEnd>> send_chunks(const DatabaseAccess& access,
                                                       const HttpRequest& request,
                                                       const RestoreUpload& base) {
  RunningDigest digest;
  while (true) {
    Result<std::string> bytes = base.read(digest.size(), kBackupChunkBytes);
    if (!bytes) co_return fail(bytes);
    if (bytes->empty()) break;
    RestoreRecord chunk{.offset = digest.size(), .bytes = std::move(*bytes)};
    digest.add(chunk.bytes.data(), chunk.bytes.size());
    const Deadline deadline = deadline_after(access.limits.default_timeout);
    Result<std::uint64_t> sent =
        co_await send_record(access.database, request, std::move(chunk), deadline);
    if (sent) continue;
    // Whatever happened to the chunk, the database is unchanged.
    sent.error().outcome = Outcome::not_applied;
    co_return fail(sent);
  }
  co_return RestoreEnd{.token = {random_number(), random_number()},
                       .total_bytes = digest.size(),
                       .digest = digest.digest(),
                       .is_base = true};
}

// Replaces the content of the database with the base. Returns the log index at which that happened.
boost::asio::awaitable<Result<std::uint64_t>> send_base(const DatabaseAccess& access,
                                                        Authenticator& authenticator,
                                                        const HttpRequest& request,
                                                        std::shared_ptr<RestoreUpload> base) {
  const Result<RestoreEnd> end = co_await send_chunks(access, request, *base);
  // The nodes may need its space next.
  base.reset();
  if (!end) co_return fail(end);
  if (auto permitted = co_await check_still_permitted(authenticator, request); !permitted)
    co_return fail(permitted);
  const Deadline deadline = deadline_after(access.limits.max_timeout);
  co_return co_await send_record(access.database, request, {.end = *end}, deadline);
}

// Tells the nodes to delete the chunks they have received. If this fails, the leader does so later.
boost::asio::awaitable<Result<std::uint64_t>> drop_chunks(const DatabaseAccess& access,
                                                          const HttpRequest& request) {
  const Deadline deadline = deadline_after(access.limits.default_timeout);
  co_return co_await send_record(access.database, request, RestoreRecord{}, deadline);
}

// Returns the index that a read with these options sees.
boost::asio::awaitable<Result<std::uint64_t>> read_index(Database& database,
                                                         ReadConsistency consistency,
                                                         std::uint64_t min_index,
                                                         Deadline deadline) {
  auto start = [&](Database::Callback<QueryResponse> done) {
    // Describing all tables can take long, so this names one that is never described.
    database.query({.kind = QueryKind::schema, .sql = "_cluster_meta"},
                   {.consistency = consistency, .min_index = min_index, .deadline = deadline},
                   std::move(done));
  };
  const Result<QueryResponse> answer =
      co_await await_result<QueryResponse>(deadline, std::move(start));
  if (!answer) co_return fail(answer);
  co_return answer->result.index;
}

// Waits until the restored content is being served, or kInstallTime has passed.
boost::asio::awaitable<void> wait_for_content(const DatabaseAccess& access, std::uint64_t index) {
  const Deadline deadline = deadline_after(kInstallTime);
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  bool is_there = false;
  while (!is_there && std::chrono::steady_clock::now() < deadline) {
    pause.expires_after(kInstallPause);
    co_await pause.async_wait(boost::asio::use_awaitable);
    const Deadline soon = std::min(deadline, deadline_after(access.limits.default_timeout));
    const Result<std::uint64_t> seen =
        co_await read_index(access.database, ReadConsistency::linearizable, index, soon);
    is_there = seen.has_value();
  }
}

// Returns the data nodes that run and have applied `index`, as the leader sees them. One that has
// not reported yet, as just after an election, counts as being at 0.
boost::asio::awaitable<std::set<std::string>> nodes_at(Cluster& cluster, std::uint64_t index) {
  const Deadline deadline = deadline_after(kFollowTime);
  auto start = [&](Cluster::Callback<ClusterStatus> done) {
    cluster.status({.deadline = deadline}, std::move(done));
  };
  const Result<ClusterStatus> status =
      co_await await_result<ClusterStatus>(deadline, std::move(start));
  std::set<std::string> ids;
  if (!status) co_return ids;
  for (const NodeStatus& node : status->nodes) {
    const bool is_up = node.state == "running" || node.state == "starting";
    if (node.role != "witness" && is_up && node.applied_index >= index) ids.insert(node.id);
  }
  co_return ids;
}

// Each node restarts to put the content in place. The client's next request may need all of them.
boost::asio::awaitable<void> wait_for_nodes(Cluster& cluster, const std::set<std::string>& ids,
                                            std::uint64_t index) {
  const Deadline deadline = deadline_after(kFollowTime);
  boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
  while (std::chrono::steady_clock::now() < deadline) {
    const std::set<std::string> ready = co_await nodes_at(cluster, index);
    if (std::ranges::includes(ready, ids)) break;
    pause.expires_after(kInstallPause);
    co_await pause.async_wait(boost::asio::use_awaitable);
  }
}

}  // namespace

HandlerResult get_backup(const ServedDatabase& served, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {"consistency"});
  if (!parameters) co_return fail(parameters);
  const Result<ReadConsistency> consistency = backup_consistency(request);
  if (!consistency) co_return fail(consistency);
  if (!request.http_1_1)
    co_return needs_http_1_1(request, "A backup is streamed, which needs HTTP/1.1.");
  RequestSlot turn(served.backups, 1);
  if (!turn.is_acquired()) co_return busy("A backup");
  if (*consistency == ReadConsistency::linearizable) {
    const Deadline deadline = deadline_after(served.limits.core.default_timeout);
    const Result<std::uint64_t> index =
        co_await read_index(served.access.database, *consistency, 0, deadline);
    if (!index) co_return fail(index);
    const Result<std::uint64_t> reached =
        co_await read_index(served.access.database, ReadConsistency::local, *index, deadline);
    if (!reached) co_return fail(reached);
  }
  const fs::path path = with_suffix(served.file, ".backup");
  auto start = [&](Database::Callback<Position> done) {
    served.access.database.backup(path, CopyKind::plain, std::move(done));
  };
  const Result<Position> position =
      co_await await_result<Position>(Deadline::max(), std::move(start));
  if (!position) co_return fail(position);
  File file(path, O_RDONLY);
  std::error_code ignored;
  fs::remove(path, ignored);
  // Waiting for a leader may have taken a while. By now, this process knows of every removal that
  // the backup contains.
  if (auto permitted = co_await check_still_permitted(served.process.authenticator, request);
      !permitted)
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

HandlerResult post_restore(const ServedDatabase& served, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const RequestSlot turn(served.process.restores, 1);
  if (!turn.is_acquired()) co_return busy("A restore");
  // A database that replicates itself has no log, and refuses every record.
  if (served.process.uploads.log.empty()) {
    const Result<std::uint64_t> taken = co_await drop_chunks(served.access, request);
    if (!taken) co_return fail(taken);
  }
  Result<std::shared_ptr<RestoreUpload>> base = co_await receive_base(served.process, request);
  if (!base) co_return fail(base);
  const std::uint64_t bytes = (*base)->received();
  const std::set<std::string> running = co_await nodes_at(served.process.cluster, 0);
  const Result<std::uint64_t> index =
      co_await send_base(served.access, served.process.authenticator, request, std::move(*base));
  if (!index) {
    if (index.error().outcome == Outcome::not_applied) {
      [[maybe_unused]] const Result<std::uint64_t> dropped =
          co_await drop_chunks(served.access, request);
    }
    co_return fail(index);
  }
  co_await wait_for_content(served.access, *index);
  co_await wait_for_nodes(served.process.cluster, running, *index);
  co_return HttpResponse{.index = *index,
                         .body = to_text(JsonTree{{"index", *index}, {"bytes", bytes}})};
}

}  // namespace quorate
