#include "core/storage/log_epoch.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <string>
#include <string_view>
#include <vector>

#include "base/files/disk.hpp"
#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPrefix = "epoch.";
// The contents of an epoch's `state` file. Both have the same length, so that one replaces the
// other in place.
constexpr std::string_view kCurrent = "current\n";
constexpr std::string_view kOver = "over   \n";
// Maximum number of processes that begin an epoch at the same time.
constexpr int kMaxRivals = 1'000;
// Maximum number of attempts to read a segment that is still being written.
constexpr int kMaxReads = 10;
// Number of empty directories to keep, so that no epoch number is used twice.
constexpr std::uint64_t kKept = 32;

// Epoch 0 is a log without epochs, in the directory itself.
fs::path epoch_directory(const fs::path& directory, std::uint64_t number) {
  return number == 0 ? directory : directory / (std::string(kPrefix) + std::to_string(number));
}

std::unexpected<Error> failed(const fs::path& path, const std::error_code& error) {
  return fail(ErrorCode::io_error, "cannot use " + path.string() + ": " + error.message());
}

// Returns the highest epoch that is visible. On a network file system there may be later ones.
Result<std::uint64_t> latest_epoch(const fs::path& directory) {
  std::uint64_t latest = 0;
  std::error_code error;
  for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (!name.starts_with(kPrefix)) continue;
    std::uint64_t number = 0;
    std::from_chars(name.data() + kPrefix.size(), name.data() + name.size(), number);
    latest = std::max(latest, number);
  }
  if (error) return failed(directory, error);
  return latest;
}

Result<std::uint64_t> make_epoch(const fs::path& directory) {
  auto latest = latest_epoch(directory);
  if (!latest) return latest;
  for (std::uint64_t number = *latest + 1; number <= *latest + kMaxRivals; ++number) {
    const fs::path path = epoch_directory(directory, number);
    if (::mkdir(path.c_str(), 0755) == 0) {
      if (auto synced = sync_directory(directory); !synced) return fail(synced);
      return number;
    }
    if (errno != EEXIST) return file_error("create", path);
  }
  return fail(ErrorCode::io_error, "cannot begin an epoch in " + directory.string());
}

Result<void> write_state(const fs::path& epoch, std::string_view state, int flags) {
  const fs::path path = epoch / "state";
  const File file(path, flags | O_WRONLY);
  const bool written = file.is_open() && ::pwrite(file.descriptor(), state.data(), state.size(),
                                                  0) == static_cast<ssize_t>(state.size());
  if (!written || !file.sync()) return file_error("write", path);
  return {};
}

// The previous process may still be writing its last frame. A partial copy of it would look like a
// durable frame that was lost, so the file is read until it no longer changes.
Result<std::string> read_steady(const fs::path& path) {
  std::string before;
  for (int reads = 0; reads < kMaxReads; ++reads) {
    const auto file = system_disk().open(path, Disk::Access::read);
    if (!file) return fail(file);
    const auto size = (*file)->size();
    if (!size) return fail(size);
    std::string now;
    if (auto read = (*file)->read(0, *size, now); !read) return fail(read);
    if (reads > 0 && now == before) return now;
    before = std::move(now);
  }
  return fail(ErrorCode::io_error, path.string() + " is still being written");
}

Result<void> copy_last_segment(const fs::path& from, const fs::path& to) {
  const auto bytes = read_steady(from);
  if (!bytes) return fail(bytes);
  const auto copy = system_disk().open(to, Disk::Access::start_over);
  if (!copy) return fail(copy);
  if (auto written = (*copy)->write(0, *bytes); !written) return written;
  return (*copy)->sync();
}

// Only the last segment of a log is ever written to, so the others can be shared.
Result<void> copy_log(const fs::path& from, const fs::path& to) {
  std::vector<fs::path> segments;
  std::error_code error;
  for (fs::directory_iterator entry(from, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->path().filename() != "lock") segments.push_back(entry->path());
  }
  std::ranges::sort(segments);
  const fs::path part = with_suffix(to, ".part");
  if (!error) fs::create_directory(part, error);
  for (const fs::path& segment : segments) {
    if (error) break;
    const fs::path copy = part / segment.filename();
    if (segment == segments.back()) {
      if (auto copied = copy_last_segment(segment, copy); !copied) return copied;
      continue;
    }
    fs::create_hard_link(segment, copy, error);
    if (!error) continue;
    // Not every file system has hard links.
    error.clear();
    fs::copy_file(segment, copy, error);
    if (!error && !File(copy, O_RDWR).sync()) return file_error("write", copy);
  }
  if (error) return failed(from, error);
  if (auto synced = sync_directory(part); !synced) return synced;
  fs::rename(part, to, error);
  if (error) return failed(to, error);
  return sync_directory(directory_of(to));
}

void remove_former(const fs::path& directory, std::uint64_t current) {
  std::error_code ignored;
  for (std::uint64_t number = current; number-- > 0 && number + 2 * kKept > current;) {
    const fs::path epoch = epoch_directory(directory, number);
    const bool is_old = number != 0 && number + kKept < current;
    fs::remove_all(is_old ? epoch : epoch / "log", ignored);
    for (const char* rest : {"log.part", "log.reserve"}) fs::remove_all(epoch / rest, ignored);
  }
}

}  // namespace

Result<LogEpoch> LogEpoch::begin(const fs::path& directory) {
  std::error_code error = create_durable_directories(directory);
  if (error) return failed(directory, error);
  const auto number = make_epoch(directory);
  if (!number) return fail(number);
  LogEpoch epoch(epoch_directory(directory, *number));
  // Fails if a later epoch has already marked this one as over.
  if (auto done = write_state(epoch.directory_, kCurrent, O_CREAT | O_EXCL); !done)
    return fail(done);
  // Copies the latest complete log. A process that did not complete its copy has never said
  // anything, and finds out that its epoch is over before it would.
  for (std::uint64_t former = *number; former-- > 0;) {
    const fs::path before = epoch_directory(directory, former);
    if (former == 0 ? !fs::exists(before / "log", error) : !fs::exists(before, error)) continue;
    if (auto done = write_state(before, kOver, O_CREAT); !done) return fail(done);
    if (!fs::exists(before / "log", error)) continue;
    if (auto done = copy_log(before / "log", epoch.log()); !done) return fail(done);
    break;
  }
  if (auto own = epoch.check(); !own) return fail(own);
  remove_former(directory, *number);
  return epoch;
}

Result<void> LogEpoch::check() const {
  const fs::path path = directory_ / "state";
  const File file(path, O_RDONLY);
  std::string state;
  if (!file.is_open() && errno != ENOENT && errno != ESTALE) return file_error("read", path);
  if (file.is_open() && !read_at(file, 0, kCurrent.size(), state)) return file_error("read", path);
  if (state == kCurrent) return {};
  return fail(ErrorCode::node_unavailable, "another process has taken over the log in " +
                                               directory_of(directory_).string() + ".");
}

}  // namespace quorate
