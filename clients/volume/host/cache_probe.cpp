#include "clients/volume/host/cache_probe.hpp"

#include <spdlog/spdlog.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <system_error>

#include "base/files/file.hpp"
#include "clients/fuse/kernel_mounts.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::milliseconds kCacheProbePause{1'000};
constexpr std::chrono::milliseconds kStallCountPause{500};
constexpr std::chrono::milliseconds kMinCacheStall{3'000};
// A frozen file system may be on a busy device, so that time must count too.
constexpr int kBusyTimeShare = 8;
constexpr std::uintmax_t kMinFreeCacheBytes = 16UL * 1024 * 1024;
constexpr std::size_t kProbeBlockBytes = 4'096;
// Far from the block that is read, since a direct read flushes what it covers.
constexpr off_t kProbeWriteOffset = 65'536;

std::filesystem::path statistics_of_device(const std::filesystem::path& path) {
  const dev_t device = fuse::device_at(path).value_or(0);
  return "/sys/dev/block/" + std::to_string(major(device)) + ':' + std::to_string(minor(device)) +
         "/stat";
}

// Returns an errno, or 0. The write meets a file system that is frozen or read-only. The read
// bypasses the page cache, and so meets a device that hangs.
int use_probe_file(const std::filesystem::path& path) {
  alignas(kProbeBlockBytes) std::array<char, kProbeBlockBytes> block{};
  block.fill('.');
  const File file(path, O_WRONLY | O_CREAT | O_NOFOLLOW);
  if (!file.is_open()) return errno;
  const bool is_new = ::lseek(file.descriptor(), 0, SEEK_END) == 0;
  if ((is_new && ::pwrite(file.descriptor(), block.data(), block.size(), 0) < 0) ||
      ::pwrite(file.descriptor(), block.data(), 1, kProbeWriteOffset) < 0)
    return errno;
  // Not every file system has direct reads.
  const File direct(path, O_RDONLY | O_DIRECT | O_NOFOLLOW);
  const bool has_failed =
      direct.is_open() && ::pread(direct.descriptor(), block.data(), block.size(), 0) < 0;
  return has_failed && errno == EIO ? EIO : 0;
}

bool is_shortage(int error) {
  return std::ranges::count(std::array{ENOSPC, EDQUOT, EMFILE, ENFILE, ENOMEM, EINTR}, error) != 0;
}

}  // namespace

CacheProbe::CacheProbe(const std::filesystem::path& cache)
    : cache_(cache),
      statistics_(statistics_of_device(cache)),
      prober_(repeat_in_background([this](const std::stop_token&) { return probe(); })),
      counter_(repeat_in_background([this](const std::stop_token&) { return count_stall(); })) {}

std::string CacheProbe::problem() const {
  const int error = error_;
  if (error == 0 && stalled_for() < kMinCacheStall) return {};
  return "The disk of the cache " + cache_.string() +
         (error == 0 ? " does not respond."
                     : " fails: " + std::generic_category().message(error) + ".");
}

SteadyTime CacheProbe::probe() {
  is_probing_ = true;
  int error = use_probe_file(cache_ / "disk-probe");
  if (is_shortage(error)) error = 0;
  std::error_code unknown;
  const std::filesystem::space_info space = std::filesystem::space(cache_, unknown);
  is_full_ = !unknown && space.available < kMinFreeCacheBytes;
  if (error == 0) ++successes_;
  is_probing_ = false;
  if (error_.exchange(error) != error && error != 0) spdlog::warn("{}", problem());
  return SteadyTime::clock::now() + kCacheProbePause;
}

// It counts rounds, so that a process that was paused does not take its disk for stalled.
SteadyTime CacheProbe::count_stall() {
  const std::uint64_t successes = successes_;
  if (std::exchange(seen_successes_, successes) != successes) {
    stalled_for_ = std::chrono::milliseconds(0);
  } else if (error_ != 0) {
    stalled_for_ = stalled_for() + kStallCountPause;
  } else if (is_probing_) {
    stalled_for_ = stalled_for() + kStallCountPause / (is_device_busy() ? kBusyTimeShare : 1);
  }
  return SteadyTime::clock::now() + kStallCountPause;
}

// Whether it has completed requests since the last call, and has more to do. See
// https://docs.kernel.org/block/stat.html
bool CacheProbe::is_device_busy() {
  constexpr std::size_t kReads = 0;
  constexpr std::size_t kWrites = 4;
  constexpr std::size_t kInFlight = 8;
  std::array<std::uint64_t, kInFlight + 1> fields{};
  std::ifstream statistics(statistics_);
  for (std::uint64_t& field : fields) statistics >> field;
  const std::uint64_t completed = fields[kReads] + fields[kWrites];
  return std::exchange(completed_requests_, completed) != completed && fields[kInFlight] != 0;
}

}  // namespace quorate::volume
