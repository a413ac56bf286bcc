#include "server/backup/stores/directory_store.hpp"

#include <algorithm>
#include <cerrno>
#include <fstream>

#include "base/files/disk.hpp"
#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"
#include "core/storage/space_reserve.hpp"
#include "server/cluster/file_access.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// What is being written. If that is interrupted, the process's next file takes its place.
constexpr std::string_view kPartial = ".partial";
constexpr std::chrono::hours kAbandonedAfter{24};

}  // namespace

Result<void> DirectoryStore::put(const std::string& name, std::string_view bytes) {
  const fs::path path = directory_ / name;
  const fs::path partial = path.parent_path() / (own_name_ + std::string(kPartial));
  std::error_code error = create_durable_directories(path.parent_path());
  if (error == std::errc::read_only_file_system) {
    if (auto allowed = check_writable(path); !allowed) return allowed;
  }
  if (error) {
    return fail(ErrorCode::io_error,
                "cannot create " + path.parent_path().string() + ": " + error.message());
  }
  if (fs::space(path.parent_path(), error).available <
      bytes.size() + SpaceReserve::kCopiesLeaveBytes)
    return fail(ErrorCode::disk_full, "the disk of " + directory_.string() + " is nearly full");
  auto file = system_disk().open(partial, Disk::Access::start_over);
  if (!file) {
    // That names the remedy too.
    const Result<void> allowed = check_writable(path);
    return allowed ? fail(file) : allowed;
  }
  Result<void> written = (*file)->write(0, bytes);
  if (written) written = (*file)->sync();
  if (!written) {
    fs::remove(partial, error);
    return written;
  }
  fs::rename(partial, path, error);
  if (error)
    return fail(ErrorCode::io_error, "cannot create " + path.string() + ": " + error.message());
  return sync_directory(path.parent_path());
}

Result<std::string> DirectoryStore::get(const std::string& name) {
  std::ifstream file(directory_ / name, std::ios::binary);
  if (!file && errno != ENOENT) return file_error("read", directory_ / name);
  if (!file)
    return fail(ErrorCode::not_found, "There is no file " + (directory_ / name).string() + ".");
  std::string bytes;
  std::error_code unknown;
  if (const auto size = fs::file_size(directory_ / name, unknown); !unknown) bytes.reserve(size);
  for (std::string chunk(64UL * 1024, '\0'); file; bytes.append(chunk, 0, file.gcount()))
    file.read(chunk.data(), std::ssize(chunk));
  if (!file.bad()) return bytes;
  return fail(ErrorCode::io_error, "cannot read " + (directory_ / name).string());
}

Result<std::vector<std::string>> DirectoryStore::list(const std::string& prefix) {
  std::vector<std::string> names;
  std::error_code error;
  if (!fs::exists(directory_, error) && !error) return names;
  if (auto allowed = check_readable(directory_); !allowed) return fail(allowed);
  // Others may have directories there that only they can read, such as lost+found.
  constexpr auto kOptions = fs::directory_options::skip_permission_denied;
  fs::recursive_directory_iterator file(directory_, kOptions, error);
  for (; !error && file != fs::recursive_directory_iterator(); file.increment(error)) {
    std::string name = file->path().lexically_relative(directory_).string();
    if (const std::string inside = name + '/';
        !prefix.starts_with(databases_directory_in(inside))) {
      file.disable_recursion_pending();
      continue;
    }
    std::error_code gone;
    if (!file->is_regular_file(gone) || !name.starts_with(prefix)) continue;
    if (!name.ends_with(kPartial))
      names.push_back(std::move(name));
    else if (fs::file_time_type::clock::now() - file->last_write_time(gone) > kAbandonedAfter)
      fs::remove(file->path(), gone);
  }
  if (error)
    return fail(ErrorCode::io_error, "cannot list " + directory_.string() + ": " + error.message());
  std::ranges::sort(names);
  return names;
}

Result<void> DirectoryStore::remove(const std::string& name) {
  std::error_code error;
  fs::remove(directory_ / name, error);
  if (!error) return {};
  return fail(ErrorCode::io_error,
              "cannot remove " + (directory_ / name).string() + ": " + error.message());
}

}  // namespace quorate
