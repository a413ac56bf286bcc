#include "clients/fuse/kernel_mounts.hpp"

#include <mntent.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>

#include "base/files/file.hpp"
#include "clients/child/process_tree.hpp"

namespace quorate::fuse {

int kernel_mount_id(const std::filesystem::path& path) {
  constexpr std::string_view kField = "mnt_id:\t";
  const File directory(path, O_PATH);
  if (!directory.is_open()) return 0;
  std::array<char, 64> name{"/proc/self/fdinfo/"};
  std::to_chars(name.data() + std::strlen(name.data()), &name.back(), directory.descriptor());
  const int info = ::open(name.data(), O_RDONLY | O_CLOEXEC);
  if (info < 0) return 0;
  std::array<char, 256> bytes{};
  const ssize_t size = ::read(info, bytes.data(), bytes.size());
  ::close(info);
  const std::string_view text(bytes.data(), size < 0 ? 0 : static_cast<std::size_t>(size));
  int id = 0;
  if (const std::size_t at = text.find(kField); at != std::string_view::npos)
    std::from_chars(text.begin() + at + kField.size(), text.end(), id);
  return id;
}

std::optional<dev_t> device_at(const std::filesystem::path& path) {
  struct statx status = {};
  if (::statx(AT_FDCWD, path.c_str(), AT_STATX_DONT_SYNC, 0, &status) == 0)
    return makedev(status.stx_dev_major, status.stx_dev_minor);
  if (errno == ENOENT || errno == ENOTDIR) return 0;
  return std::nullopt;
}

bool is_quorate_mount(const std::filesystem::path& path) {
  const std::string start = std::to_string(kernel_mount_id(path)) + ' ';
  return child::line_after("/proc/self/mountinfo", start).contains(" - fuse.quorate ");
}

std::vector<MountedFileSystem> list_mounted() {
  std::vector<MountedFileSystem> all;
  const std::unique_ptr<FILE, int (*)(FILE*)> table(::setmntent("/proc/self/mounts", "re"),
                                                    ::endmntent);
  std::array<char, 2UL * PATH_MAX> texts{};
  for (mntent each{};
       table && ::getmntent_r(table.get(), &each, texts.data(), texts.size()) != nullptr;)
    all.push_back({.directory = each.mnt_dir,
                   .is_of_quorate = std::string_view(each.mnt_type) == "fuse.quorate"});
  return all;
}

}  // namespace quorate::fuse
