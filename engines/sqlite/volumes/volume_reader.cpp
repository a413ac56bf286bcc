#include "engines/sqlite/volumes/volume_reader.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <utility>

#include "engines/sqlite/volumes/edit_log.hpp"
#include "engines/sqlite/volumes/stored_blocks.hpp"
#include "engines/sqlite/volumes/volume_garbage.hpp"
#include "protocol/volumes/volume_bytes.hpp"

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

bool concerns_blocks(const VolumeQuery& query) {
  if (const auto* const changes = std::get_if<ChangesQuery>(&query.subject))
    return changes->with_blocks;
  return std::holds_alternative<ChecksumsQuery>(query.subject) ||
         std::holds_alternative<BlocksQuery>(query.subject);
}

class VolumeReplyBuilder {
 public:
  VolumeReplyBuilder(VolumeTables& tables, const EditedBlocks& edited, VolumeReply& reply)
      : tables_(tables), edited_(edited), reply_(reply) {}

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
    std::map<std::uint64_t, BlockPlace> edits;
    for (const auto& [place, block] : edited_) {
      if (block.version > after) edits.emplace(block.version, place);
    }
    for (std::uint64_t passed = after; inodes || names || blocks || tombstones || !edits.empty();) {
      const std::uint64_t version =
          std::min({version_at(inodes), version_at(names), version_at(blocks),
                    version_at(tombstones), edits.empty() ? UINT64_MAX : edits.begin()->first});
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
        if (is_current(blocks)) add(block_at(blocks));
        blocks.next();
      } else if (const auto edit = edits.extract(version)) {
        add(block_at(edit.mapped()));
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
    for (auto edit = edited_.lower_bound(query.from); row || edit != edited_.end();) {
      const bool is_edit = edit != edited_.end() && (!row || edit->first < checksum_at(row).place);
      const BlockChecksum next =
          is_edit ? BlockChecksum{edit->first, edit->second.checksum} : checksum_at(row);
      if (!take_row()) {
        reply_.next_place = next.place;
        return;
      }
      if (is_edit || is_current(row)) reply_.checksums.push_back(next);
      if (is_edit) {
        ++edit;
      } else {
        row.next();
      }
    }
  }

  void operator()(const BlocksQuery& query) {
    for (const BlockPlace& place : query.wanted) add(block_at(place));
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

  bool is_current(const SelectedRows& block) {
    const BlockPlace place = checksum_at(block).place;
    return !edited_.contains(place) && !is_detached(tables_, place, version_at(block));
  }

  BlockRow block_at(const SelectedRows& row) {
    const auto [place, checksum] = checksum_at(row);
    return {.place = place, .bytes = stored_content(tables_, row.number(5), checksum)};
  }

  BlockRow block_at(BlockPlace place) {
    const auto found = edited_.find(place);
    if (found == edited_.end()) return {.place = place, .bytes = stored_block(tables_, place)};
    return {.place = place, .bytes = found->second.checksum == 0 ? "" : found->second.bytes};
  }

  VolumeTables& tables_;
  const EditedBlocks& edited_;
  VolumeReply& reply_;
  std::size_t rows_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace

VolumeReader::VolumeReader(SQLite::Database& database, pages::CommittedCopy& copy)
    : tables_(database) {
  const std::lock_guard lock(copy.mutex);
  pages::StateDatabase state(pages::state_file_of(copy.file), pages::StateDatabase::Access::read);
  pages::HistoryStore store(state.database());
  notes_ = read_volume_notes(store, copy.row.cluster_id);
}

VolumeReply VolumeReader::read(const VolumeRead& asked) {
  VolumeReply reply{.state = read_volume_head(tables_, notes_).state};
  reply.state.max_bytes = asked.max_bytes;
  reply.next_after = reply.state.version;
  if (concerns_blocks(asked.query)) {
    EditLog edits(tables_, replays_);
    std::visit(VolumeReplyBuilder(tables_, edits.blocks(), reply), asked.query.subject);
    edits.finish();
  } else {
    std::visit(VolumeReplyBuilder(tables_, {}, reply), asked.query.subject);
  }
  return reply;
}

InodeRow VolumeReader::find(InodeId directory, std::string_view name) {
  const SelectedRows row = tables_.select(
      "SELECT version, * FROM inodes WHERE id = (SELECT inode FROM names WHERE directory = ? AND "
      "name = ?)",
      directory, name);
  return row ? inode_at(row) : InodeRow();
}

PageOwner VolumeReader::last_owner() {
  const SelectedRows row = tables_.select("SELECT owner FROM volume");
  return decode_page_owner(row ? row.bytes(0) : "").value_or(PageOwner());
}

}  // namespace quorate::volume
