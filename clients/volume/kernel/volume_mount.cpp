#include "clients/volume/kernel/volume_mount.hpp"

#include <utility>

#include "base/files/file.hpp"
#include "clients/fuse/mount_point.hpp"
#include "clients/volume/kernel/kernel_features.hpp"
#include "clients/volume/kernel/kernel_requests.hpp"

namespace quorate::volume {
namespace {

// A time in the future only shows that the clock was set back.
bool has_changed_since(const File& directory, timespec since) {
  const auto ordered = [](timespec time) { return std::pair(time.tv_sec, time.tv_nsec); };
  struct stat status = {};
  timespec now{};
  return directory.is_open() && ::fstat(directory.descriptor(), &status) == 0 &&
         ::clock_gettime(CLOCK_REALTIME, &now) == 0 && ordered(since) <= ordered(status.st_mtim) &&
         ordered(status.st_mtim) <= ordered(now);
}

}  // namespace

Result<std::filesystem::path> VolumeMount::prepare(const std::filesystem::path& directory) {
  if (auto available = fuse::check_fuse(::geteuid() != 0); !available) return fail(available);
  return fuse::make_mount_point(directory);
}

Result<void> VolumeMount::start(const std::filesystem::path& directory, VolumeCalls& calls,
                                PassedFiles::AskForBypass ask_for_bypass) {
  passed_.emplace(calls, std::move(ask_for_bypass));
  fuse_lowlevel_ops operations{};
  operations.init = choose_kernel_features;
  add_name_requests(operations);
  add_file_requests(operations);
  add_status_requests(operations);
  const fuse::SessionOptions options{.directory = directory,
                                     .allows_others = fuse::may_allow_others(),
                                     .checks_permissions = true};

  // Files get their times from this clock.
  timespec uncovered_at{};
  ::clock_gettime(CLOCK_REALTIME_COARSE, &uncovered_at);
  const bool was_covered = fuse::has_dead_mount(directory);
  if (was_covered) fuse::detach_mount(directory);
  const File beneath(directory, O_PATH);
  const Result<fuse_session*> session = session_.mount(options, operations, &*passed_);
  if (!session) return fail(session);
  if (was_covered && has_changed_since(beneath, uncovered_at)) {
    session_.unmount();
    return fuse::cannot_mount(
        "a program has written to " + directory.string() +
        " while it was not mounted. Stop that program, and move its files away.");
  }
  kernel_ = *session;
  if (choose_transport(kernel_)) passed_->set_device(session_.device());
  session_.serve();
  return {};
}

// A negative offset leaves the pages alone.
void VolumeMount::expire_status(InodeId inode) const {
  fuse_lowlevel_notify_inval_inode(kernel_, inode, -1, 0);
}

}  // namespace quorate::volume
