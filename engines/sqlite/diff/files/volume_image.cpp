#include "engines/sqlite/diff/files/volume_image.hpp"

#include <algorithm>

#include "engines/sqlite/connection/connection.hpp"

namespace quorate::diff {

VolumeImage::VolumeImage(const std::filesystem::path& file, const Pulse& pulse)
    : pulse_(pulse), database_(open_own_database(file, false)) {}

void VolumeImage::pin() {
  block_.place = {};
  database_.exec("BEGIN");
  // This read also fixes the state.
  if (!volume::has_no_schema(database_) && !reader_) reader_.emplace(database_);
}

volume::VolumeReply VolumeImage::ask(const volume::VolumeQuery& query) {
  pulse_();
  return reader_ ? reader_->read({.query = query}) : volume::VolumeReply();
}

InodeRow VolumeImage::find(const PathEnd& name) {
  return reader_ ? reader_->find(name.directory, name.name) : InodeRow();
}

PathEnd VolumeImage::resolve(const std::filesystem::path& path) {
  InodeId directory = volume::kRootInode;
  for (const std::filesystem::path& part : path.parent_path())
    directory = find({directory, part}).id;
  return {directory, path.filename()};
}

std::string VolumeImage::read(const InodeRow& file, std::uint64_t offset, std::size_t size) {
  std::string bytes;
  const std::uint64_t end = std::min(offset + size, file.size);
  for (std::uint64_t at = offset; at < end; at = offset + bytes.size()) {
    const volume::BlockPlace place{file.id, static_cast<std::uint32_t>(at / volume::kBlockBytes)};
    if (block_.place != place) {
      block_ =
          std::get<volume::BlockRow>(std::move(ask({volume::BlocksQuery{{place}}}).changes.at(0)));
      block_.bytes.resize(volume::kBlockBytes);
    }
    bytes.append(block_.bytes, at % volume::kBlockBytes, end - at);
  }
  return bytes;
}

void VolumeImage::for_each_change(volume::ChangesQuery query,
                                  const std::function<void(const volume::Change&)>& visit) {
  while (true) {
    const volume::VolumeReply reply = ask({query});
    for (const volume::Change& change : reply.changes) visit(change);
    if (reply.is_complete) return;
    query.after = reply.next_after;
  }
}

void VolumeImage::for_each_checksum(
    InodeId first, InodeId last, const std::function<void(const volume::BlockChecksum&)>& visit) {
  for (volume::BlockPlace from{.inode = first}; from.inode <= last;) {
    const volume::VolumeReply reply = ask({volume::ChecksumsQuery{from}});
    for (const volume::BlockChecksum& block : reply.checksums) {
      if (block.place.inode <= last && block.checksum != 0) visit(block);
    }
    if (reply.is_complete) return;
    from = reply.next_place;
  }
}

}  // namespace quorate::diff
