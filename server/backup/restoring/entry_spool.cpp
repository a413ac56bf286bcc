#include "server/backup/restoring/entry_spool.hpp"

#include <fstream>

#include "base/files/file.hpp"
#include "core/cluster/database_info.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {
namespace {

constexpr std::size_t kSpoolMemoryBytes = 16UL * 1024 * 1024;

}  // namespace

Result<void> check_room_to_restore(const std::filesystem::path& directory, std::uint64_t bytes) {
  std::error_code unknown;
  if (std::filesystem::space(directory, unknown).available >=
      bytes + SpaceReserve::kCopiesLeaveBytes)
    return {};
  return fail(ErrorCode::disk_full, "There is no room to restore the database.");
}

EntrySpool::~EntrySpool() {
  std::error_code ignored;
  for (const auto& [id, spooled] : databases_) std::filesystem::remove(path_of(id), ignored);
}

Result<void> EntrySpool::add(const Entry& entry) {
  databases_[entry.database].entries.push_back(entry);
  bytes_in_memory_ += entry.bytes();
  return bytes_in_memory_ < kSpoolMemoryBytes ? Result<void>() : write_all();
}

Result<void> EntrySpool::write_all() {
  if (auto room = check_room_to_restore(directory_, bytes_in_memory_); !room) return room;
  for (auto& [id, spooled] : databases_) {
    if (spooled.entries.empty()) continue;
    const std::string frame = encode(LogFrame{.entries = std::exchange(spooled.entries, {})});
    std::ofstream file(path_of(id), std::ios::binary | std::ios::app);
    if (!(file << frame << std::flush)) return file_error("write", path_of(id));
    spooled.frames.push_back(frame.size());
  }
  bytes_in_memory_ = 0;
  return {};
}

Result<void> EntrySpool::drain(DatabaseId id,
                               const std::function<Result<void>(std::span<const Entry>)>& take) {
  const Spooled spooled = std::exchange(databases_[id], {});
  std::ifstream file(path_of(id), std::ios::binary);
  std::error_code ignored;
  std::filesystem::remove(path_of(id), ignored);
  for (const std::size_t size : spooled.frames) {
    std::string bytes(size, '\0');
    if (!file.read(bytes.data(), static_cast<std::streamsize>(size)))
      return file_error("read", path_of(id));
    const Result<LogFrame> frame = decode_log_frame(0, bytes);
    if (!frame) return fail(frame);
    if (auto taken = take(frame->entries); !taken) return taken;
  }
  return take(spooled.entries);
}

std::filesystem::path EntrySpool::path_of(DatabaseId id) const {
  return directory_ / ("entries-" + database_id_text(id));
}

}  // namespace quorate
