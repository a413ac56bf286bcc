#include "clients/volume/sync/cache_comparison.hpp"

#include <algorithm>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {

VolumeQuery CacheComparison::next_query() const {
  if (differing_.empty()) return {ChecksumsQuery{*next_}};
  const auto count = static_cast<std::ptrdiff_t>(std::min(differing_.size(), kMaxWantedBlocks));
  return {BlocksQuery{std::vector(differing_.begin(), differing_.begin() + count)}};
}

Result<void> CacheComparison::accept(const VolumeReply& reply) {
  if (!differing_.empty()) {
    const std::size_t before = differing_.size();
    for (const Change& change : reply.changes) {
      const auto* const block = std::get_if<BlockRow>(&change);
      if (block != nullptr && !differing_.empty() && block->place == differing_.front())
        differing_.pop_front();
    }
    if (differing_.size() < before) return {};
    return fail(ErrorCode::io_error,
                "The cluster did not send the requested blocks of the volume.");
  }
  for (const auto& [place, checksum] : reply.checksums) {
    if (const Result<void> dropped = drop_up_to(place); !dropped) return fail(dropped);
    next_ = BlockPlace{place.inode, place.number + 1};
    const std::uint64_t cached = blocks_.checksums().at(place);
    if (cached == checksum || (cached != 0 && !obeys(VolumeRule::compare_cache))) continue;
    differing_.push_back(place);
    if (cached != 0) ++mismatches_;
  }
  return drop_up_to(reply.is_complete ? std::nullopt : std::optional(reply.next_place));
}

Result<void> CacheComparison::drop_up_to(std::optional<BlockPlace> end) {
  while (const std::optional<BlockPlace> extra = blocks_.checksums().next(*next_)) {
    if (end && *extra >= *end) break;
    CutRow cut{.inode = extra->inode, .first = extra->number};
    if (end && end->inode == cut.inode) cut.end = end->number;
    if (const Result<void> dropped = blocks_.cut(cut); !dropped) return fail(dropped);
  }
  next_ = end;
  return {};
}

}  // namespace quorate::volume
