#include "clients/mount/fuse_mount.hpp"

#include <system_error>

#include "clients/fuse/mount_point.hpp"
#include "clients/mount/fuse_request.hpp"

namespace quorate::mount {

Result<std::filesystem::path> prepare_empty_mount_point(const std::filesystem::path& directory) {
  if (auto available = fuse::check_fuse(true); !available) return fail(available);
  fuse::remove_dead_mount(directory);
  Result<std::filesystem::path> path = fuse::make_mount_point(directory);
  std::error_code error;
  if (!path || BareDirectory::is_unused(*path, error)) return path;
  return fuse::cannot_mount(
      path->string() +
      (error ? ": " + error.message() + "." : " is not empty, and a mount would hide its files."));
}

Result<void> mount_files(fuse::FuseSession& fuse, FuseFiles& files) {
  fuse_lowlevel_ops operations{};
  operations.init = [](void*, fuse_conn_info* kernel) { fuse::choose_page_cache(*kernel); };
  add_name_operations(operations);
  add_file_operations(operations);
  const fuse::SessionOptions options{.directory = files.context.directory,
                                     .allows_others = !files.users.empty(),
                                     .unmounts_when_killed = true};
  const Result<fuse_session*> mounted = fuse.mount(options, operations, &files);
  if (!mounted) return fail(mounted);
  fuse_session* const session = *mounted;
  files.session = session;
  // A connection that has the former file open must not combine its pages with the new WAL.
  files.directory.on_replacement([session](std::uint64_t entry) {
    fuse_lowlevel_notify_inval_inode(session, inode_of(entry, Part::database), 0, 0);
  });
  fuse.serve();
  return {};
}

}  // namespace quorate::mount
