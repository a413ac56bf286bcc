// GET /v1/backup, POST /v1/restore
#include <filesystem>
#include <memory>

#include "base/files/file.hpp"
#include "base/json/json_tree.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/admin/base_installation.hpp"
#include "server/api/admin/restore_fork.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/http/await_result.hpp"

namespace quorate {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kBackupChunkBytes = 512UL * 1024;
// Each is a whole copy on disk. `main` can always add its own.
constexpr std::size_t kMostBackups = 8;

// Streams a backup file. The file has already been unlinked and disappears with the descriptor.
class FileBody final : public BodyStream {
 public:
  FileBody(File file, RequestSlot turn, RequestSlot room)
      : turn_(std::move(turn)), room_(std::move(room)), file_(std::move(file)) {}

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
  RequestSlot room_;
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

Result<void> check_same_kind(const DatabaseInfo& target, const PendingBase& base) {
  if (target.is_volume == base.is_volume()) return {};
  return fail(ErrorCode::malformed_request,
              std::string(target.is_volume ? "The database is a volume, and the file is not."
                                           : "The file is a volume, and the database is not.") +
                  " Nothing was changed. Import the file as a new database.");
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
  if (!turn.is_acquired())
    co_return fail(ErrorCode::overloaded, "A backup is already in progress.");
  RequestSlot room(served.process.backups, kMostBackups + served.files.own_slots);
  if (!room.is_acquired())
    co_return fail(ErrorCode::overloaded, "Too many backups are in progress. Retry shortly.");
  if (*consistency == ReadConsistency::linearizable) {
    if (auto current = co_await catch_up_locally(served.access); !current) co_return fail(current);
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
  const std::string name =
      served.files.download_name + "-" + std::to_string(position->index) + ".db";
  response.headers.emplace_back("Content-Disposition", "attachment; filename=\"" + name + '"');
  if (request.method != HttpMethod::head)
    response.stream = std::make_unique<FileBody>(std::move(file), std::move(turn), std::move(room));
  co_return response;
}

HandlerResult post_restore(const ClusterServices& services, const ServedDatabase& served,
                           const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  // A database that replicates itself has no log, and refuses every record.
  if (served.process.uploads.log.empty()) {
    const Result<std::uint64_t> taken = co_await drop_chunks(served.access, request);
    if (!taken) co_return fail(taken);
  }
  const WriteOptions options = default_options(served.limits.core, request);
  const Result<DatabaseInfo> info = co_await served.entry.describe(options);
  if (!info) co_return fail(info);
  const RequestSlot turn(served.restores, 1);
  if (!turn.is_acquired())
    co_return fail(ErrorCode::overloaded, "A restore is already in progress.");
  Result<PendingBase> base = PendingBase::for_restore(served.process, request,
                                                      {.policy = served.files.policy,
                                                       .own_slots = served.files.own_slots,
                                                       .max_bytes = info->max_bytes});
  if (!base) co_return fail(base);
  if (auto received = co_await base->receive(); !received) co_return fail(received);
  if (auto same = check_same_kind(*info, *base); !same) co_return fail(same);
  RestoreFork fork(services, served, request);
  if (auto saved = co_await fork.save(); !saved) co_return fail(saved);
  PendingBase::BeforeEnd watch = std::bind_front(&RestoreFork::watch, &fork);
  Result<std::uint64_t> index = co_await install_base(served, request, *base, std::move(watch));
  if (index || index.error().outcome != Outcome::not_applied) {
    Result<void> added = co_await fork.add_later_writes();
    if (!added && index) {
      added.error().outcome = Outcome::applied;
      added.error().message.insert(0, "The database was restored. ");
      co_return fail(added);
    }
  }
  if (!index) index.error().message += " The former data is in the database " + fork.name() + ".";
  if (!index) co_return fail(index);
  JsonTree body{{"index", *index}, {"bytes", base->source_bytes()}};
  body["fork"] = fork.name();
  co_return HttpResponse{.index = *index, .body = to_text(body)};
}

}  // namespace quorate
