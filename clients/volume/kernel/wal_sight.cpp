#include "clients/volume/kernel/wal_sight.hpp"

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Its page may be incomplete, which only its checksum shows.
bool has_whole_frame(const format::WalFile& wal, std::uint64_t frame,
                     const format::WalReader& read) {
  return read(wal.layout().all_of(frame).end - 1, 1).value_or("").size() == 1;
}

// An index without frames has new salts before the WAL has, or gets them afterwards.
bool fits_wal(const WalSight& sight, std::uint64_t frames, const format::WalFile& wal,
              const format::WalReader& read) {
  return frames == 0 || !obeys(VolumeRule::check_wal_index) ||
         (format::index_has_salts_of(wal.header(), sight.index_header) &&
          has_whole_frame(wal, frames - 1, read));
}

std::uint64_t end_of_tail(const format::WalFile& wal, std::uint64_t published,
                          const format::WalReader& read) {
  std::uint64_t end = published;
  for (std::uint64_t frame = published;; ++frame) {
    const std::string header = wal.frame_header(frame);
    if (format::field_at(header, 0) == 0 || !wal.has_salts(header)) return end;
    if (format::has_commit_mark(header) && has_whole_frame(wal, frame, read)) end = frame + 1;
  }
}

}  // namespace

std::string read_index_header(const format::WalReader& index) {
  return index ? index(0, format::kWalIndexHeaderBytes / 2).value_or("") : "";
}

OrErrno<WalSight> look_at_wal(const format::WalReader& wal, const format::WalReader& index,
                              bool wants_tail) {
  WalSight sight;
  // A restart resets the index before it changes the header, so an unchanged header fits it.
  for (bool is_first = true;; is_first = false) {
    OrErrno<std::string> header = wal(0, format::kWalHeaderBytes);
    if (!header) return std::unexpected(header.error());
    if (!is_first && *header == sight.header) break;
    sight.header = std::move(*header);
    sight.index_header = read_index_header(index);
  }
  const std::optional<format::WalFile> file = format::WalFile::parse(sight.header, wal);
  if (!file) return sight;
  const std::optional<std::uint32_t> frames = format::frames_in_first_copy(sight.index_header);
  sight.index_counts = frames && fits_wal(sight, *frames, *file, wal);
  sight.recoverable = sight.published = sight.index_counts ? *frames : 0;
  if (wants_tail || !sight.index_counts)
    sight.recoverable = end_of_tail(*file, sight.published, wal);
  if (file->error() != 0) return std::unexpected(file->error());
  return sight;
}

}  // namespace quorate::volume
