#include "clients/fuse/mount_point.hpp"

#include <linux/magic.h>
#include <spawn.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <sys/wait.h>

#include <array>
#include <fstream>
#include <sstream>
#include <system_error>

#include "base/files/file.hpp"
#include "clients/fuse/kernel_mounts.hpp"

namespace quorate::fuse {
namespace {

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

}  // namespace

std::unexpected<Error> cannot_mount(const std::string& why) {
  return fail(ErrorCode::io_error, "Cannot mount: " + why);
}

Result<void> check_fuse(bool needs_fusermount) {
  if (!File("/dev/fuse", O_RDWR).is_open()) {
    const int error = errno;
    return cannot_mount("/dev/fuse cannot be opened (" + std::generic_category().message(error) +
                        (error == EACCES
                             ? "). Its mode must let this user read and write it, as 0666 does."
                             : "). Load the kernel's module `fuse`. A container needs that device, "
                               "and the capability SYS_ADMIN."));
  }
  if (needs_fusermount && !run_fusermount("--version", ""))
    return cannot_mount("fusermount3 is missing. Install the package fuse3.");
  return {};
}

bool may_allow_others() {
  if (::geteuid() == 0) return true;
  std::ifstream settings("/etc/fuse.conf");
  // fusermount3 ignores a last line that has no end.
  for (std::string line; std::getline(settings, line) && !settings.eof();) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string word;
    if (words >> word && word == "user_allow_other" && !(words >> word)) return true;
  }
  return false;
}

bool has_dead_mount(const std::filesystem::path& directory) {
  return !File(directory, O_RDONLY | O_DIRECTORY).is_open() &&
         (errno == ENOTCONN || errno == ECONNABORTED) && is_quorate_mount(directory);
}

void remove_dead_mount(const std::filesystem::path& directory) {
  if (has_dead_mount(directory)) detach_mount(directory);
}

void detach_mount(const std::filesystem::path& directory) {
  // An application's own image has no fusermount3, and root needs none.
  if (!run_fusermount("-uzq", directory)) ::umount2(directory.c_str(), MNT_DETACH);
}

Result<std::filesystem::path> make_mount_point(const std::filesystem::path& directory) {
  std::error_code error;
  if (has_dead_mount(directory)) {
    // canonical() would ask the dead mount for its status.
    const File dead(directory, O_PATH);
    std::filesystem::path resolved =
        std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(dead.descriptor()), error);
    if (!error) return resolved;
  }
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
  return path;
}

}  // namespace quorate::fuse
