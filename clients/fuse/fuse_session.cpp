#include "clients/fuse/fuse_session.hpp"

#include <sys/vfs.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <thread>

#include "clients/fuse/kernel_mounts.hpp"
#include "clients/fuse/libfuse.hpp"
#include "clients/fuse/mount_point.hpp"

// tcmalloc's own interface. Builds with sanitizers have another allocator.
extern "C" {
// NOLINTNEXTLINE(readability-identifier-naming)
__attribute__((weak)) int MallocExtension_SetNumericProperty(const char* name, std::size_t value);
}

namespace quorate::fuse {
namespace {

// Each request that waits for the cluster or for a lock occupies a thread.
constexpr unsigned kMaxFuseThreads = 1'024;
constexpr unsigned kMaxIdleFuseThreads = 16;

// Requests go to the threads by turns, so the allocator's cache of each one fills slowly. Up to its
// own limit of 32 MiB, that takes hours and looks like a leak.
void limit_thread_caches() {
  constexpr std::size_t kBytesOfAll = 2UL * 1024 * 1024;
  if (MallocExtension_SetNumericProperty != nullptr)
    MallocExtension_SetNumericProperty("tcmalloc.max_total_thread_cache_bytes", kBytesOfAll);
}

// Starts a process that unmounts the directory if this one leaves it dead. libfuse's auto_unmount
// gives up if it looks while the kernel is still aborting the connection. Other threads are
// running, so the child only makes system calls. Returns a pipe that takes the kernel's id of the
// mount, or -1.
int start_unmounter(const std::filesystem::path& directory) {
  std::array<int, 2> life{};
  if (::pipe2(life.data(), O_CLOEXEC) != 0) return -1;
  if (const pid_t process = ::fork(); process != 0) {
    ::close(life[0]);
    return process > 0 ? life[1] : -1;
  }
  ::setpgid(0, 0);
  ::dup2(life[0], STDIN_FILENO);
  ::closefrom(STDOUT_FILENO);
  int id = 0;
  while (::read(STDIN_FILENO, &id, sizeof(id)) != 0) continue;
  if (id != 0 && id != kernel_mount_id(directory)) ::_exit(0);
  struct statfs system = {};
  if (::statfs(directory.c_str(), &system) != 0 && (errno == ENOTCONN || errno == ECONNABORTED))
    ::execlp("fusermount3", "fusermount3", "-uzq", directory.c_str(), nullptr);
  ::_exit(0);
}

}  // namespace

Result<fuse_session*> FuseSession::mount(const SessionOptions& options,
                                         const fuse_lowlevel_ops& operations, void* user_data) {
  int unmounter = -1;
  if (options.unmounts_when_killed) {
    unmounter = start_unmounter(options.directory);
    if (unmounter < 0) return cannot_mount("no process can be started.");
  }
  std::string name = "quorate";
  std::string flags = "-ofsname=quorate,subtype=quorate";
  if (options.allows_others) flags += ",allow_other";
  if (options.checks_permissions) flags += ",default_permissions";
  std::array<char*, 2> words{name.data(), flags.data()};
  fuse_args arguments{.argc = words.size(), .argv = words.data(), .allocated = 0};
  session_ = fuse_session_new(&arguments, &operations, sizeof(operations), user_data);
  if (session_ == nullptr || fuse_session_mount(session_, options.directory.c_str()) != 0)
    return cannot_mount("FUSE has refused " + options.directory.string() + ", see above.");
  directory_ = options.directory;
  kernel_id_ = kernel_mount_id(directory_);
  if (unmounter >= 0) {
    [[maybe_unused]] const ssize_t written = ::write(unmounter, &kernel_id_, sizeof(kernel_id_));
  }
  return session_;
}

void FuseSession::serve() {
  limit_thread_caches();
  std::thread([this] {
    fuse_loop_config* const threads = fuse_loop_cfg_create();
    fuse_loop_cfg_set_max_threads(threads, kMaxFuseThreads);
    fuse_loop_cfg_set_idle_threads(threads, kMaxIdleFuseThreads);
    fuse_session_loop_mt(session_, threads);
    fuse_loop_cfg_destroy(threads);
    has_ended_ = true;
  }).detach();
  file_system_ = device_at(directory_).value_or(0);
}

bool FuseSession::has_ended() const {
  const dev_t own = file_system_;
  if (own != 0 && device_at(directory_).value_or(own) != own) is_displaced_ = true;
  return has_ended_ || is_displaced_;
}

int FuseSession::device() const {
  return session_ == nullptr ? -1 : fuse_session_fd(session_);
}

// libfuse would close the device, while threads still use its descriptor.
void FuseSession::unmount() {
  if (!directory_.empty() && !has_ended_ && kernel_mount_id(directory_) == kernel_id_)
    detach_mount(directory_);
}

}  // namespace quorate::fuse
