#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>

#include "base/files/directory_lock.hpp"
#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "base/util/waiting.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

int flags_of(Disk::Access access) {
  switch (access) {
    case Disk::Access::read: return O_RDONLY;
    case Disk::Access::write: return O_RDWR | O_CREAT;
    case Disk::Access::start_over: return O_RDWR | O_CREAT | O_TRUNC;
  }
  return O_RDONLY;
}

class SystemFile final : public DiskFile {
 public:
  SystemFile(fs::path path, Disk::Access access)
      : path_(std::move(path)), file_(path_, flags_of(access)) {}

  bool is_open() const { return file_.is_open(); }

  Result<std::uint64_t> size() const override {
    struct stat status{};
    if (::fstat(file_.descriptor(), &status) != 0) return file_error("measure", path_);
    return static_cast<std::uint64_t>(status.st_size);
  }

  Result<void> read(std::uint64_t at, std::size_t size, std::string& bytes) const override {
    if (!read_at(file_, at, size, bytes)) return file_error("read", path_);
    return {};
  }

  Result<void> write(std::uint64_t at, std::span<const std::string_view> parts) override {
    std::vector<std::string_view> left(parts.begin(), parts.end());
    while (true) {
      std::array<iovec, kMaxParts> chunks{};
      int count = 0;
      for (const std::string_view part : left) {
        if (!part.empty() && count < static_cast<int>(chunks.size()))
          chunks[count++] = {.iov_base = const_cast<char*>(part.data()), .iov_len = part.size()};
      }
      if (count == 0) return {};
      const ssize_t written =
          ::pwritev(file_.descriptor(), chunks.data(), count, static_cast<off_t>(at));
      if (written < 0 && errno == EINTR) continue;
      if (written < 0) return file_error("write", path_);
      at += static_cast<std::uint64_t>(written);
      auto done = static_cast<std::size_t>(written);
      for (std::string_view& part : left) {
        const std::size_t of_part = std::min(done, part.size());
        part.remove_prefix(of_part);
        done -= of_part;
      }
    }
  }

  Result<void> allocate(std::uint64_t at, std::uint64_t size) override {
    while (::fallocate(file_.descriptor(), FALLOC_FL_KEEP_SIZE, static_cast<off_t>(at),
                       static_cast<off_t>(size)) != 0) {
      if (errno == EOPNOTSUPP || errno == ENOSYS) break;
      if (errno != EINTR) return file_error("extend", path_);
    }
    return {};
  }

  Result<void> sync() override {
    if (::fdatasync(file_.descriptor()) != 0) return file_error("sync", path_);
    return {};
  }

  int descriptor() const override { return file_.descriptor(); }

 private:
  // Maximum number of parts per system call.
  static constexpr std::size_t kMaxParts = 4;

  const fs::path path_;
  const File file_;
};

class SystemDisk final : public Disk {
 public:
  Result<std::unique_ptr<DiskFile>> open(const fs::path& path, Access access) override {
    auto file = std::make_unique<SystemFile>(path, access);
    if (!file->is_open()) return file_error("open", path);
    return file;
  }

  std::optional<std::uint64_t> size_of(const fs::path& path) override {
    std::error_code absent;
    const std::uint64_t size = fs::file_size(path, absent);
    if (absent) return std::nullopt;
    return size;
  }

  Result<std::vector<std::string>> list(const fs::path& directory) override {
    std::vector<std::string> names;
    std::error_code error;
    for (const fs::directory_entry& file : fs::directory_iterator(directory, error))
      names.push_back(file.path().filename().string());
    if (error)
      return fail(ErrorCode::io_error,
                  "cannot list " + directory.string() + ": " + error.message());
    return names;
  }

  Result<void> rename(const fs::path& from, const fs::path& to) override {
    if (std::rename(from.c_str(), to.c_str()) != 0) return file_error("rename", from);
    return {};
  }

  Result<void> remove(const fs::path& path) override {
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return file_error("remove", path);
    return {};
  }

  Result<void> sync_directory(const fs::path& directory) override {
    return quorate::sync_directory(directory);
  }

  Result<std::shared_ptr<void>> lock_directory(const fs::path& directory) override {
    const auto deadline = std::chrono::steady_clock::now() + kLastOwnerLeaves;
    Result<std::shared_ptr<void>> lock;
    const auto is_decided = [&] {
      lock = DirectoryLock::try_take(directory, "process " + std::to_string(::getpid()));
      return !lock || *lock != nullptr;
    };
    if (poll_until(deadline, std::chrono::milliseconds(10), is_decided)) return lock;
    return fail(ErrorCode::io_error, "another process uses " + directory.string());
  }

 private:
  // A process that has just been killed keeps its locks until the system has cleaned it up.
  static constexpr std::chrono::seconds kLastOwnerLeaves{3};
};

}  // namespace

Disk& system_disk() {
  static SystemDisk disk;
  return disk;
}

}  // namespace quorate
