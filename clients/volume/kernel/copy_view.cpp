#include "clients/volume/kernel/copy_view.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>

#include <atomic>
#include <cstdlib>
#include <future>
#include <memory>
#include <thread>

#include "base/files/file.hpp"
#include "clients/fuse/libfuse.hpp"

namespace quorate::volume {
namespace {

// A view lasts for seconds, and the copy changes beneath it.
constexpr double kViewCacheSeconds = 1;
constexpr int kViewPollMs = 20;

CopyReader& viewed_files(fuse_req_t request) {
  return *static_cast<CopyReader*>(fuse_req_userdata(request));
}

void view_lookup(fuse_req_t request, fuse_ino_t directory, const char* name) {
  const OrErrno<struct stat> found = viewed_files(request).find(directory, name);
  if (!found) return void(fuse_reply_err(request, found.error()));
  fuse_entry_param entry{};
  entry.ino = found->st_ino;
  entry.attr = *found;
  entry.attr_timeout = entry.entry_timeout = kViewCacheSeconds;
  fuse_reply_entry(request, &entry);
}

void view_status(fuse_req_t request, fuse_ino_t inode, fuse_file_info* /*info*/) {
  const OrErrno<struct stat> found = viewed_files(request).status(inode);
  if (!found) return void(fuse_reply_err(request, found.error()));
  fuse_reply_attr(request, &*found, kViewCacheSeconds);
}

void view_link(fuse_req_t request, fuse_ino_t inode) {
  const OrErrno<std::string> target = viewed_files(request).read_link(inode);
  if (!target) return void(fuse_reply_err(request, target.error()));
  fuse_reply_readlink(request, target->c_str());
}

void view_read(fuse_req_t request, fuse_ino_t inode, std::size_t size, off_t offset,
               fuse_file_info* /*info*/) {
  const OrErrno<std::string> bytes =
      viewed_files(request).read(inode, static_cast<std::uint64_t>(offset), size);
  if (!bytes) return void(fuse_reply_err(request, bytes.error()));
  fuse_reply_buf(request, bytes->data(), bytes->size());
}

void view_list(fuse_req_t request, fuse_ino_t directory, std::size_t size, off_t offset,
               fuse_file_info* /*info*/) {
  CopyReader& files = viewed_files(request);
  const OrErrno<std::vector<std::string>> names = files.names(directory);
  if (!names) return void(fuse_reply_err(request, names.error()));
  std::string reply(size, '\0');
  std::size_t used = 0;
  for (off_t at = offset; at < std::ssize(*names); ++at) {
    const std::string& name = names->at(static_cast<std::size_t>(at));
    const OrErrno<struct stat> found = files.find(directory, name);
    if (!found) continue;
    const std::size_t bytes =
        fuse_add_direntry(request, reply.data() + used, size - used, name.c_str(), &*found, at + 1);
    if (bytes > size - used) break;
    used += bytes;
  }
  fuse_reply_buf(request, reply.data(), used);
}

// The mount ends with the namespace. An unmount by its path could hit a later one.
Result<void> mount_for_this_thread(int device, const std::filesystem::path& directory) {
  const std::string options = fmt::format("fd={},rootmode=40000,user_id=0,group_id=0", device);
  if (::unshare(CLONE_NEWNS) != 0 ||
      ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0 ||
      ::mount("quorate-copy", directory.c_str(), "fuse", MS_RDONLY | MS_NOSUID | MS_NODEV,
              options.c_str()) != 0)
    return file_error("mount this host's copy on", directory);
  return {};
}

}  // namespace

Result<void> with_view_of_copy(CopyReader& files, const std::filesystem::path& directory,
                               const std::function<void()>& work) {
  fuse_lowlevel_ops operations{};
  operations.lookup = view_lookup;
  operations.getattr = view_status;
  operations.readlink = view_link;
  operations.read = view_read;
  operations.readdir = view_list;
  std::string name = "quorate";
  char* word = name.data();
  fuse_args arguments{.argc = 1, .argv = &word, .allocated = 0};
  const std::unique_ptr<fuse_session, void (*)(fuse_session*)> session(
      fuse_session_new(&arguments, &operations, sizeof(operations), &files), fuse_session_destroy);
  fuse_opt_free_args(&arguments);
  // The session closes it.
  const int device = session ? ::open("/dev/fuse", O_RDWR | O_CLOEXEC | O_NONBLOCK) : -1;
  if (device < 0 ||
      fuse_session_mount(session.get(), fmt::format("/dev/fd/{}", device).c_str()) != 0)
    return file_error("open", "/dev/fuse");
  std::promise<Result<void>> promised;
  std::future<Result<void>> mounting = promised.get_future();
  std::atomic<bool> is_done = false;
  const std::jthread worker([&] {
    const Result<void> own = mount_for_this_thread(device, directory);
    promised.set_value(own);
    if (own) work();
    is_done = true;
  });
  const Result<void> mounted = mounting.get();
  // NOLINTNEXTLINE(bugprone-invalid-enum-default-initialization): libfuse wants no flag.
  fuse_buf buffer{};
  while (mounted && !is_done) {
    pollfd waiting{.fd = device, .events = POLLIN, .revents = 0};
    if (::poll(&waiting, 1, kViewPollMs) <= 0) continue;
    if ((waiting.revents & POLLIN) == 0) break;
    if (fuse_session_receive_buf(session.get(), &buffer) > 0)
      fuse_session_process_buf(session.get(), &buffer);
  }
  // NOLINTNEXTLINE(cppcoreguidelines-no-malloc): libfuse has allocated it.
  std::free(buffer.mem);
  return mounted;
}

}  // namespace quorate::volume
