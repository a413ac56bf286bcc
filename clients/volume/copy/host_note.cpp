#include "clients/volume/copy/host_note.hpp"

#include "clients/cpp/whole_write.hpp"
#include "clients/volume/sync/cache_scan.hpp"
#include "clients/volume/sync/replica_builder.hpp"
#include "protocol/volumes/volume_bytes.hpp"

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

std::string HostNote::encode(Kind kind, const VolumeState& state, VolumeTree* tree) const {
  Encoder out;
  put_all(out, kHostNoteFormat, std::string_view(volume_), static_cast<std::uint8_t>(kind),
          std::string_view(cluster_id_));
  put_state(out, state);
  if (tree != nullptr) {
    tree->visit_rows([&](const Change& row) {
      out.put(true);
      put_change(out, row);
    });
  }
  out.put(false);
  return out.take();
}

// Like the files that it describes, it is not flushed.
Result<void> HostNote::write(Kind kind, const VolumeState& state, VolumeTree* tree) const {
  const std::filesystem::path draft = with_suffix(path(), ".new");
  const File file(draft, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW);
  if (file.is_open() && write_whole(file, encode(kind, state, tree)) &&
      ::rename(draft.c_str(), path().c_str()) == 0)
    return {};
  const Result<void> failure = file_error("write", path());
  ::unlink(draft.c_str());
  // On a full disk, the former note has room for one without names. What follows it is not read.
  const File former(path(), O_WRONLY | O_NOFOLLOW);
  const bool is_noted = former.is_open() && write_whole(former, encode(kind, state, nullptr));
  return is_noted && tree == nullptr ? Result<void>() : failure;
}

void HostNote::remove() const {
  ::unlink(path().c_str());
}

std::optional<HostNote::Head> HostNote::get_head(Decoder& in) {
  if (in.get<std::uint8_t>() != kHostNoteFormat) return std::nullopt;
  Head head{.volume = std::string(in.get_view()),
            .kind = static_cast<Kind>(in.get<std::uint8_t>()),
            .cluster_id = std::string(in.get_view()),
            .state = get_state(in)};
  if (in.failed()) return std::nullopt;
  return head;
}

HostNote::Verdict HostNote::judge(const VolumeState& state) const {
  std::string head;
  const File file(path(), O_RDONLY);
  if (!file.is_open() || !read_at(file, 0, kMaxHostNoteHeadBytes, head)) return Verdict::no_note;
  Decoder in(head);
  const std::optional<Head> noted = get_head(in);
  if (!noted) return Verdict::no_note;
  if (noted->volume != volume_) return Verdict::may_overwrite;
  if (noted->kind == Kind::ahead) return Verdict::may_be_newer;
  const bool is_covered = noted->state.epoch == state.epoch
                              ? noted->state.version <= state.version
                              : noted->kind == Kind::settled && is_of_cluster(noted->cluster_id);
  return is_covered ? Verdict::may_overwrite : Verdict::may_be_newer;
}

// A host of 0.5 changes the files, and leaves the note.
bool HostNote::is_outdated() const {
  // Programs may write for a moment after their host has noted the names.
  constexpr std::chrono::seconds kLateWriteTime{5};
  std::error_code error;
  const auto limit = std::filesystem::last_write_time(path(), error) + kLateWriteTime;
  for (std::filesystem::directory_iterator each(cache_.files(), error), end; !error && each != end;
       each.increment(error)) {
    if (each->last_write_time(error) > limit || error) return true;
  }
  return static_cast<bool>(error);
}

Result<std::unique_ptr<TreeReplica>> HostNote::read_replica() const {
  std::string bytes;
  struct stat status = {};
  const File file(path(), O_RDONLY);
  if (!file.is_open() && errno == ENOENT) return nullptr;
  if (!file.is_open() || ::fstat(file.descriptor(), &status) != 0 ||
      !read_at(file, 0, static_cast<std::size_t>(status.st_size), bytes))
    return file_error("read", path());
  Decoder in(bytes);
  const std::optional<Head> head = get_head(in);
  if (!head || !Decoder(in).get_bool() || is_outdated()) return nullptr;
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
