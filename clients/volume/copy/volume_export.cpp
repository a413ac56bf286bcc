#include "clients/volume/copy/volume_export.hpp"

#include <cerrno>

#include "base/util/random_number.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/copy/private_copy.hpp"
#include "clients/volume/copy/tree_saving.hpp"
#include "clients/volume/kernel/sqlite_recovery.hpp"

namespace quorate::volume {
namespace {

Result<VolumeState> fill_export(PatientLink& link, PathChoice& paths, const File& top,
                                const std::filesystem::path& work,
                                const std::atomic<bool>& is_cancelled) {
  const std::filesystem::path directory = work.parent_path();
  const Result<VolumeCache> cache = VolumeCache::open(work, work / "links");
  if (!cache) return fail(cache);
  if (::mkdir((work / "links").c_str(), S_IRWXU) != 0) return file_error("create", work);
  const File links(work / "links", O_RDONLY | O_DIRECTORY);
  if (!links.is_open()) return file_error("open", work);
  const Result<std::unique_ptr<DetachedTree>> fetched = fetch_private_copy(link, paths, *cache);
  if (!fetched) return fail(fetched);
  DetachedTree& copy = **fetched;
  VolumeState state = copy.tree().outbox().first_state();
  if (auto mended = prepare_sqlite_recovery(copy.tree()); !mended) return fail(mended);
  const OrErrno<struct stat> root = copy.tree().status(kRootInode);
  if (!root) return fail(ErrorCode::corrupt, "The volume has no top directory.");
  CopyProgress progress("export", state.files, state.bytes);
  const SavingTarget target{.directory = top,
                            .links = links,
                            .paths = paths,
                            .progress = progress,
                            .is_cancelled = is_cancelled};
  if (auto saved = save_tree(copy.tree(), target); !saved)
    return copy.shipper().cause(saved.error());
  // The shipper must be done with the cache before that is removed.
  if (!copy.shipper()->wait_for_all()) return copy.shipper().cause();
  if (::syncfs(top.descriptor()) != 0) return file_error("flush", directory);
  std::error_code error;
  std::filesystem::remove_all(work, error);
  errno = error.value();
  if (error) return file_error("remove", work);
  if (const OrErrno<void> saved = save_status(copy.tree(), *root, top); !saved) {
    errno = saved.error();
    return file_error("set the mode of", directory);
  }
  if (!top.sync()) return file_error("flush", directory);
  return state;
}

bool set_owner_and_mode(const File& file, uid_t user, mode_t mode) {
  return ::fchown(file.descriptor(), user, static_cast<gid_t>(-1)) == 0 &&
         ::fchmod(file.descriptor(), mode & ALLPERMS) == 0;
}

}  // namespace

Result<void> check_export_directory(const std::filesystem::path& directory) {
  if (::access(directory.c_str(), F_OK) != 0 && errno == ENOENT) return {};
  const Result<std::vector<std::string>> names = original_names(directory);
  if (!names) return fail(names);
  if (names->empty()) return {};
  return fail(ErrorCode::precondition_failed,
              directory.native() + " is not empty. Name an empty or a new directory.");
}

Result<VolumeState> export_volume(PatientLink& link, PathChoice paths,
                                  const std::filesystem::path& directory,
                                  const std::atomic<bool>& is_cancelled) {
  const bool is_new = ::mkdir(directory.c_str(), S_IRWXU) == 0;
  if (!is_new && errno != EEXIST) return file_error("create", directory);
  const File top(directory, O_RDONLY | O_DIRECTORY);
  struct stat before{};
  if (!top.is_open() || ::fstat(top.descriptor(), &before) != 0)
    return file_error("open", directory);
  if (auto empty = check_export_directory(directory); !empty) return fail(empty);
  if (!set_owner_and_mode(top, ::geteuid(), S_IRWXU))
    return file_error("keep other users out of", directory);
  // While it exists, the export is incomplete.
  const auto work = directory / ("quorate-export-incomplete-" + std::to_string(random_number()));
  Result<VolumeState> state = fill_export(link, paths, top, work, is_cancelled);
  if (state) return state;
  std::error_code ignored;
  std::filesystem::remove_all(work, ignored);
  if (!std::filesystem::is_empty(directory, ignored)) {
    ::mkdir(work.c_str(), S_IRWXU);
    state.error().message.insert(0, directory.native() + " is incomplete: ");
  } else if (is_new) {
    ::rmdir(directory.c_str());
  } else {
    set_owner_and_mode(top, before.st_uid, before.st_mode);
  }
  return state;
}

}  // namespace quorate::volume
