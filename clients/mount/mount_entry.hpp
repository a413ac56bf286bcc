// One database in the directory of a mount. It is fetched when it is first opened.
//
// Threads: any. Calls block, except for the constant ones.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>

#include "clients/cpp/database_list.hpp"
#include "clients/mount/mounted_database.hpp"

namespace quorate::mount {

// How often a standby asks whether the owner has stopped.
inline constexpr fuse::Millis kOwnerPause{100};

class MountEntry {
 public:
  MountEntry(const MountContext& context, const ListedDatabase& listed, std::uint64_t number)
      : context_(context),
        client_(context.link, listed.name, listed.id),
        number_(number),
        listed_bytes_(listed.bytes) {}

  const PageClient& client() const { return client_; }
  // Never used again within the mount.
  std::uint64_t number() const { return number_; }
  std::uint64_t listed_bytes() const { return listed_bytes_; }
  void note_listed_bytes(std::uint64_t bytes) { listed_bytes_ = bytes; }
  // Null until it has been opened.
  std::shared_ptr<MountedDatabase> database() const { return is_open_ ? database_ : nullptr; }

  // Brings the cache up to date, so that opening is quick. Precondition: it has not been opened.
  Result<void> prefetch();
  // Asks the cluster once whether a shared mount's login may write, and logs it if not.
  void warn_unless_writable();
  // Makes one attempt to own the database. Error: database_owned.
  Result<void> try_to_own();
  void disown(fuse::Clock::time_point deadline);
  // An exclusive mount first waits to own it, for kPatience at most.
  Result<std::shared_ptr<MountedDatabase>> open();

 private:
  Result<void> refresh();

  const MountContext& context_;
  const PageClient client_;
  const std::uint64_t number_;
  std::atomic<std::uint64_t> listed_bytes_;
  std::atomic<bool> has_checked_login_ = false;
  std::atomic<bool> is_owned_ = false;
  // Set once, before the flag.
  std::shared_ptr<MountedDatabase> database_;
  std::atomic<bool> is_open_ = false;
  // Held while the database is fetched. Guards the file.
  std::mutex fetching_;
  std::optional<FetchedFile> file_;
};

}  // namespace quorate::mount
