#include "clients/volume/copy/source_file.hpp"

#include <linux/limits.h>
#include <sys/xattr.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ranges>

#include "base/files/file.hpp"
#include "clients/volume/copy/mode_without_acl.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

constexpr off_t kSourceChunkBytes = 32 * kBlockBytes;

// A time beyond the years 1678 to 2262 becomes the nearest of them.
std::int64_t source_time_ns(const timespec& time) {
  constexpr std::int64_t kMaxSeconds = INT64_MAX / std::nano::den - 1;
  return std::clamp<std::int64_t>(time.tv_sec, -kMaxSeconds, kMaxSeconds) * std::nano::den +
         time.tv_nsec;
}

// If it returns false, errno says why.
bool read_source_attributes(const std::string& path, InodeRow& row) {
  std::array<char, XATTR_SIZE_MAX> buffer;
  const ssize_t length = ::llistxattr(path.c_str(), buffer.data(), buffer.size());
  if (length < 0) return errno == ENOTSUP;
  const std::string names(buffer.data(), static_cast<std::size_t>(length));
  for (const auto part : std::views::split(names, '\0')) {
    const std::string name(part.begin(), part.end());
    // A volume has no ACLs, and each host's policy labels its own mount.
    if (name.empty() || name.starts_with("system.") || name == "security.selinux") continue;
    const ssize_t size = ::lgetxattr(path.c_str(), name.c_str(), buffer.data(), buffer.size());
    if (size < 0) return false;
    row.attributes[name].assign(buffer.data(), static_cast<std::size_t>(size));
  }
  return true;
}

}  // namespace

bool SourceFile::is_unchanged(const struct stat& now) const {
  return now.st_dev == status.st_dev && now.st_ino == status.st_ino &&
         now.st_size == status.st_size &&
         source_time_ns(now.st_mtim) == source_time_ns(status.st_mtim) &&
         source_time_ns(now.st_ctim) == source_time_ns(status.st_ctim);
}

Result<InodeRow> SourceFile::read_row() const {
  InodeRow row{.mode = mode_without_acl(path, status.st_mode),
               .user = status.st_uid,
               .group = status.st_gid,
               .size = S_ISREG(status.st_mode) ? static_cast<std::uint64_t>(status.st_size) : 0,
               .accessed_ns = source_time_ns(status.st_atim),
               .modified_ns = source_time_ns(status.st_mtim)};
  std::error_code error;
  if (S_ISLNK(status.st_mode)) row.target = std::filesystem::read_symlink(path, error).native();
  errno = error.value();
  if (!error && read_source_attributes(path, row)) return row;
  return errno == ENOENT ? changed() : file_error("read", escaped_name(path));
}

Result<void> SourceFile::read_chunks(const ChunkVisitor& visit) const {
  const File file(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
  struct stat now{};
  if (!file.is_open() || ::fstat(file.descriptor(), &now) != 0)
    return file_error("read", escaped_name(path));
  if (!is_unchanged(now)) return changed();
  std::string chunk;
  for (off_t at = 0; at < status.st_size; at += kSourceChunkBytes) {
    const off_t data = ::lseek(file.descriptor(), at, SEEK_DATA);
    if (data < 0 && errno == ENXIO) break;
    if (data >= status.st_size) return changed();
    if (data > at) at = data - data % static_cast<off_t>(kBlockBytes);
    const auto offset = static_cast<std::uint64_t>(at);
    const auto size = static_cast<std::size_t>(std::min(kSourceChunkBytes, status.st_size - at));
    if (!read_at(file, offset, size, chunk)) return file_error("read", escaped_name(path));
    if (chunk.size() != size) return changed();
    if (auto visited = visit(offset, chunk); !visited) return visited;
  }
  return {};
}

std::unexpected<Error> SourceFile::refusal(std::string_view rest) const {
  return fail(ErrorCode::precondition_failed, escaped_name(path) + " " + std::string(rest));
}

std::unexpected<Error> SourceFile::changed() const {
  return refusal("has changed during the import. Stop the application, and repeat the command.");
}

}  // namespace quorate::volume
