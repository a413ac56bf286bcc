// One state of a volume, in a database file that another connection may write to meanwhile. A
// database without tables counts as an empty volume.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "engines/sqlite/diff/database_image.hpp"
#include "engines/sqlite/volumes/volume_reader.hpp"

namespace quorate::diff {

using volume::InodeId;
using volume::InodeRow;

// A path has at most so many parts.
inline constexpr std::size_t kMaxPathDepth = 2'048;

struct PathEnd {
  // 0 if it does not exist.
  InodeId directory = 0;
  std::string name;

  auto operator<=>(const PathEnd&) const = default;
};

class VolumeImage {
 public:
  // The pulse must outlive it.
  VolumeImage(const std::filesystem::path& file, const Pulse& pulse);

  // Keeps the present state until release(). All other calls require that.
  void pin();
  void release() { database_.exec("COMMIT"); }

  volume::VolumeReply ask(const volume::VolumeQuery& query);
  std::string owner_host() { return reader_ ? reader_->last_owner().host : ""; }
  // Follows no symbolic link.
  PathEnd resolve(const std::filesystem::path& path);
  // The id is 0 if there is none.
  InodeRow find(const PathEnd& name);
  // Returns fewer bytes only at the end of the file.
  std::string read(const InodeRow& file, std::uint64_t offset, std::size_t size);

  void for_each_change(volume::ChangesQuery query,
                       const std::function<void(const volume::Change&)>& visit);
  // Visits the blocks of these inodes that are not all zeros, in their order.
  void for_each_checksum(InodeId first, InodeId last,
                         const std::function<void(const volume::BlockChecksum&)>& visit);

 private:
  const Pulse& pulse_;
  SQLite::Database database_;
  std::optional<volume::VolumeReader> reader_;
  // The one that was read last.
  volume::BlockRow block_;
};

}  // namespace quorate::diff
