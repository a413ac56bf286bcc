#include "server/api/admin/restore_fork.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "base/files/disk.hpp"
#include "server/api/admin/base_installation.hpp"
#include "server/http/async_waiting.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kReplacedFilePause{20};

// The client may have gone, so the log has it too.
Result<void> report(const std::string& lack) {
  spdlog::error("{}", lack);
  return fail(ErrorCode::io_error, lack);
}

}  // namespace

boost::asio::awaitable<Result<void>> RestoreFork::save() {
  saved_index_ = served_.access.database.applied_index();
  Result<std::string> fork = co_await fork_before_restore(services_, request_, served_.name);
  if (fork) {
    name_ = std::move(*fork);
    co_return Result<void>();
  }
  fork.error().outcome = Outcome::not_applied;
  fork.error().message =
      "Nothing was restored, because no fork of the present data could be saved. " +
      fork.error().message;
  co_return fail(fork);
}

void RestoreFork::watch(const RestoreEnd& end, Deadline deadline) {
  replaced_file_ = served_.process.uploads.log + ".replaced-" + to_string(end.token);
  std::promise<Result<bool>> written;
  is_file_written_ = written.get_future();
  served_.access.database.copy_before_restore(
      {.token = end.token,
       .saved_index = saved_index_,
       .target = replaced_file_,
       .deadline = deadline},
      [written = std::move(written)](Result<bool> result) mutable {
        written.set_value(std::move(result));
      });
}

boost::asio::awaitable<Result<void>> RestoreFork::add_later_writes() {
  if (!is_file_written_.valid()) co_return Result<void>();
  std::function<bool()> is_ready = [this] {
    return is_file_written_.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
  };
  // The node keeps the deadline, until it has begun the copy.
  co_await async_poll_until(SteadyTime::max(), kReplacedFilePause, std::move(is_ready));
  const Result<bool> is_written = is_file_written_.get();
  if (!is_written) {
    co_return report("The fork " + name_ + " may lack writes that arrived during the restore. " +
                     is_written.error().message);
  }
  if (!*is_written) co_return Result<void>();
  if (const Result<void> filled = co_await fill_again(); !filled) {
    co_return report("The fork " + name_ +
                     " lacks writes that arrived during the restore. The file " +
                     replaced_file_.string() + " on this node has them. " + filled.error().message);
  }
  std::ignore = system_disk().remove(replaced_file_);
  co_return Result<void>();
}

boost::asio::awaitable<Result<void>> RestoreFork::fill_again() {
  const Result<DatabaseInfo> info = co_await find_in_catalog(services_, request_, name_);
  if (!info) co_return fail(info);
  const Deadline deadline = deadline_after(services_.limits.core.default_timeout);
  const PendingBase::Target target;
  Result<PendingBase> base =
      co_await PendingBase::for_creation(services_.process, request_, target, deadline);
  if (!base) co_return fail(base);
  // A base is made in place, and the file must outlast a failure.
  PendingBase::Writer copy = [this](const std::filesystem::path& path) -> Result<void> {
    std::error_code error;
    if (std::filesystem::copy_file(replaced_file_, path, error)) return {};
    return fail(ErrorCode::io_error, "It cannot be copied: " + error.message() + ".");
  };
  if (auto made = co_await base->make(std::move(copy)); !made) co_return made;
  const ServedDatabases::Handle fork = services_.databases.serve(*info);
  const Result<std::uint64_t> index = co_await install_base(*fork, request_, *base);
  if (!index) co_return fail(index);
  co_return Result<void>();
}

}  // namespace quorate
