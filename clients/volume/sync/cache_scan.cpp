#include "clients/volume/sync/cache_scan.hpp"

#include "base/util/whole_number.hpp"

namespace quorate::volume {
namespace {

constexpr std::size_t kScanChunkBytes = 8 * kBlockBytes;
constexpr int kMaxScanSteps = 1'024;

}  // namespace

Result<bool> CacheScan::advance() {
  std::error_code error;
  if (!entries_) entries_.emplace(blocks_.directory(), error);
  for (int step = 0; step < kMaxScanSteps && !error; ++step) {
    if (file_) {
      read_chunk();
      continue;
    }
    if (*entries_ == std::filesystem::directory_iterator()) return true;
    open_file(**entries_, error);
    if (!error) entries_->increment(error);
  }
  if (!error) return false;
  return fail(ErrorCode::io_error, "Cannot use the cache " + blocks_.directory().string() + ": " +
                                       error.message() + ".");
}

void CacheScan::open_file(const std::filesystem::directory_entry& entry, std::error_code& error) {
  const std::string name = entry.path().filename().string();
  const std::optional<InodeId> inode = whole_number<InodeId>(name);
  if (inode && std::to_string(*inode) == name && entry.is_regular_file(error) &&
      entry.file_size(error) <= kMaxFileBytes) {
    place_ = {*inode, 0};
    if (file_.emplace(entry.path(), O_RDWR | O_NOFOLLOW).is_open()) return;
    file_.reset();
  }
  std::filesystem::remove(entry.path(), error);
}

void CacheScan::read_chunk() {
  const off_t data =
      ::lseek(file_->descriptor(), static_cast<off_t>(start_of_block(place_.number)), SEEK_DATA);
  bool is_readable = data >= 0 || errno == ENXIO;
  if (data >= 0) {
    place_.number = block_of_offset(static_cast<std::uint64_t>(data));
    is_readable = read_at(*file_, start_of_block(place_.number), kScanChunkBytes, chunk_);
    for (std::size_t at = 0; at < chunk_.size(); at += kBlockBytes, ++place_.number)
      blocks_.adopt(place_, std::string_view(chunk_).substr(at, kBlockBytes));
    if (is_readable && chunk_.size() == kScanChunkBytes) return;
  }
  file_.reset();
  if (!is_readable || blocks_.checksums().count(place_.inode) == 0) blocks_.remove(place_.inode);
}

}  // namespace quorate::volume
