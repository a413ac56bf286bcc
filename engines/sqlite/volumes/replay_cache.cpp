#include "engines/sqlite/volumes/replay_cache.hpp"

#include <algorithm>
#include <list>
#include <mutex>
#include <utility>

namespace quorate::volume {
namespace {

constexpr std::size_t kMaxReplayedBytes = 64UL * 1024 * 1024;

struct KeptReplay {
  std::size_t bytes() const {
    constexpr std::size_t kBytesPerInput = 160;
    return replay.blocks.size() * kBlockBytes + replay.inputs.size() * kBytesPerInput;
  }

  const ReplayCache* owner = nullptr;
  ReplayedEdits replay;
};

struct KeptReplays {
  // Guards all below.
  std::mutex mutex;
  // The most recently used is first.
  std::list<KeptReplay> all;
  std::size_t bytes = 0;
};

KeptReplays& kept_replays() {
  // Connections may close while the process exits.
  static KeptReplays& kept = *new KeptReplays;
  return kept;
}

}  // namespace

ReplayedEdits ReplayCache::take() {
  KeptReplays& kept = kept_replays();
  const std::scoped_lock lock(kept.mutex);
  const auto found = std::ranges::find(kept.all, this, &KeptReplay::owner);
  if (found == kept.all.end()) return {};
  kept.bytes -= found->bytes();
  ReplayedEdits replay = std::move(found->replay);
  kept.all.erase(found);
  return replay;
}

void ReplayCache::keep(ReplayedEdits replay) {
  if (replay.blocks.empty()) return;
  KeptReplays& kept = kept_replays();
  const std::scoped_lock lock(kept.mutex);
  kept.all.push_front({.owner = this, .replay = std::move(replay)});
  kept.bytes += kept.all.front().bytes();
  for (; kept.bytes > kMaxReplayedBytes; kept.all.pop_back()) kept.bytes -= kept.all.back().bytes();
}

}  // namespace quorate::volume
