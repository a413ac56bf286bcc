#include "server/api/admin/pending_base.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "base/util/random_number.hpp"
#include "base/util/running_digest.hpp"
#include "core/runtime/contention.hpp"
#include "server/http/async_waiting.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr std::size_t kMinBaseChunkBytes = 512UL * 1024;
constexpr std::size_t kMaxBaseChunkBytes = 2UL * 1024 * 1024;
constexpr std::chrono::seconds kInstallTime{30};
constexpr std::chrono::milliseconds kInstallPause{20};
// An upload keeps its slot for as long as it likes. So the first slot is only for restores of
// `main`, and the second only for creations. These share the others with all other restores.
constexpr std::size_t kFirstCreationSlot = 1;
constexpr std::size_t kFirstSharedSlot = 2;
static_assert(kFirstSharedSlot + 1 < UploadPlace::kBaseSlots);

// Each chunk costs every node two syncs, so a long file gets larger ones, unless the commits of
// other databases would wait for them.
std::size_t next_chunk_bytes(std::uint64_t sent_bytes) {
  const bool is_long = sent_bytes >= 2 * kMaxBaseChunkBytes;
  return is_long && !process_contention.exists() ? kMaxBaseChunkBytes : kMinBaseChunkBytes;
}

awaitable<Result<std::uint64_t>> send_record(Database& database, const HttpRequest& request,
                                             RestoreRecord record, Deadline deadline) {
  return await_call(database, &Database::restore, std::move(record),
                    {.deadline = deadline, .context = request.context});
}

// Returns the index that a read with these options sees.
awaitable<Result<std::uint64_t>> read_index(Database& database, ReadConsistency consistency,
                                            std::uint64_t min_index, Deadline deadline) {
  // Describing all tables can take long, so this names one that is never described.
  const Result<QueryResponse> answer = co_await await_call(
      database, &Database::query, {.kind = QueryKind::schema, .sql = "_cluster_meta"},
      {.consistency = consistency, .min_index = min_index, .deadline = deadline});
  if (!answer) co_return fail(answer);
  co_return answer->result.index;
}

}  // namespace

PendingBase::PendingBase(ServerProcess& process, const HttpRequest& request, Target target,
                         std::size_t number, RequestSlot slot, std::shared_ptr<RestoreUpload> file)
    : process_(process),
      request_(request),
      target_(target),
      worker_(process.bases.at(number).worker),
      slot_(std::move(slot)),
      file_(std::move(file)) {}

Result<PendingBase> PendingBase::begin(ServerProcess& process, const HttpRequest& request,
                                       Target target, std::size_t number, RequestSlot slot) {
  Result<std::shared_ptr<RestoreUpload>> file = RestoreUpload::begin(process.uploads, number);
  if (!file) return fail(file);
  return PendingBase(process, request, target, number, std::move(slot), std::move(*file));
}

Result<PendingBase> PendingBase::for_restore(ServerProcess& process, const HttpRequest& request,
                                             Target target) {
  for (std::size_t number = 0; number < process.bases.size(); ++number) {
    if (number >= target.own_slots && number < kFirstSharedSlot) continue;
    RequestSlot slot(process.bases.at(number).taken, 1);
    if (slot.is_acquired()) return begin(process, request, target, number, std::move(slot));
  }
  return fail(ErrorCode::overloaded,
              "Too many databases are being restored, forked or imported. Retry shortly.");
}

awaitable<Result<PendingBase>> PendingBase::for_creation(ServerProcess& process,
                                                         const HttpRequest& request, Target target,
                                                         Deadline deadline) {
  while (std::chrono::steady_clock::now() < deadline && !process.stopping) {
    for (std::size_t number = kFirstCreationSlot; number < process.bases.size(); ++number) {
      RequestSlot slot(process.bases.at(number).taken, 1);
      if (slot.is_acquired()) co_return begin(process, request, target, number, std::move(slot));
    }
    co_await async_sleep(kInstallPause);
  }
  co_return fail(ErrorCode::overloaded,
                 "Too many databases are being forked or imported. Retry shortly.");
}

Result<void> PendingBase::check_size(std::uint64_t bytes) const {
  if (target_.max_bytes == 0 || bytes <= target_.max_bytes) return {};
  if (bytes <= max_file_bytes({.max_bytes = target_.max_bytes, .is_volume = is_volume()}))
    return {};
  return fail(ErrorCode::limit_exceeded, ErrorReason::database_full,
              "The data is larger than the database's max_bytes of " +
                  std::to_string(target_.max_bytes) + ". Nothing was changed.");
}

