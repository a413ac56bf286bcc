#include "clients/volume/kernel/file_helper.hpp"

#include <sys/prctl.h>
#include <sys/socket.h>

#include <array>
#include <climits>
#include <cstdlib>

#include "base/files/file.hpp"
#include "base/files/owned_descriptor.hpp"
#include "clients/child/exec_arguments.hpp"
#include "clients/child/keeper_messages.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::milliseconds kHelperPollPause{1};
constexpr int kHelperSocket = STDIN_FILENO;

// The helper responds with an errno, unless the inode is 0.
struct HelperRequest {
  FileHelper::Job job = FileHelper::Job::write_back;
  // 0 only begins the write-back of all files.
  InodeId inode = 0;
  // From the volume's top.
  std::array<char, PATH_MAX> path = {};
};

int do_file_job(const File& top, const HelperRequest& request) {
  using Job = FileHelper::Job;
  const int access = request.job == Job::spoil_wal_index ? O_WRONLY : O_RDONLY;
  const OwnedDescriptor file(
      ::openat(top.descriptor(), request.path.data(), access | O_NOFOLLOW | O_NONBLOCK));
  struct stat status = {};
  if (!file.is_open() || ::fstat(file.get(), &status) != 0) return errno;
  if (status.st_ino != request.inode) return ESTALE;
  if (request.job == Job::evict) return ::posix_fadvise(file.get(), 0, 0, POSIX_FADV_DONTNEED);
  if (request.job == Job::spoil_wal_index) {
    // Both copies of its header: https://sqlite.org/walformat.html#the_wal_index_header
    constexpr std::array<char, 96> kBlankHeader{};
    return ::pwrite(file.get(), kBlankHeader.data(), kBlankHeader.size(), 0) < 0 ? errno : 0;
  }
  // On FUSE, syncfs() does not wait for the pages, but fsync() does.
  return ::fsync(file.get()) == 0 ? 0 : errno;
}

}  // namespace

int run_file_helper(const char* directory) {
  ::prctl(PR_SET_NAME, "write-back");
  for (HelperRequest request; ::recv(kHelperSocket, &request, sizeof(request), 0) > 0;) {
    // While it is open, the directory cannot be unmounted.
    const File top(directory, O_RDONLY | O_DIRECTORY);
    if (request.inode != 0) {
      child::send_message(kHelperSocket, top.is_open() ? do_file_job(top, request) : errno);
    } else if (top.is_open()) {
      ::syncfs(top.descriptor());
    }
  }
  return EXIT_SUCCESS;
}

std::string path_in_tree(VolumeTree& tree, InodeId inode) {
  std::string path;
  for (auto name = tree.name_of(inode); name && path.size() < PATH_MAX;
       name = tree.name_of(name->directory))
    path.insert(0, "/" + name->name);
  return "." + path;
}

// Other threads are running, so the child only makes system calls. Like the keeper, it has another
// name, a group of its own, and no signals.
Result<void> FileHelper::start(const std::filesystem::path& directory) {
  const child::ExecArguments arguments({"write-back", kFileHelperArgument, directory.native()});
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

bool FileHelper::has_ended() const {
  int unused = 0;
  return child::receive_message(socket_, unused) == child::Received::end;
}

// If the socket is full, the helper has enough to do.
void FileHelper::begin_write_back() const {
  child::send_message(socket_, HelperRequest(), MSG_DONTWAIT);
}

int FileHelper::run(Job job, InodeId inode, const std::string& path, SteadyTime deadline) const {
  HelperRequest request{.job = job, .inode = inode};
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
