// A volume in memory, with short responses, for tests of what a host does with them.
#pragma once

#include <sys/stat.h>

#include <atomic>
#include <map>
#include <mutex>
#include <stdexcept>

#include "clients/volume/link/volume_link.hpp"
#include "protocol/volumes/edit_script.hpp"

namespace quorate::volume {

class MemoryVolume final : public VolumeLink {
 public:
  MemoryVolume() { force({InodeRow{.id = kRootInode, .mode = S_IFDIR | 0755}}); }

  // Stores the rows unchecked.
  void force(const std::vector<Change>& changes) {
    const std::scoped_lock lock(mutex_);
    store(changes);
  }
  VolumeState edit(const auto& change_state) {
    const std::scoped_lock lock(mutex_);
    change_state(state_);
    return state_;
  }
  VolumeState state() {
    return edit([](VolumeState&) {});
  }
  void forget_removals() {
    const std::scoped_lock lock(mutex_);
    std::erase_if(log_, [](const auto& entry) { return is_removal(entry.second); });
    state_.horizon = state_.version;
  }

  Result<VolumeReply> try_query(const VolumeQuery& query) override {
    const std::scoped_lock lock(mutex_);
    VolumeReply reply{.state = state_};
    std::visit([&](const auto& subject) { answer(subject, reply); }, query.subject);
    return reply;
  }

  Result<StepOutcome> try_step(const VolumeStep& step) override {
    const std::scoped_lock lock(mutex_);
    const auto* const commit = std::get_if<CommitStep>(&step.action);
    if (commit == nullptr) return StepOutcome{.state = state_};
    if (const Result<VolumeStep> valid = decode_volume_step(encode(step)); !valid)
      return fail(valid);
    if (commit->version == state_.version && commits_until_takeover-- == 0) state_.owner = {};
    if (commit->mount != state_.owner.mount)
      return StepOutcome{.verdict = StepOutcome::Verdict::other_owner, .state = state_};
    if (commit->version == state_.version) store(commit->changes);
    if (commit->version_after() != state_.version)
      return StepOutcome{.verdict = StepOutcome::Verdict::other_version, .state = state_};
    if (loses_response.exchange(false)) return fail(ErrorCode::no_leader, "lost", Outcome::unknown);
    return StepOutcome{.state = state_};
  }

  std::atomic<int> commits_until_takeover = -1;
  std::atomic<bool> loses_response = false;

 private:
  static constexpr std::size_t kMaxRows = 7;

  static bool is_removal(const Change& change) {
    if (const auto* const inode = std::get_if<InodeRow>(&change)) return inode->mode == 0;
    if (const auto* const name = std::get_if<NameRow>(&change)) return name->inode == 0;
    return std::holds_alternative<CutRow>(change);
  }

  void store(const std::vector<Change>& changes) {
    if (changes.empty()) ++state_.version;
    for (const Change& change : changes) {
      log_[++state_.version] = change;
      std::visit([this](const auto& row) { index(row); }, change);
    }
  }
  void supersede(std::uint64_t& version) { log_.erase(std::exchange(version, state_.version)); }
  void index(const BlockRow& row) { supersede(blocks_[row.place]); }
  void index(const EditRow& edit) {
    const BlockLookup lookup = [this](BlockPlace place) -> std::string_view {
      if (!blocks_.contains(place)) return {};
      return std::get<BlockRow>(log_.at(blocks_.at(place))).bytes;
    };
    BlockRow block{edit.place, std::string(lookup(edit.place))};
    if (!apply_edit(edit, block.bytes, lookup)) throw std::logic_error("an edit does not fit");
    log_[state_.version] = block;
    index(block);
  }
  void index(const NameRow& row) { supersede(names_[{row.directory, row.name}]); }
  void index(const CutRow& row) {
    const auto end = blocks_.lower_bound({row.inode, row.end});
    for (auto at = blocks_.lower_bound({row.inode, row.first}); at != end; at = blocks_.erase(at))
      log_.erase(at->second);
  }
  void index(const InodeRow& row) {
    if (const auto former = log_.find(inodes_[row.id]); former != log_.end())
      state_.bytes -= std::get<InodeRow>(former->second).size;
    state_.bytes += row.size;
    state_.last_inode = std::max(state_.last_inode, row.id);
    supersede(inodes_[row.id]);
    if (row.mode == 0) index(CutRow{.inode = row.id});
  }

  void answer(const auto&, VolumeReply&) const {}
  void answer(const ChangesQuery& query, VolumeReply& reply) const {
    auto at = log_.upper_bound(query.after);
    for (; at != log_.end() && reply.changes.size() < kMaxRows; ++at) {
      const auto& [version, change] = *at;
      if (is_removal(change) && (query.after == 0 || version <= query.removals_after)) continue;
      if (query.with_blocks || std::holds_alternative<InodeRow>(change) ||
          std::holds_alternative<NameRow>(change))
        reply.changes.push_back(change);
    }
    reply.is_complete = at == log_.end();
    reply.next_after = reply.is_complete ? state_.version : at->first - 1;
  }
  void answer(const ChecksumsQuery& query, VolumeReply& reply) const {
    auto at = blocks_.lower_bound(query.from);
    for (; at != blocks_.end() && reply.checksums.size() < kMaxRows; ++at)
      reply.checksums.push_back(
          {at->first, block_checksum(std::get<BlockRow>(log_.at(at->second)).bytes)});
    reply.is_complete = at == blocks_.end();
    if (!reply.is_complete) reply.next_place = at->first;
  }
  void answer(const BlocksQuery& query, VolumeReply& reply) const {
    for (const BlockPlace place : query.wanted)
      reply.changes.push_back(blocks_.contains(place) ? log_.at(blocks_.at(place))
                                                      : BlockRow{place, {}});
  }

  std::mutex mutex_;
  VolumeState state_;
  // The rows by their versions, and the versions by the rows' keys.
  std::map<std::uint64_t, Change> log_;
  std::map<BlockPlace, std::uint64_t> blocks_;
  std::map<InodeId, std::uint64_t> inodes_;
  std::map<std::pair<InodeId, std::string>, std::uint64_t> names_;
};

}  // namespace quorate::volume
