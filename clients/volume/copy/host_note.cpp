#include "clients/volume/copy/host_note.hpp"

#include "clients/cpp/whole_write.hpp"
#include "clients/volume/sync/cache_scan.hpp"
#include "clients/volume/sync/replica_builder.hpp"
#include "core/volumes/volume_bytes.hpp"

namespace quorate::volume {
namespace {

constexpr std::uint8_t kHostNoteFormat = 1;
constexpr std::size_t kMaxHostNoteHeadBytes = 4'096;

// Returns false if there are none, or if they form no tree.
bool get_noted_rows(Decoder& in, VolumeState state, TreeReplica& replica) {
  ReplicaBuilder builder(replica);
  while (in.get_bool()) {
    const Change row = get_change(in);
    const auto* const inode = std::get_if<InodeRow>(&row);
    if (in.failed() || !builder.apply(row)) return false;
    if (inode == nullptr) continue;
    // Without a command, programs may have written until the host ended.
    if (!builder.apply(CutRow{.inode = inode->id, .first = blocks_up_to(inode->size)}))
      return false;
    state.last_inode = std::max(state.last_inode, inode->id);
  }
  return !in.failed() && builder.complete(state);
}

}  // namespace

std::filesystem::path HostNote::path() const {
  return cache_.path / "note";
}

// Like the files that it describes, it is not flushed.
Result<void> HostNote::write(Kind kind, const VolumeState& state, VolumeTree* tree) const {
  Encoder out;
  put_all(out, kHostNoteFormat, std::string_view(volume_), kind == Kind::settled,
          std::string_view(cluster_id_));
  put_state(out, state);
  if (tree != nullptr) {
    tree->visit_rows([&](const Change& row) {
      out.put(true);
      put_change(out, row);
    });
  }
  out.put(false);
  const std::filesystem::path draft = with_suffix(path(), ".new");
  const File file(draft, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW);
  if (file.is_open() && write_whole(file, out.take()) &&
      ::rename(draft.c_str(), path().c_str()) == 0)
    return {};
  return file_error("write", path());
}

void HostNote::remove() const {
  ::unlink(path().c_str());
}

std::optional<HostNote::Head> HostNote::get_head(Decoder& in) const {
  if (in.get<std::uint8_t>() != kHostNoteFormat || in.get_view() != volume_) return std::nullopt;
  Head head{.kind = in.get_bool() ? Kind::settled : Kind::interrupted,
            .cluster_id = std::string(in.get_view()),
            .state = get_state(in)};
  if (in.failed()) return std::nullopt;
  return head;
}

bool HostNote::is_ahead_of(const VolumeState& state) const {
  std::string head;
  const File file(path(), O_RDONLY);
  if (!file.is_open() || !read_at(file, 0, kMaxHostNoteHeadBytes, head)) return false;
  Decoder in(head);
  const std::optional<Head> noted = get_head(in);
  if (!noted) return false;
  const bool is_restored = noted->state.epoch != state.epoch;
  const bool is_later = noted->state.version > state.version;
  if (noted->kind == Kind::interrupted) return is_restored || is_later;
  if (cluster_id_.empty() || noted->cluster_id.empty()) return is_later;
  // Another cluster may have passed the noted version with other changes.
  if (noted->cluster_id != cluster_id_) return noted->state.version != state.version;
  return is_later && !is_restored;
}

Result<std::unique_ptr<TreeReplica>> HostNote::read_replica() const {
  std::string bytes;
  struct stat status = {};
  const File file(path(), O_RDONLY);
  if (!file.is_open() || ::fstat(file.descriptor(), &status) != 0 ||
      !read_at(file, 0, static_cast<std::size_t>(status.st_size), bytes))
    return file_error("read", path());
  Decoder in(bytes);
  const std::optional<Head> head = get_head(in);
  if (!head || !Decoder(in).get_bool()) return nullptr;
  auto replica = std::make_unique<TreeReplica>(cache_);
  CacheScan scan(replica->blocks);
  for (Result<bool> is_scanned = false; !*is_scanned;) {
    is_scanned = scan.advance();
    if (!is_scanned) return fail(is_scanned);
  }
  if (!get_noted_rows(in, head->state, *replica)) return nullptr;
  return replica;
}

}  // namespace quorate::volume
