#include "clients/mount/fuse_mount.hpp"

#include <linux/magic.h>
#include <spawn.h>
#include <sys/vfs.h>
#include <sys/wait.h>

#include <array>
#include <string>
#include <system_error>
#include <thread>

#include "clients/fuse/kernel_mounts.hpp"
#include "clients/mount/fuse_request.hpp"

namespace quorate::mount {
namespace {

// A thread waits for each commit, and for each process that wants a write lock.
constexpr unsigned kMostFuseThreads = 1'024;
constexpr unsigned kMostIdleFuseThreads = 16;

std::unexpected<Error> cannot_mount(const std::string& why) {
  return fail(ErrorCode::io_error, "Cannot mount: " + why);
}

// Returns false if the program cannot be run.
bool run_fusermount(std::string option, std::string directory) {
  std::string name = "fusermount3";
  const std::array<char*, 4> arguments{name.data(), option.data(), directory.data(), nullptr};
  posix_spawn_file_actions_t actions{};
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  pid_t process = 0;
  const int error =
      posix_spawnp(&process, name.c_str(), &actions, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  if (error == 0) ::waitpid(process, nullptr, 0);
  return error == 0;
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

void choose_capabilities(void*, fuse_conn_info* kernel) {
  // With the writeback cache, a write would return before the mount has seen it. And the kernel's
  // cache has the only current copy of the WAL index, so it must never be dropped.
  kernel->want &= ~static_cast<unsigned>(FUSE_CAP_WRITEBACK_CACHE | FUSE_CAP_AUTO_INVAL_DATA);
  kernel->want |= kernel->capable & static_cast<unsigned>(FUSE_CAP_EXPLICIT_INVAL_DATA);
}

}  // namespace

Result<std::filesystem::path> FuseMount::prepare(const std::filesystem::path& directory) {
  if (!File("/dev/fuse", O_RDWR).is_open()) {
    const int error = errno;
    return cannot_mount("/dev/fuse cannot be opened (" + std::generic_category().message(error) +
                        (error == EACCES
                             ? "). Its mode must let this user read and write it, as 0666 does."
                             : "). Load the kernel's module `fuse`. A container needs that device, "
                               "and the capability SYS_ADMIN."));
  }
  if (!run_fusermount("--version", ""))
    return cannot_mount("fusermount3 is missing. Install the package fuse3.");
  if (!File(directory, O_RDONLY).is_open() && errno == ENOTCONN && is_quorate_mount(directory))
    run_fusermount("-uzq", directory);
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  std::filesystem::path path = error ? directory : std::filesystem::canonical(directory, error);
  if (error) return cannot_mount(directory.string() + ": " + error.message() + ".");
  struct stat own = {};
  struct stat parent = {};
  struct statfs system = {};
  if (::statfs(path.c_str(), &system) == 0 && system.f_type == FUSE_SUPER_MAGIC &&
      ::stat(path.c_str(), &own) == 0 && ::stat(path.parent_path().c_str(), &parent) == 0 &&
      own.st_dev != parent.st_dev)
    return cannot_mount(path.string() + " is mounted already.");
  if (BareDirectory::is_unused(path, error)) return path;
  return cannot_mount(path.string() + (error ? ": " + error.message() + "."
                                             : " is not empty, and a mount would hide its files."));
}

Result<void> FuseMount::start(FuseFiles& files) {
  const int unmounter = start_unmounter(files.context.directory);
  if (unmounter < 0) return cannot_mount("no process can be started.");
  fuse_lowlevel_ops operations{};
  operations.init = choose_capabilities;
  add_name_operations(operations);
  add_file_operations(operations);
  std::string name = "quorate";
  std::string options = "-ofsname=quorate,subtype=quorate";
  if (!files.users.empty()) options += ",allow_other";
  std::array<char*, 2> words{name.data(), options.data()};
  fuse_args arguments{.argc = words.size(), .argv = words.data(), .allocated = 0};
  fuse_session* const session =
      fuse_session_new(&arguments, &operations, sizeof(operations), &files);
  if (session == nullptr || fuse_session_mount(session, files.context.directory.c_str()) != 0)
    return cannot_mount("FUSE has refused " + files.context.directory.string() + ", see above.");
  directory_ = files.context.directory;
  kernel_id_ = kernel_mount_id(directory_);
  [[maybe_unused]] const ssize_t written = ::write(unmounter, &kernel_id_, sizeof(kernel_id_));
  files.session = session;
  // A connection that has the former file open must not combine its pages with the new WAL.
  files.directory.on_replacement([session](std::uint64_t entry) {
    fuse_lowlevel_notify_inval_inode(session, inode_of(entry, Part::database), 0, 0);
  });
  std::thread([this, session] {
    fuse_loop_config* const threads = fuse_loop_cfg_create();
    fuse_loop_cfg_set_max_threads(threads, kMostFuseThreads);
    fuse_loop_cfg_set_idle_threads(threads, kMostIdleFuseThreads);
    fuse_session_loop_mt(session, threads);
    fuse_loop_cfg_destroy(threads);
    has_ended_ = true;
  }).detach();
  return {};
}

// libfuse would close the device, while threads still use its descriptor.
void FuseMount::unmount() {
  if (!directory_.empty() && !has_ended() && kernel_mount_id(directory_) == kernel_id_)
    run_fusermount("-uzq", directory_);
}

}  // namespace quorate::mount
