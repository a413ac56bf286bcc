#include "clients/volume/kernel/passed_files.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <system_error>
#include <utility>

#include "clients/volume/kernel/file_helper.hpp"
#include "clients/volume/kernel/shared_lock.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// Each change of the volume reads the index of each.
constexpr std::ptrdiff_t kMaxPassedWals = 8;
// It is copied while its opening waits.
constexpr std::int64_t kMaxAdoptedWalBytes = 64L * 1024 * 1024;
// SQLite would not hear of a lack of space.
constexpr std::uint64_t kMinFreeBytesToPass = 1024UL * 1024 * 1024;
// With the shipper's delay, that leaves a quarter of the promised 100 ms for the commit.
constexpr std::chrono::milliseconds kMirrorPause{25};

std::string why_not_passed(int error) {
  if (error == EPERM || error == ENOTTY || error == EINVAL || error == EOPNOTSUPP || error == ELOOP)
    return "passthrough requires root, Linux 6.9, and a cache that is not on overlayfs";
  return "the cache has failed: " + std::generic_category().message(error);
}

}  // namespace

std::shared_ptr<const BackingFile> PassedFiles::backing_of(InodeId inode) {
  if (!is_wanted()) return nullptr;
  const MutexLock lock(mutex_);
  const auto found = files_.find(inode);
  return found == files_.end() ? nullptr : found->second.backing;
}

format::WalReader PassedFiles::reader_of(InodeId inode) {
  std::shared_ptr<const BackingFile> backing = backing_of(inode);
  if (!backing) return nullptr;
  return std::bind_front(&BackingFile::read, std::move(backing));
}

InodeId PassedFiles::sibling_of(const FileName& name, std::string_view suffix,
                                std::string_view other_suffix) {
  if (!name.name.ends_with(suffix)) return 0;
  const std::string stem = name.name.substr(0, name.name.size() - suffix.size());
  const OrErrno<struct stat> status =
      calls_.tree().find(name.directory, stem + std::string(other_suffix));
  return status ? status->st_ino : 0;
}

std::shared_ptr<void> PassedFiles::claim_bypass(const FileHandle& handle, const FileName& name,
                                                std::uint32_t thread) {
  const InodeId database =
      handle.use.reads_and_writes ? sibling_of(name, format::kWalSuffix, "") : 0;
  if (database == 0) return nullptr;
  BypassPermit permit = ask_for_bypass_(static_cast<pid_t>(thread));
  if (permit.claim && holds_shared_lock(thread, format::database_of_wal(name.name), database))
    return std::move(permit.claim);
  const MutexLock lock(mutex_);
  report(handle.inode, fmt::format("one program {}. Others may bypass it",
                                   permit.claim ? "does not share its index" : permit.obstacle));
  return nullptr;
}

FileRoute PassedFiles::open(FileHandle& handle, std::uint32_t thread) {
  if (!is_wanted()) return {};
  const FileName name = calls_.tree().name_of(handle.inode).value_or(FileName{});
  const std::shared_ptr<void> claim = claim_bypass(handle, name, thread);
  const bool bypasses = claim != nullptr;
  const std::optional<Passed> file = join(handle.inode, name, bypasses);
  if (const InodeId wal = sibling_of(name, format::kWalIndexSuffix, format::kWalSuffix))
    calls_.mirrors().set_index(wal, reader_of(handle.inode));
  if (!file) return {};
  if (file->is_wal && bypasses) {
    handle.bypass_claim = claim;
    calls_.mirrors().follow(
        handle.inode, reader_of(handle.inode),
        reader_of(sibling_of(name, format::kWalSuffix, format::kWalIndexSuffix)));
  } else {
    calls_.mirrors().admit_reader(handle.inode);
  }
  return {.backing_id = file->backing->id(),
          .is_served = file->is_wal && !bypasses && handle.use.file != nullptr};
}

// Returns nullopt if the file is not passed, and stays so.
std::optional<PassedFiles::Passed> PassedFiles::join(InodeId inode, const FileName& name,
                                                     bool may_begin) {
  const MutexLock lock(mutex_);
  if (const auto found = files_.find(inode); found != files_.end()) {
    ++found->second.handles;
    return found->second;
  }
  const bool is_index =
      files_.contains(sibling_of(name, format::kWalIndexSuffix, format::kWalSuffix));
  if ((!may_begin && !is_index) || calls_.count_handles(inode) != 1) return std::nullopt;
  std::string obstacle = is_index ? "" : obstacle_for_wal(inode, name);
  OrErrno<std::shared_ptr<BackingFile>> backing;
  if (obstacle.empty()) backing = BackingFile::create(calls_.tree(), inode, device_);
  if (!backing) obstacle = why_not_passed(backing.error());
  if (!is_index || !obstacle.empty()) report(inode, obstacle);
  if (!obstacle.empty()) return std::nullopt;
  if (!thread_.joinable())
    thread_ = std::jthread(std::bind_front(&PassedFiles::catch_up_regularly, this));
  return files_[inode] = {.backing = std::move(*backing), .is_wal = !is_index, .handles = 1};
}

std::string PassedFiles::obstacle_for_wal(InodeId inode, const FileName& name) {
  VolumeTree& tree = calls_.tree();
  if (tree.is_local(inode)) return "it is local";
  if (std::ranges::count_if(files_, [](const auto& each) { return each.second.is_wal; }) >=
      kMaxPassedWals)
    return std::to_string(kMaxPassedWals) + " others bypass it";
  const InodeId index = sibling_of(name, format::kWalSuffix, format::kWalIndexSuffix);
  if (!files_.contains(index) && calls_.count_handles(index) != 0)
    return "another program has its index open";
  const OrErrno<struct stat> status = tree.status(inode);
  if (!status || status->st_size > kMaxAdoptedWalBytes) return "it was large when it was opened";
  const OrErrno<struct statvfs> space = tree.space();
  if (!space || space->f_bavail * space->f_frsize < kMinFreeBytesToPass)
    return "the volume has less than 1 GiB of room";
  return "";
}

void PassedFiles::report(InodeId file, const std::string& obstacle) {
  constexpr std::size_t kMaxSentences = 100;
  const std::string sentence =
      escaped_name(path_in_tree(calls_.tree(), file)) +
      (obstacle.empty() ? " bypasses FUSE." : " is written through FUSE, since " + obstacle + ".");
  if (reported_.size() < kMaxSentences && reported_.insert(sentence).second)
    spdlog::info("{}", sentence);
}

void PassedFiles::release(const FileHandle& handle) {
  if (!is_wanted()) return;
  if (handle.bypass_claim) calls_.mirrors().unfollow(handle.inode);
  const MutexLock lock(mutex_);
  const auto found = files_.find(handle.inode);
  if (found != files_.end() && --found->second.handles == 0) files_.erase(found);
}

// For commits that nobody waits for.
void PassedFiles::catch_up_regularly(const std::stop_token& stop) {
  while (!stop.stop_requested() && calls_.mirrors().catch_up())
    std::this_thread::sleep_for(kMirrorPause);
}

}  // namespace quorate::volume
