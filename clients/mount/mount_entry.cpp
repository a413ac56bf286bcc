#include "clients/mount/mount_entry.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "base/util/error_reason.hpp"
#include "base/util/waiting.hpp"

namespace quorate::mount {

Result<void> MountEntry::prefetch() {
  const std::lock_guard lock(fetching_);
  return refresh();
}

// Nothing has the file open, so after a restore it simply takes the new pages.
Result<void> MountEntry::refresh() {
  if (file_) {
    Result<void> done = file_->refresh(client_);
    if (!done) file_.reset();
    if (done || done.error().reason != ErrorReason::database_replaced) return done;
  }
  Result<FetchedFile> file = FetchedFile::open(client_, context_.cache / (client_.id() + ".db"));
  if (!file) return fail(file);
  if (auto done = file->refresh(client_); !done) return done;
  file_.emplace(std::move(*file));
  return {};
}

// Releasing a lock that nobody holds changes nothing, but requires the permission to write.
void MountEntry::warn_unless_writable() {
  constexpr fuse::Millis kCheckTime{500};
  if (context_.mode != MountMode::shared || has_checked_login_.exchange(true)) return;
  const PageStepHead head{.action = PageAction::release,
                          .mount = context_.lease.owner().mount,
                          .lock = random_number() | 1U};
  const Result<PageOutcome> released = client_.try_step({.head = head}, kCheckTime);
  if (released || released.error().code != ErrorCode::not_permitted) return;
  spdlog::warn(
      "{}: this login may not write, so each write will get \"disk I/O error\". Log in as an admin "
      "of the database, or mount with --read-only.",
      client_.name());
}

Result<void> MountEntry::try_to_own() {
  if (is_owned_) return {};
  if (!context_.lease.is_valid())
    return fail(ErrorCode::node_unavailable, "The leader has not confirmed the lease.");
  if (auto owned = client_.own(context_.lease.owner()); !owned) return owned;
  is_owned_ = true;
  context_.lease.rely_on_it();
  return {};
}

void MountEntry::disown(fuse::Clock::time_point deadline) {
  if (!is_owned_.exchange(false)) return;
  const Result<void> released = client_.disown(context_.lease.owner().mount, deadline);
  if (released || is_gone(released.error())) return;
  spdlog::warn("{}: it stays owned until another mount takes over, or `quorate db release`: {}",
               client_.name(), released.error().message);
}

Result<std::shared_ptr<MountedDatabase>> MountEntry::open() {
  if (auto opened = database()) return opened;
  const std::lock_guard lock(fetching_);
  if (auto opened = database()) return opened;
  context_.bare_directory.block(client_.name());
  if (context_.mode == MountMode::exclusive) {
    const auto attempt = [this] { return try_to_own(); };
    const auto may_change = [](const Error& error) {
      return may_pass(error) || error.reason == ErrorReason::database_owned;
    };
    const Result<void> owned =
        retry_until(fuse::Clock::now() + fuse::kPatience, kOwnerPause, attempt, may_change);
    if (!owned) return fail(owned);
  }
  if (auto fetched = refresh(); !fetched || !file_) return fail(fetched);
  Result<std::shared_ptr<MountedDatabase>> opened =
      MountedDatabase::create(context_, client_, std::move(*file_));
  file_.reset();
  if (!opened) return opened;
  database_ = *opened;
  is_open_ = true;
  return opened;
}

}  // namespace quorate::mount
