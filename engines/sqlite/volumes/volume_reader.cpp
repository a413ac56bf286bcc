#include "engines/sqlite/volumes/volume_reader.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "core/volumes/volume_bytes.hpp"
#include "engines/sqlite/volumes/volume_garbage.hpp"

namespace quorate::volume {
namespace {

// A reply ends once it has passed this many rows, or has this many bytes.
constexpr std::size_t kVolumeReplyRows = 16'384;
constexpr std::size_t kVolumeReplyBytes = kMaxWantedBlocks * kBlockBytes;

// The queries below select a row's version, and then all columns of its table.
std::uint64_t version_at(const SelectedRows& row) {
  return row ? row.number(0) : UINT64_MAX;
}

InodeRow inode_at(const SelectedRows& row) {
  Decoder attributes(row.bytes(12));
  InodeRow inode{.id = row.number(1),
                 .mode = row.number<std::uint32_t>(3),
                 .user = row.number<std::uint32_t>(4),
                 .group = row.number<std::uint32_t>(5),
                 .size = row.number(6),
                 .accessed_ns = row.number<std::int64_t>(7),
                 .modified_ns = row.number<std::int64_t>(8),
                 .changed_ns = row.number<std::int64_t>(9),
                 .wal_commit_end = row.number(10),
                 .target = std::string(row.bytes(11)),
                 .attributes = get_attributes(attributes)};
  if (attributes.failed()) throw_invalid_rows();
  return inode;
}

NameRow name_at(const SelectedRows& row) {
  return {.directory = row.number(1), .name = std::string(row.bytes(2)), .inode = row.number(4)};
}

BlockChecksum checksum_at(const SelectedRows& row) {
  const BlockPlace place{.inode = row.number(1), .number = row.number<std::uint32_t>(2)};
  if (!is_well_formed(BlockRow{.place = place, .bytes = {}})) throw_invalid_rows();
  return {.place = place, .checksum = row.number(4)};
}

Change removal_at(const SelectedRows& row) {
  Decoder in(row.bytes(2));
  Change removal = get_change(in);
  if (in.failed()) throw_invalid_rows();
  return removal;
}

class VolumeReplyBuilder {
 public:
  VolumeReplyBuilder(VolumeTables& tables, VolumeReply& reply) : tables_(tables), reply_(reply) {}

  void operator()(const StateQuery& /*query*/) {}

  void operator()(const ChangesQuery& query) {
    const std::uint64_t latest = reply_.state.version;
    const std::uint64_t after = std::min(query.after, latest);
    SelectedRows inodes =
        tables_.select("SELECT version, * FROM inodes WHERE version > ? ORDER BY 1", after);
    SelectedRows names =
        tables_.select("SELECT version, * FROM names WHERE version > ? ORDER BY 1", after);
    SelectedRows blocks =
        tables_.select("SELECT version, * FROM blocks WHERE version > ? ORDER BY 1",
                       query.with_blocks ? after : latest);
    SelectedRows tombstones =
        tables_.select("SELECT version, * FROM tombstones WHERE version > ? ORDER BY 1",
                       after == 0 ? latest : std::clamp(query.removals_after, after, latest));
    for (std::uint64_t passed = after; inodes || names || blocks || tombstones;) {
      const std::uint64_t version = std::min(
          {version_at(inodes), version_at(names), version_at(blocks), version_at(tombstones)});
      if (version <= passed || version > latest) throw_invalid_rows();
      if (!take_row()) {
        reply_.next_after = passed;
        return;
      }
      passed = version;
      if (version == version_at(inodes)) {
        add(inode_at(inodes));
        inodes.next();
      } else if (version == version_at(names)) {
        add(name_at(names));
        names.next();
      } else if (version == version_at(blocks)) {
        if (is_attached(blocks)) add(block_at(blocks));
        blocks.next();
      } else {
        Change removal = removal_at(tombstones);
        if (query.with_blocks || !std::holds_alternative<CutRow>(removal)) add(std::move(removal));
        tombstones.next();
      }
    }
  }

  void operator()(const ChecksumsQuery& query) {
    SelectedRows row = tables_.select(
        "SELECT version, * FROM blocks WHERE (inode, number) >= (?, ?) ORDER BY inode, number",
        query.from.inode, query.from.number);
    for (; row && take_row(); row.next()) {
      if (is_attached(row)) reply_.checksums.push_back(checksum_at(row));
    }
    if (row) reply_.next_place = checksum_at(row).place;
  }

  void operator()(const BlocksQuery& query) {
    for (const BlockPlace& place : query.wanted) {
      const SelectedRows row =
          tables_.select("SELECT version, * FROM blocks WHERE inode = ? AND number = ?",
                         place.inode, place.number);
      add(row && is_attached(row) ? block_at(row) : BlockRow{.place = place, .bytes = {}});
    }
  }

  void operator()(const DirectoryQuery& query) {
    SelectedRows row = tables_.select(
        "SELECT version, * FROM names WHERE directory = ? AND name >= ? ORDER BY name",
        query.directory, query.from);
    for (; row && take_row(); row.next()) {
      NameRow name = name_at(row);
      const SelectedRows inode =
          tables_.select("SELECT version, * FROM inodes WHERE id = ?", name.inode);
      if (!inode) throw_invalid_rows();
      add(std::move(name));
      add(inode_at(inode));
    }
    if (row) reply_.next_name = name_at(row).name;
  }

 private:
  // Returns false, and makes the reply incomplete, if it has no room for another row.
  bool take_row() {
    reply_.is_complete = rows_++ < kVolumeReplyRows && bytes_ < kVolumeReplyBytes;
    return reply_.is_complete;
  }

  void add(Change change) {
    if (!is_well_formed(change)) throw_invalid_rows();
    bytes_ += change_bytes(change);
    reply_.changes.push_back(std::move(change));
  }

  bool is_attached(const SelectedRows& block) {
    return !is_detached(tables_, checksum_at(block).place, version_at(block));
  }

  BlockRow block_at(const SelectedRows& row) {
    const BlockChecksum expected = checksum_at(row);
    const SelectedRows content =
        tables_.select("SELECT bytes FROM contents WHERE id = ?", row.number(5));
    if (!content || block_checksum(content.bytes(0)) != expected.checksum) throw_invalid_rows();
    return {.place = expected.place, .bytes = std::string(content.bytes(0))};
  }

  VolumeTables& tables_;
  VolumeReply& reply_;
  std::size_t rows_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace

VolumeReader::VolumeReader(SQLite::Database& database, CommittedCopy& copy) : tables_(database) {
  const std::lock_guard lock(copy.mutex);
  StateDatabase state(state_file_of(copy.file), StateDatabase::Access::read);
  HistoryStore store(state.database());
  notes_ = read_volume_notes(store, copy.row.cluster_id);
}

VolumeReply VolumeReader::read(const VolumeRead& asked) {
  VolumeReply reply{.state = read_volume_head(tables_, notes_).state};
  reply.state.max_bytes = asked.max_bytes;
  reply.next_after = reply.state.version;
  std::visit(VolumeReplyBuilder(tables_, reply), asked.query.subject);
  return reply;
}

}  // namespace quorate::volume
