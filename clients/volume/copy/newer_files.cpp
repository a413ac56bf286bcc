#include "clients/volume/copy/newer_files.hpp"

#include <fmt/chrono.h>
#include <spdlog/spdlog.h>

#include "base/util/waiting.hpp"
#include "clients/cpp/whole_write.hpp"
#include "clients/volume/copy/detached_tree.hpp"
#include "clients/volume/copy/source_file.hpp"
#include "clients/volume/copy/tree_saving.hpp"
#include "clients/volume/kernel/sqlite_recovery.hpp"
#include "clients/volume/link/live_hosts.hpp"

namespace quorate::volume {
namespace {

std::filesystem::path unused_aside_path(const VolumeCache& cache) {
  const std::string first =
      fmt::format("set-aside-{:%Y%m%dT%H%M%SZ}", fmt::gmtime(std::time(nullptr)));
  std::filesystem::path path = cache.path / first;
  for (int number = 2; ::access(path.c_str(), F_OK) == 0; ++number)
    path = cache.path / (first + "-" + std::to_string(number));
  return path;
}

// Fills work/top, and moves that to the directory.
Result<void> save_newer_tree(std::unique_ptr<TreeReplica> replica,
                             const std::filesystem::path& work,
                             const std::filesystem::path& directory,
                             const std::atomic<bool>& is_cancelled) {
  for (const std::filesystem::path& each : {work, work / "top", work / "links"}) {
    if (::mkdir(each.c_str(), S_IRWXU) != 0) return file_error("create", each);
  }
  const File top(work / "top", O_RDONLY | O_DIRECTORY);
  const File links(work / "links", O_RDONLY | O_DIRECTORY);
  if (!top.is_open() || !links.is_open()) return file_error("open", work);
  replica->state.owner = {.mount = DetachedTree::kOwner};
  CopyProgress progress("set aside", replica->state.files, replica->state.bytes);
  DetachedTree copy(std::make_unique<VolumeTree>(
      std::move(replica), TreeOptions{.user = ::geteuid(), .group = ::getegid()}));
  if (auto prepared = prepare_sqlite_recovery(copy.tree()); !prepared) return prepared;
  const PathChoice all({});
  const SavingTarget target{.directory = top,
                            .links = links,
                            .paths = all,
                            .progress = progress,
                            .is_cancelled = is_cancelled,
                            .frees_space = false};
  if (auto saved = save_tree(copy.tree(), target); !saved) return saved;
  if (::syncfs(top.descriptor()) != 0 || ::rename((work / "top").c_str(), directory.c_str()) != 0)
    return file_error("create", directory);
  // Last, since the mode may forbid the move.
  const OrErrno<struct stat> root = copy.tree().status(kRootInode);
  if (!root || !save_status(copy.tree(), *root, top))
    spdlog::warn("{} lacks the mode or the owner of the volume's top.", directory.string());
  return {};
}

Result<void> copy_with_holes(const std::filesystem::path& from, const std::filesystem::path& to,
                             const std::atomic<bool>& is_cancelled) {
  SourceFile source{.path = from};
  if (::lstat(from.c_str(), &source.status) != 0) return file_error("read", from);
  if (!S_ISREG(source.status.st_mode)) return {};
  const File copy(to, O_WRONLY | O_CREAT | O_EXCL);
  if (!copy.is_open() || ::ftruncate(copy.descriptor(), source.status.st_size) != 0)
    return file_error("create", to);
  return source.read_chunks([&](std::uint64_t at, std::string_view bytes) -> Result<void> {
    if (is_cancelled) return fail(ErrorCode::shutting_down, "The host is stopping.");
    if (::lseek(copy.descriptor(), static_cast<off_t>(at), SEEK_SET) < 0 ||
        !write_whole(copy, bytes))
      return file_error("write", to);
    return {};
  });
}

// Fills work, and moves that to the directory. The cache keeps its files, so that the host fetches
// only what differs.
Result<void> save_numbered_files(const VolumeCache& cache, const std::filesystem::path& work,
                                 const std::filesystem::path& directory,
                                 const std::atomic<bool>& is_cancelled) {
  if (::mkdir(work.c_str(), S_IRWXU) != 0) return file_error("create", work);
  std::error_code error;
  for (std::filesystem::directory_iterator each(cache.files(), error), end; !error && each != end;
       each.increment(error)) {
    const std::filesystem::path& file = each->path();
    if (auto copied = copy_with_holes(file, work / file.filename(), is_cancelled); !copied)
      return copied;
  }
  errno = error.value();
  if (error) return file_error("read", cache.files());
  const File top(work, O_RDONLY | O_DIRECTORY);
  if (::syncfs(top.descriptor()) != 0 || ::rename(work.c_str(), directory.c_str()) != 0)
    return file_error("create", directory);
  return {};
}

Result<void> set_aside_newer_files(const HostNote& note, const std::atomic<bool>& is_cancelled) {
  const VolumeCache& cache = note.cache();
  const std::filesystem::path work = cache.path / "incomplete-set-aside";
  std::error_code ignored;
  std::filesystem::remove_all(work, ignored);
  Result<std::unique_ptr<TreeReplica>> replica = note.read_replica();
  if (!replica) return fail(replica);
  const std::filesystem::path directory = unused_aside_path(cache);
  const bool has_names = *replica != nullptr;
  const Result<void> saved =
      has_names ? save_newer_tree(std::move(*replica), work, directory, is_cancelled)
                : save_numbered_files(cache, work, directory, is_cancelled);
  std::filesystem::remove_all(work, ignored);
  if (!saved) return saved;
  spdlog::warn(
      "This host's former files may be newer than the volume. They are now in {}{}. Delete that "
      "directory when you no longer need it.",
      directory.string(),
      has_names ? "" : ", under numbers, because the host could not note their names");
  return sync_directory(cache.path);
}

// A restored cluster has either an owner that never reports, or a volume that was created again.
bool may_be_restored(const ClusterClient& cluster, const FoundVolume& volume,
                     const std::atomic<bool>& is_cancelled) {
  constexpr std::chrono::milliseconds kReportPause{250};
  const PageOwner& owner = volume.state.owner;
  if (owner.mount == 0) return volume.state.files == 0;
  bool is_live = false;
  // A new leader may not have heard from the owner yet.
  poll_until(std::chrono::steady_clock::now() + std::chrono::milliseconds(owner.lease_ms),
             kReportPause, [&] {
               is_live = is_live_owner(cluster, volume.address, owner.mount);
               return is_live || is_cancelled;
             });
  return !is_live;
}

bool may_have_newer_files(const HostNote& note, const ClusterClient& cluster,
                          const FoundVolume& volume, const std::atomic<bool>& is_cancelled) {
  std::error_code ignored;
  if (std::filesystem::is_empty(note.cache().files(), ignored)) return false;
  const HostNote::Verdict verdict = note.judge(volume.state);
  // Hosts of 0.5 write none.
  if (verdict == HostNote::Verdict::no_note) return may_be_restored(cluster, volume, is_cancelled);
  return verdict == HostNote::Verdict::may_be_newer;
}

}  // namespace

Result<void> keep_newer_files(const HostNote& note, const ClusterClient& cluster,
                              const FoundVolume& volume, const std::atomic<bool>& is_cancelled) {
  const bool may_be_newer = may_have_newer_files(note, cluster, volume, is_cancelled);
  if (is_cancelled) return fail(ErrorCode::shutting_down, "The host is stopping.");
  if (may_be_newer) {
    spdlog::info("The volume may have gone back to an earlier state. Setting the files aside.");
    if (const Result<void> kept = set_aside_newer_files(note, is_cancelled); !kept) {
      return fail(
          kept.error().code,
          "The cache " + note.cache().path.string() +
              " may have newer files than the restored volume, and they cannot be set aside. " +
              kept.error().message +
              " Mend that and start the host again, or name another cache with --cache.");
    }
  }
  if (note.write(HostNote::Kind::settled, volume.state)) return {};
  // A host whose cache is full still starts, but the former note must not outlast its files.
  note.remove();
  return {};
}

}  // namespace quorate::volume