awaitable<Result<void>> PendingBase::receive() {
  while (true) {
    const Result<std::string> bytes = co_await request_.upload->next();
    if (!bytes) co_return fail(bytes);
    if (bytes->empty()) break;
    if (auto written = file_->append(*bytes); !written) co_return written;
    if (auto fits = check_size(file_->received()); !fits) co_return fits;
  }
  if (file_->received() == 0)
    co_return fail(ErrorCode::malformed_request, "The body must be a database file; it is empty.");
  co_return co_await make(nullptr);
}

awaitable<Result<void>> PendingBase::copy(const DatabaseAccess& source) {
  if (auto current = co_await catch_up_locally(source); !current) co_return current;
  auto start = [&](Database::Callback<Position> done) {
    source.database.backup(file_->vacate(), CopyKind::plain, std::move(done));
  };
  const Result<Position> copied =
      co_await await_result<Position>(Deadline::max(), std::move(start));
  if (!copied) co_return fail(copied);
  if (auto fits = check_size(file_->size()); !fits) co_return fits;
  co_return co_await make(nullptr);
}

// The request waits however long this takes, so the thread may use its members.
awaitable<Result<void>> PendingBase::make(Writer write) {
  auto start = [&](Database::Callback<void> done) {
    worker_ = std::jthread([this, &write, done = std::move(done)]() mutable {
      Result<void> made = write ? write(file_->vacate()) : Result<void>();
      source_bytes_ = file_->size();
      if (made) made = file_->make_base(target_.policy);
      done(std::move(made));
    });
  };
  const Result<void> made = co_await await_result<void>(Deadline::max(), std::move(start));
  co_return made ? check_size(file_->size()) : made;
}

// Returns the record that completes the restore.
awaitable<Result<RestoreEnd>> PendingBase::send_chunks(const DatabaseAccess& access) {
  RunningDigest digest;
  while (true) {
    Result<std::string> bytes = file_->read(digest.size(), next_chunk_bytes(digest.size()));
    if (!bytes) co_return fail(bytes);
    if (bytes->empty()) break;
    RestoreRecord chunk{.offset = digest.size(), .bytes = std::move(*bytes)};
    digest.add(chunk.bytes.data(), chunk.bytes.size());
    const Deadline deadline = deadline_after(access.limits.default_timeout);
    Result<std::uint64_t> sent =
        co_await send_record(access.database, request_, std::move(chunk), deadline);
    if (sent) continue;
    // Whatever happened to the chunk, the database is unchanged.
    sent.error().outcome = Outcome::not_applied;
    co_return fail(sent);
  }
  co_return RestoreEnd{.token = {random_number(), random_number()},
                       .total_bytes = digest.size(),
                       .digest = digest.digest()};
}

awaitable<Result<std::uint64_t>> PendingBase::send(const DatabaseAccess& access,
                                                   BeforeEnd before_end) {
  const Result<RestoreEnd> end = co_await send_chunks(access);
  // The nodes may need its space next.
  file_.reset();
  if (!end) co_return fail(end);
  if (auto permitted = co_await check_still_permitted(process_.authenticator, request_); !permitted)
    co_return fail(permitted);
  const Deadline deadline = deadline_after(access.limits.max_timeout);
  if (before_end) before_end(*end, deadline);
  co_return co_await send_record(access.database, request_, {.end = *end}, deadline);
}

awaitable<Result<std::uint64_t>> drop_chunks(const DatabaseAccess& access,
                                             const HttpRequest& request) {
  const Deadline deadline = deadline_after(access.limits.default_timeout);
  co_return co_await send_record(access.database, request, RestoreRecord{}, deadline);
}

awaitable<Result<void>> catch_up_locally(const DatabaseAccess& access) {
  const Deadline deadline = deadline_after(access.limits.default_timeout);
  const Result<std::uint64_t> index =
      co_await read_index(access.database, ReadConsistency::linearizable, 0, deadline);
  if (!index) co_return fail(index);
  const Result<std::uint64_t> reached =
      co_await read_index(access.database, ReadConsistency::local, *index, deadline);
  if (!reached) co_return fail(reached);
  co_return Result<void>();
}

awaitable<void> wait_for_content(const DatabaseAccess& access, std::uint64_t index) {
  const Deadline deadline = deadline_after(kInstallTime);
  bool is_over = false;
  while (!is_over && std::chrono::steady_clock::now() < deadline) {
    co_await async_sleep(kInstallPause);
    const Deadline soon = std::min(deadline, deadline_after(access.limits.default_timeout));
    Result<std::uint64_t> seen =
        co_await read_index(access.database, ReadConsistency::linearizable, index, soon);
    if (seen) seen = co_await read_index(access.database, ReadConsistency::leader, index, soon);
    is_over = seen || seen.error().reason == ErrorReason::unknown_database;
  }
}

}  // namespace quorate
