#include "clients/volume/kernel/mapping_writer.hpp"

#include <sys/prctl.h>
#include <sys/socket.h>

#include <array>
#include <climits>
#include <cstdlib>

#include "clients/fuse/exec_arguments.hpp"
#include "clients/fuse/keeper_messages.hpp"
#include "clients/volume/kernel/owned_descriptor.hpp"
#include "clients/volume/tree/escaped_name.hpp"
#include "core/storage/file.hpp"

namespace quorate::volume {
namespace {

// With the commit that follows, a change reaches the cluster well within a second.
constexpr std::chrono::milliseconds kWriteBackPause{250};
constexpr std::chrono::milliseconds kHelperPollPause{1};
constexpr int kHelperSocket = STDIN_FILENO;

// The helper responds with an errno, unless the inode is 0.
struct WriteBackRequest {
  // 0 only begins the write-back of all files.
  InodeId inode = 0;
  // From the volume's top.
  std::array<char, PATH_MAX> path = {};
};

// On FUSE, syncfs() does not wait for the pages, but fsync() does.
int sync_mapped_file(const File& top, const WriteBackRequest& request) {
  const OwnedDescriptor file(
      ::openat(top.descriptor(), request.path.data(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK));
  struct stat status = {};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) return errno;
  if (status.st_ino != request.inode) return ESTALE;
  return ::fsync(file.get()) == 0 ? 0 : errno;
}

// Returns "." for a file without a name.
std::string path_in_tree(VolumeTree& tree, InodeId inode) {
  std::string path;
  for (auto name = tree.name_of(inode); name && path.size() < PATH_MAX;
       name = tree.name_of(name->directory))
    path.insert(0, "/" + name->name);
  return "." + path;
}

}  // namespace

int run_mapping_writer(const char* directory) {
  ::prctl(PR_SET_NAME, "write-back");
  for (WriteBackRequest request; ::recv(kHelperSocket, &request, sizeof(request), 0) > 0;) {
    // While it is open, the directory cannot be unmounted.
    const File top(directory, O_RDONLY | O_DIRECTORY);
    if (request.inode != 0) {
      child::send_message(kHelperSocket, top.is_open() ? sync_mapped_file(top, request) : errno);
    } else if (top.is_open()) {
      ::syncfs(top.descriptor());
    }
  }
  return EXIT_SUCCESS;
}

// Other threads are running, so the child only makes system calls. Like the keeper, it has another
// name, a group of its own, and no signals.
Result<void> MappingWriter::start(const std::filesystem::path& directory) {
  const child::ExecArguments arguments({"write-back", kMappingWriterArgument, directory.native()});
  std::array<int, 2> sockets{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets.data()) != 0)
    return file_error("start a helper for", directory);
  socket_ = sockets[0];
  const OwnedDescriptor helpers_end(sockets[1]);
  const pid_t helper = ::fork();
  if (helper < 0) return file_error("start a helper for", directory);
  if (helper > 0) return {};
  sigset_t signals{};
  ::sigfillset(&signals);
  ::sigprocmask(SIG_SETMASK, &signals, nullptr);
  ::setpgid(0, 0);
  ::dup2(helpers_end.get(), kHelperSocket);
  ::closefrom(STDERR_FILENO + 1);
  arguments.execute("/proc/self/exe");
  ::_exit(EXIT_FAILURE);
}

Result<void> MappingWriter::tend() {
  const SteadyTime now = SteadyTime::clock::now();
  if (now < due_) return {};
  due_ = now + kWriteBackPause;
  if (int unused = 0; child::receive_message(socket_, unused) == child::Received::end) {
    return fail(ErrorCode::io_error,
                "The helper that writes back mapped files has ended, so this host stops.");
  }
  // If the socket is full, the helper has enough to do.
  if (!calls_.mappable_files().empty())
    child::send_message(socket_, WriteBackRequest(), MSG_DONTWAIT);
  return {};
}

Result<void> MappingWriter::finish(SteadyTime deadline) {
  Result<void> result;
  for (const InodeId inode : calls_.mappable_files()) {
    const int error = write_file(inode, deadline);
    if (error == 0 || !result) continue;
    const std::string path = escaped_name(path_in_tree(calls_.tree(), inode));
    errno = error;
    result = file_error("write back the mapped pages of", path);
  }
  return result;
}

// Without a command, programs may still rename and remove files.
int MappingWriter::write_file(InodeId inode, SteadyTime deadline) const {
  VolumeTree& tree = calls_.tree();
  int error = 0;
  for (std::string tried; !tree.is_local(inode);) {
    std::string path = path_in_tree(tree, inode);
    if (path == tried) return error;
    error = ask_helper(inode, path, deadline);
    if (error == 0) break;
    tried = std::move(path);
  }
  return 0;
}

int MappingWriter::ask_helper(InodeId inode, const std::string& path, SteadyTime deadline) const {
  WriteBackRequest request{.inode = inode};
  if (path.size() >= request.path.size()) return ENAMETOOLONG;
  path.copy(request.path.data(), path.size());
  const auto is_sent = [&] {
    return ::send(socket_, &request, sizeof(request), MSG_NOSIGNAL | MSG_DONTWAIT) >= 0 ||
           errno != EAGAIN;
  };
  int error = EPIPE;
  const auto has_response = [&] {
    return child::receive_message(socket_, error) != child::Received::nothing;
  };
  // A late response must not count for another file.
  const bool is_in_time = SteadyTime::clock::now() < deadline &&
                          poll_until(deadline, kHelperPollPause, is_sent) &&
                          poll_until(deadline, kHelperPollPause, has_response);
  return is_in_time ? error : ETIMEDOUT;
}

}  // namespace quorate::volume
