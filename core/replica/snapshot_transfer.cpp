#include "core/replica/snapshot_transfer.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/wire/chunk_blocks.hpp"
#include "core/wire/chunk_compression.hpp"

namespace quorate {
namespace {

// Maximum size of a chunk that is sent.
constexpr std::uint64_t kMaxChunkBytes = 1024UL * 1024;
// Maximum number of chunks that are requested at once.
constexpr std::uint64_t kChunksAsked = 16;
// If no chunk arrives for this long, the missing ones are requested again.
constexpr std::int64_t kAskAgainUs = 300'000;
// After this long without progress, another source may be tried.
constexpr std::int64_t kStalledTransferUs = 5'000'000;
// A snapshot that no node has requested for this long is removed.
constexpr std::int64_t kLentIdleUs = 60'000'000;
constexpr std::int64_t kAfterFailureUs = 1'000'000;

}  // namespace

void SnapshotTransfer::fetch(const NodeId& source, Index at_least, bool is_beyond_log) {
  is_beyond_log_ |= is_beyond_log;
  const std::int64_t now = node_.now_us();
  if (fetch_ && now - fetch_->progress_us < kStalledTransferUs) {
    fetch_->at_least = std::max(fetch_->at_least, at_least);
    // Only the leader keeps its log for nodes that receive its snapshot. From a former leader, one
    // snapshot after the other would be too old on arrival.
    const bool is_usable = fetch_->info && fetch_->info->position.index >= at_least;
    if (fetch_->source == source || is_usable) return;
  }
  if (now < fetch_not_before_us_) return;
  fetch_ = Fetch{.source = source,
                 .token = node_.writer().random(),
                 .at_least = at_least,
                 .asked_us = now,
                 .progress_us = now,
                 .began_us = now};
  if (auto begun = store_.incoming(); begun && begun->first.position.index >= at_least) {
    fetch_->info = begun->first;
    fetch_->received = fetch_->began_at = begun->second;
    // The process stopped after the last chunk had arrived, and before the snapshot was complete.
    if (fetch_->received == fetch_->info->total_bytes) return finish_fetch();
  }
  health_.explain(NodeHealth::Topic::snapshot, "It fetches a snapshot from node " + source + ".");
  request_chunks();
}

void SnapshotTransfer::request_chunks() {
  const std::int64_t now = node_.now_us();
  const std::uint64_t chunk_bytes = node_.limits().snapshot_chunk_bytes;
  SnapshotRequest request{.token = fetch_->token,
                          .at_least = fetch_->at_least,
                          .max_bytes = chunk_bytes,
                          .compressed = node_.limits().snapshot_compression};
  if (!fetch_->info) return send_request(std::move(request));
  request.name = fetch_->info->name;
  std::uint64_t end =
      std::min(fetch_->info->total_bytes, fetch_->received + kChunksAsked * chunk_bytes);
  if (const std::uint64_t rate = node_.limits().snapshot_bytes_per_second; rate != 0) {
    const auto elapsed_us = static_cast<std::uint64_t>(now - fetch_->began_us);
    end = std::min(end,
                   fetch_->began_at + fetch_->reused + chunk_bytes + elapsed_us * rate / 1'000'000);
  }
  fetch_->requested = std::max(fetch_->requested, fetch_->received);
  while (fetch_->requested < end) {
    request.offset = fetch_->requested;
    send_request(request);
    fetch_->requested +=
        std::min<std::uint64_t>(chunk_bytes, fetch_->info->total_bytes - request.offset);
  }
}

// The guess is kept, because the own copy may change before the chunk arrives.
void SnapshotTransfer::send_request(SnapshotRequest request) {
  const auto [guess, is_new] = fetch_->guesses.try_emplace(request.offset);
  if (is_new && !fetches_whole_)
    guess->second = files_.guess_snapshot(request.offset, request.max_bytes);
  request.checksums = block_checksums(guess->second);
  fetch_->asked_us = node_.now_us();
  node_.send(fetch_->source, std::move(request));
}

void SnapshotTransfer::maintain() {
  continue_fetch();
  is_fetching_ = fetch_.has_value();
  // While the leader's log does not go back far enough, it says so all the time.
  const bool is_wanted = fetch_ || node_.now_us() - fetch_not_before_us_ < kAfterFailureUs;
  if (health_.is_running() && !is_wanted) health_.explain(NodeHealth::Topic::snapshot, "");
}

// Requests chunks that are missing, or that the rate limit allows by now. Also removes an idle
// snapshot.
void SnapshotTransfer::continue_fetch() {
  if (lent_ && node_.now_us() - lent_->used_us > kLentIdleUs) {
    lent_.reset();
    store_.forget();
  }
  if (!fetch_) return;
  const std::int64_t now = node_.now_us();
  // The missing entries may have arrived through the log after all.
  const bool is_needless = health_.is_running() && progress_.applied.index >= fetch_->at_least;
  if (is_needless || now - fetch_->progress_us >= kStalledTransferUs) {
    fetch_.reset();
    if (is_needless) store_.drop_incoming();
    return;
  }
  if (fetch_->info && fetch_->received == fetch_->info->total_bytes) return finish_fetch();
  if (now - fetch_->asked_us >= kAskAgainUs) fetch_->requested = fetch_->received;
  if (fetch_->info || now - fetch_->asked_us >= kAskAgainUs) request_chunks();
}

void SnapshotTransfer::abandon_fetch(const Error& why) {
  fetch_not_before_us_ = node_.now_us() + kAfterFailureUs;
  fetch_.reset();
  health_.explain(NodeHealth::Topic::snapshot, "A snapshot could not be received: " + why.message);
}

void SnapshotTransfer::handle(const NodeId& from, SnapshotChunk& chunk) {
  if (!fetch_ || from != fetch_->source || chunk.token != fetch_->token) return;
  if (chunk.refusal) return abandon_fetch(*chunk.refusal);
  const std::int64_t now = node_.now_us();
  // The snapshot is still being made.
  if (chunk.name.empty()) {
    fetch_->progress_us = now;
    return;
  }
  const SnapshotInfo info{.name = chunk.name,
                          .position = chunk.position,
                          .total_bytes = chunk.total_bytes,
                          .digest = chunk.digest};
  if (!fetch_->info || *fetch_->info != info) {
    if (chunk.offset != 0 || info.position.index < fetch_->at_least) return;
    if (auto begun = store_.begin(info); !begun) return abandon_fetch(begun.error());
    if (reserve_ != nullptr &&
        reserve_->free_bytes() < info.total_bytes + SpaceReserve::kCopiesLeaveBytes) {
      store_.drop_incoming();
      return abandon_fetch({.code = ErrorCode::disk_full,
                            .message = "it has " + std::to_string(info.total_bytes >> 20) +
                                       " MiB, and the disk has no room for so much more."});
    }
    fetch_->info = info;
    fetch_->received = fetch_->requested = fetch_->began_at = fetch_->reused = 0;
    fetch_->early.clear();
    fetch_->guesses.erase(fetch_->guesses.upper_bound(0), fetch_->guesses.end());
    fetch_->began_us = now;
  }
  if (chunk.offset < fetch_->received || fetch_->early.contains(chunk.offset) ||
      fetch_->early.size() > kChunksAsked)
    return;
  auto bytes = unpack(chunk);
  if (!bytes) return abandon_fetch(bytes.error());
  if (!*bytes || (*bytes)->empty()) return;
  fetch_->fetched += chunk.bytes.size();
  fetch_->reused += (*bytes)->size() - chunk.bytes.size();
  fetch_->early[chunk.offset] = std::move(**bytes);
  fetch_->progress_us = now;
  while (!fetch_->early.empty() && fetch_->early.begin()->first <= fetch_->received) {
    const auto next = fetch_->early.extract(fetch_->early.begin());
    if (next.key() != fetch_->received) continue;
    if (auto written = store_.append(next.mapped()); !written)
      return abandon_fetch(written.error());
    fetch_->received += next.mapped().size();
  }
  fetch_->guesses.erase(fetch_->guesses.begin(), fetch_->guesses.lower_bound(fetch_->received));
  if (fetch_->received < info.total_bytes) return request_chunks();
  finish_fetch();
}

// Decompresses the chunk in place, and returns it with the omitted blocks. nullopt: it answers an
// earlier request, whose guess is gone.
Result<std::optional<std::string>> SnapshotTransfer::unpack(SnapshotChunk& chunk) const {
  const std::size_t max_bytes = node_.limits().snapshot_chunk_bytes;
  if (chunk.compressed) {
    auto bytes = decompress_chunk(chunk.bytes, max_bytes);
    if (!bytes) return fail(bytes);
    chunk.bytes = std::move(*bytes);
  }
  const auto guess = fetch_->guesses.find(chunk.offset);
  auto whole =
      fill_omitted_blocks(chunk.bytes, chunk.omitted,
                          guess == fetch_->guesses.end() ? std::string_view() : guess->second);
  if (whole && whole->size() > max_bytes)
    return fail(ErrorCode::corrupt, "a chunk is larger than was asked for.");
  return whole;
}

// Makes the received snapshot ready to install. This happens when the lane is reopened.
void SnapshotTransfer::finish_fetch() {
  const SnapshotInfo info = *fetch_->info;
  fetch_->progress_us = node_.now_us();
  if (!is_beyond_log_ && node_.keeps(Rule::repair_within_log) &&
      consensus_.view().commit < info.position.index)
    return;
  const std::uint64_t fetched = fetch_->fetched;
  fetch_.reset();
  if (health_.is_running() && progress_.applied.index >= info.position.index)
    return store_.drop_incoming();
  const auto digest = store_.incoming_digest();
  if ((!digest || *digest != info.digest) && node_.keeps(Rule::verify_snapshots)) {
    store_.drop_incoming();
    fetches_whole_ = true;
    return abandon_fetch({.code = ErrorCode::corrupt, .message = "its digest does not match."});
  }
  if (auto done = store_.complete(); !done) return abandon_fetch(done.error());
  received_index_ = info.position.index;
  health_.go_down(NodeState::installing,
                  {.code = ErrorCode::node_unavailable,
                   .message = "Node " + node_.id() + " installs a snapshot of index " +
                              std::to_string(info.position.index) + ". It has fetched " +
                              std::to_string(fetched) + " of its " +
                              std::to_string(info.total_bytes) + " bytes.",
                   .node = node_.id()});
}

bool SnapshotTransfer::is_idle() const {
  const bool sends =
      lent_ && lent_->sent_to.empty() && node_.now_us() - lent_->used_us < kStalledTransferUs;
  return !fetch_ && !making_from_ && !sends;
}

std::optional<Index> SnapshotTransfer::log_needed_from() const {
  return lent_ ? std::optional(lent_->info.position.index) : making_from_;
}

void SnapshotTransfer::handle(const NodeId& from, SnapshotRequest& request) {
  const auto answer = [&](std::optional<Error> refusal) {
    node_.send(from, SnapshotChunk{.token = request.token, .refusal = std::move(refusal)});
  };
  // If this fails, the applied index stays behind.
  if (health_.is_running()) std::ignore = progress_.deferred.write();
  if (!health_.is_running() || progress_.applied_index < request.at_least) {
    return answer(Error{.code = ErrorCode::node_unavailable,
                        .message = "Node " + node_.id() + " has no snapshot of index " +
                                   std::to_string(request.at_least) + " or later.",
                        .node = node_.id()});
  }
  // A node that starts over after the last chunk may have found the file damaged.
  if (lent_ && request.name.empty()) {
    const auto sent = lent_->sent_to.find(from);
    if (sent != lent_->sent_to.end() && sent->second != request.token) lent_.reset();
  }
  if (!lent_ || lent_->info.position.index < request.at_least) {
    if (not_made_) return answer(std::exchange(not_made_, std::nullopt));
    // A new node fetches thousands of databases, so it should not have to ask again for each.
    awaiting_[from] = request;
    make_snapshot();
    return answer(std::nullopt);
  }
  lent_->used_us = node_.now_us();
  const SnapshotInfo& info = lent_->info;
  SnapshotChunk chunk{.token = request.token,
                      .name = info.name,
                      .position = info.position,
                      .total_bytes = info.total_bytes,
                      .digest = info.digest,
                      .offset = request.name == info.name ? request.offset : 0};
  const std::size_t max_bytes = std::min<std::uint64_t>(request.max_bytes, kMaxChunkBytes);
  if (chunk.offset + max_bytes >= info.total_bytes) lent_->sent_to[from] = request.token;
  if (chunk.offset != request.offset) request.checksums.clear();
  node_.readers().post(
      [this, from, max_bytes, request = std::move(request), chunk = std::move(chunk)]() mutable {
        auto bytes = store_.read(chunk.offset, max_bytes);
        if (!bytes) chunk.refusal = bytes.error();
        if (bytes) chunk.bytes = std::move(*bytes);
        chunk.omitted = omit_equal_blocks(chunk.bytes, request.checksums);
        if (auto compressed = request.compressed ? compress_chunk(chunk.bytes) : std::nullopt) {
          chunk.bytes = std::move(*compressed);
          chunk.compressed = true;
        }
        node_.send(from, std::move(chunk));
      });
}

void SnapshotTransfer::make_snapshot() {
  if (making_from_) return;
  making_from_ = progress_.durable;
  has_begun_one_ = true;
  lent_.reset();
  node_.readers().post([this] {
    auto made = store_.make(files_);
    node_.writer().post([this, made = std::move(made)] {
      making_from_.reset();
      if (made) {
        lent_ = Lent{.info = *made, .used_us = node_.now_us()};
      } else {
        not_made_ = made.error();
        verifier_.note_failed_check(made.error());
      }
      for (auto& [from, request] : std::exchange(awaiting_, {})) {
        if (made && made->position.index >= request.at_least) handle(from, request);
      }
    });
  });
}

}  // namespace quorate
