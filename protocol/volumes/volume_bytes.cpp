#include "protocol/volumes/volume_bytes.hpp"

#include <sys/stat.h>

#include <utility>

namespace quorate::volume {
namespace {

bool is_inode_id(InodeId id) {
  return id != 0 && std::in_range<std::int64_t>(id);
}

bool is_short_text(std::string_view text, std::size_t max_bytes) {
  return !text.empty() && text.size() <= max_bytes && !text.contains('\0');
}

bool is_in_bounds(const CutRow& cut) {
  return is_inode_id(cut.inode) && cut.first <= cut.end;
}

bool is_in_bounds(const BlockPlace& place) {
  return is_inode_id(place.inode) && place.number < kMaxFileBytes / kBlockBytes;
}

bool is_in_bounds(const BlockRow& block) {
  return is_in_bounds(block.place) && block.bytes.size() <= kBlockBytes;
}

bool is_in_bounds(const EditRow& edit) {
  return is_in_bounds(edit.place) && edit.script.size() <= kMaxScriptBytes;
}

bool is_in_bounds(const InodeRow& inode) {
  if (!is_inode_id(inode.id) || (inode.id == kRootInode && !S_ISDIR(inode.mode))) return false;
  if (inode.mode == 0) return true;
  std::size_t bytes = 0;
  for (const auto& [name, value] : inode.attributes) {
    bytes += name.size() + value.size();
    if (!is_short_text(name, kMaxNameBytes) || bytes > kMaxAttributeBytes) return false;
  }
  if (inode.mode > (S_IFMT | ALLPERMS) || inode.wal_commit_end > kMaxFileBytes) return false;
  if (S_ISLNK(inode.mode)) return inode.size == 0 && is_short_text(inode.target, kMaxTargetBytes);
  if (S_ISDIR(inode.mode)) return inode.size == 0 && inode.target.empty();
  return S_ISREG(inode.mode) && inode.size <= kMaxFileBytes && inode.target.empty();
}

bool is_in_bounds(const NameRow& row) {
  return is_inode_id(row.directory) && (row.inode == 0 || is_inode_id(row.inode)) &&
         row.inode != kRootInode && is_short_text(row.name, kMaxNameBytes) &&
         !row.name.contains('/') && row.name != "." && row.name != "..";
}

void put_volume_row(Encoder& out, const CutRow& cut) {
  put_all(out, cut.inode, cut.first, cut.end);
}

void put_volume_row(Encoder& out, const BlockRow& block) {
  put_place(out, block.place);
  out.put(std::string_view(block.bytes));
}

void put_volume_row(Encoder& out, const InodeRow& inode) {
  put_all(out, inode.id, inode.mode);
  if (inode.mode == 0) return;
  put_all(out, inode.user, inode.group, inode.size, inode.accessed_ns, inode.modified_ns,
          inode.changed_ns, inode.wal_commit_end, std::string_view(inode.target));
  put_attributes(out, inode.attributes);
}

void put_volume_row(Encoder& out, const NameRow& row) {
  put_all(out, row.directory, std::string_view(row.name), row.inode);
}

void put_volume_row(Encoder& out, const EditRow& edit) {
  put_place(out, edit.place);
  put_all(out, edit.checksum, std::string_view(edit.script));
}

InodeRow get_inode_row(Decoder& in) {
  const auto id = in.get<InodeId>();
  const auto mode = in.get<std::uint32_t>();
  if (mode == 0) return {.id = id};
  return {.id = id,
          .mode = mode,
          .user = in.get<std::uint32_t>(),
          .group = in.get<std::uint32_t>(),
          .size = in.get<std::uint64_t>(),
          .accessed_ns = in.get<std::int64_t>(),
          .modified_ns = in.get<std::int64_t>(),
          .changed_ns = in.get<std::int64_t>(),
          .wal_commit_end = in.get<std::uint64_t>(),
          .target = in.get_string(),
          .attributes = get_attributes(in)};
}

Change get_volume_row(Decoder& in) {
  switch (in.get<std::uint8_t>()) {
    case 0:
      return CutRow{.inode = in.get<InodeId>(),
                    .first = in.get<std::uint32_t>(),
                    .end = in.get<std::uint32_t>()};
    case 1: return BlockRow{.place = get_place(in), .bytes = in.get_string()};
    case 2: return get_inode_row(in);
    case 3:
      return NameRow{
          .directory = in.get<InodeId>(), .name = in.get_string(), .inode = in.get<InodeId>()};
    case 4:
      return EditRow{
          .place = get_place(in), .checksum = in.get<std::uint64_t>(), .script = in.get_string()};
    default: in.refuse(); return {};
  }
}

}  // namespace

bool is_well_formed(const Change& change) {
  return std::visit([](const auto& row) { return is_in_bounds(row); }, change);
}

void put_change(Encoder& out, const Change& change) {
  out.put(static_cast<std::uint8_t>(change.index()));
  std::visit([&out](const auto& row) { put_volume_row(out, row); }, change);
}

Change get_change(Decoder& in) {
  Change change = get_volume_row(in);
  if (!is_well_formed(change)) in.refuse();
  return change;
}

void put_changes(Encoder& out, const std::vector<Change>& changes) {
  std::size_t bytes = 0;
  for (const Change& change : changes) bytes += change_bytes(change);
  out.reserve_more(bytes);
  out.put(static_cast<std::uint32_t>(changes.size()));
  for (const Change& change : changes) put_change(out, change);
}

std::vector<Change> get_changes(Decoder& in, std::size_t max_bytes, std::size_t max_edits) {
  std::vector<Change> changes;
  std::size_t bytes = 0;
  std::size_t edits = 0;
  for (std::uint32_t left = in.get_count(1); left != 0 && !in.failed(); --left) {
    bytes += change_bytes(changes.emplace_back(get_change(in)));
    if (std::holds_alternative<EditRow>(changes.back())) ++edits;
    if (bytes > max_bytes || edits > max_edits) in.refuse();
  }
  return changes;
}

void put_attributes(Encoder& out, const std::map<std::string, std::string>& attributes) {
  out.put(static_cast<std::uint32_t>(attributes.size()));
  for (const auto& [name, value] : attributes)
    put_all(out, std::string_view(name), std::string_view(value));
}

std::map<std::string, std::string> get_attributes(Decoder& in) {
  std::map<std::string, std::string> attributes;
  const std::uint32_t count = in.get_count(1);
  if (count > kMaxAttributeBytes) in.refuse();
  while (attributes.size() < count && !in.failed()) {
    std::string name = in.get_string();
    if (!attributes.empty() && name <= attributes.rbegin()->first) in.refuse();
    attributes.emplace(std::move(name), in.get_string());
  }
  return attributes;
}

void put_place(Encoder& out, const BlockPlace& place) {
  put_all(out, place.inode, place.number);
}

BlockPlace get_place(Decoder& in) {
  const BlockPlace place{.inode = in.get<InodeId>(), .number = in.get<std::uint32_t>()};
  if (!std::in_range<std::int64_t>(place.inode)) in.refuse();
  return place;
}

void put_state(Encoder& out, const VolumeState& state) {
  put_all(out, state.epoch, state.version, state.horizon, state.last_inode, state.files,
          state.bytes, state.max_bytes);
  put_owner(out, state.owner);
  put_all(out, state.is_move_requested, state.is_importing);
}

VolumeState get_state(Decoder& in) {
  return {.epoch = in.get<std::uint64_t>(),
          .version = in.get<std::uint64_t>(),
          .horizon = in.get<std::uint64_t>(),
          .last_inode = in.get<InodeId>(),
          .files = in.get<std::uint64_t>(),
          .bytes = in.get<std::uint64_t>(),
          .max_bytes = in.get<std::uint64_t>(),
          .owner = get_owner(in),
          .is_move_requested = in.get_bool(),
          .is_importing = in.get_bool()};
}

}  // namespace quorate::volume
