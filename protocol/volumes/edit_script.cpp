#include "protocol/volumes/edit_script.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>

#include "protocol/volumes/volume_bytes.hpp"

namespace quorate::volume {
namespace {

// An offset or a size within a block.
using SpliceNumber = std::uint16_t;
static_assert(kBlockBytes <= UINT16_MAX);

// A shorter copy would cost more than it saves.
constexpr std::size_t kMinCopyBytes = sizeof(std::uint64_t);
// Only a longer difference is worth an index of the source.
constexpr std::size_t kMaxUnmovedBytes = 24;

std::uint64_t splice_word(std::string_view bytes, std::size_t at) {
  std::uint64_t word = 0;
  std::memcpy(&word, bytes.data() + at, sizeof(word));
  return word;
}

std::size_t equal_prefix_bytes(std::string_view left, std::string_view right) {
  const std::size_t limit = std::min(left.size(), right.size());
  constexpr std::size_t kStrideBytes = 256;
  std::size_t at = 0;
  while (at + kStrideBytes <= limit && std::memcmp(&left[at], &right[at], kStrideBytes) == 0)
    at += kStrideBytes;
  while (at + kMinCopyBytes <= limit && splice_word(left, at) == splice_word(right, at))
    at += kMinCopyBytes;
  while (at < limit && left[at] == right[at]) ++at;
  return at;
}

struct SourceMatch {
  std::size_t from = 0;
  std::size_t size = 0;
};

// Finds bytes that have moved within a source, as cells do when SQLite defragments a page.
class SourceIndex {
 public:
  explicit SourceIndex(std::string_view source) {
    for (std::size_t at = 0; at + kMinCopyBytes <= source.size(); at += kMinCopyBytes)
      slot_of(splice_word(source, at)) = static_cast<SpliceNumber>(at);
  }

  // Returns where the source may have it.
  std::size_t find(std::uint64_t word) { return slot_of(word); }

 private:
  static constexpr unsigned kSlotBits = 11;

  SpliceNumber& slot_of(std::uint64_t word) {
    constexpr std::uint64_t kGoldenRatio = 0x9e37'79b9'7f4a'7c15;
    return slots_[word * kGoldenRatio >> (64 - kSlotBits)];
  }

  std::array<SpliceNumber, 1U << kSlotBits> slots_{};
};

void put_splice_step(Encoder& out, std::string_view literal, SourceMatch copy) {
  put_all(out, literal, static_cast<SpliceNumber>(copy.from), static_cast<SpliceNumber>(copy.size));
}

std::string read_splice_source(FilePosition from, std::size_t size, const BlockLookup& lookup) {
  std::string bytes(size, '\0');
  for (std::size_t done = 0; done < size;) {
    const std::uint64_t offset = from.offset + done;
    const std::size_t at = offset % kBlockBytes;
    const std::string_view block =
        lookup({from.inode, static_cast<std::uint32_t>(offset / kBlockBytes)});
    if (at < block.size()) block.copy(&bytes[done], size - done, at);
    done += kBlockBytes - at;
  }
  return bytes;
}

bool apply_splice(Decoder& in, std::string& block, const BlockLookup& lookup) {
  std::size_t at = in.get<SpliceNumber>();
  const std::size_t size = in.get<SpliceNumber>();
  const FilePosition from{.inode = in.get<InodeId>(), .offset = in.get<std::uint64_t>()};
  const std::size_t end = at + size;
  if (size == 0 || end > kBlockBytes || from.offset > kMaxFileBytes - size) return false;
  const std::string source = from.inode == 0 ? "" : read_splice_source(from, size, lookup);
  if (block.size() < end) block.resize(end);
  while (at < end) {
    const std::string_view literal = in.get_view();
    const SourceMatch copy{.from = in.get<SpliceNumber>(), .size = in.get<SpliceNumber>()};
    if (in.failed() || at + literal.size() + copy.size > end ||
        copy.from + copy.size > source.size())
      return false;
    at += literal.copy(block.data() + at, literal.size());
    at += source.copy(block.data() + at, copy.size, copy.from);
  }
  return true;
}

}  // namespace

void append_splice(std::string& script, std::size_t at, std::string_view bytes,
                   const SpliceSource& source) {
  Encoder out;
  put_all(out, static_cast<SpliceNumber>(at), static_cast<SpliceNumber>(bytes.size()),
          source.position.inode, source.position.offset);
  const std::string_view former = source.bytes;
  std::optional<SourceIndex> index;
  std::size_t done = 0;
  for (std::size_t next = 0; next + kMinCopyBytes <= source.bytes.size();) {
    const std::uint64_t word = splice_word(bytes, next);
    std::size_t from = next;
    if (splice_word(former, from) != word && next - done >= kMaxUnmovedBytes)
      from = (index ? *index : index.emplace(former)).find(word);
    if (splice_word(former, from) != word) {
      // New bytes are passed ever faster. An odd stride meets each alignment.
      next += (next - done) / 64 | 1U;
      continue;
    }
    const SourceMatch match{from, equal_prefix_bytes(former.substr(from), bytes.substr(next))};
    put_splice_step(out, bytes.substr(done, next - done), match);
    next += match.size;
    done = next;
  }
  if (done < bytes.size()) put_splice_step(out, bytes.substr(done), {});
  script += out.take();
}

bool apply_edit(const EditRow& edit, std::string& block, const BlockLookup& lookup) {
  const BlockLookup with_own = [&](BlockPlace place) {
    return place == edit.place ? std::string_view(block) : lookup(place);
  };
  for (Decoder in(edit.script); !in.at_end();) {
    if (!apply_splice(in, block, with_own)) return false;
  }
  return block_checksum(block) == edit.checksum;
}

}  // namespace quorate::volume
