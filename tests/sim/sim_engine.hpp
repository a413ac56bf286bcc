// The memory engine with its snapshots on a simulated disk. It reports what each node prepares to
// the World, which decides what goes wrong.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/data/write_lock_steps.hpp"
#include "core/storage/group_committer.hpp"
#include "engines/memory/memory_engine.hpp"
#include "tests/sim/sim_disk.hpp"

namespace quorate::sim {

// How often drafts were used in ways that one batch at a time never needs.
struct DraftCounts {
  // Batches that began, and that were sealed, on top of one that was not applied yet.
  std::uint64_t run_on_top = 0;
  std::uint64_t sealed_on_top = 0;
  // Drafts that were dropped with sealed batches in them.
  std::uint64_t dropped = 0;
  // Steps that went on with an open transaction.
  std::uint64_t continued = 0;
  // Steps that ran on top of undecided transactions, and log entries that several of them shared.
  std::uint64_t steps_on_top = 0;
  std::uint64_t shared_releases = 0;
};

class SimEngine final : public MemoryEngine, public GroupCommitter {
 public:
  // `before_prepare` gets every batch before it is prepared, and `may_extend` decides whether
  // transactions may be added to one. `on_changes` gets all changes of a prepared batch.
  // `before_apply` gets the changes for the copy, accumulated part by part. `guess` stands for
  // guess_snapshot(). `on_run` is called while a transaction of a batch runs.
  SimEngine(std::shared_ptr<MemoryDisk> content, bool is_plain, SimDisk& disk, DraftCounts& counts,
            std::function<void(const Batch&)> before_prepare,
            std::function<bool(const Batch&)> may_extend,
            std::function<void(std::string_view)> on_changes,
            std::function<void(std::string_view)> before_apply,
            std::function<std::string(std::uint64_t, std::size_t)> guess,
            std::function<void(const Transaction&)> on_run)
      : MemoryEngine(content, is_plain ? kPlainPolicy : kMainPolicy),
        content_(std::move(content)),
        disk_(disk),
        counts_(counts),
        before_prepare_(std::move(before_prepare)),
        may_extend_(std::move(may_extend)),
        on_changes_(std::move(on_changes)),
        before_apply_(std::move(before_apply)),
        guess_(std::move(guess)),
        on_run_(std::move(on_run)) {}

  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override {
    before_prepare_(batch);
    changes_.clear();
    if (sealed_batches() != 0) ++counts_.run_on_top;
    return MemoryEngine::prepare(batch, with_slow_ones(limits, batch));
  }

  Result<BatchOutcome> prepare_step(const Transaction& step, const PrepareLimits& limits) override {
    const Batch alone{step};
    before_prepare_(alone);
    changes_.clear();
    if (is_continuation(step)) ++counts_.continued;
    if (sealed_batches() != 0 || released() != 0) ++counts_.steps_on_top;
    return MemoryEngine::prepare_step(step, with_slow_ones(limits, alone));
  }

  Result<ChangesPart> changes(std::size_t max_bytes) override {
    const bool is_on_top = sealed_batches() != 0;
    if (released() > 1) ++counts_.shared_releases;
    auto part = MemoryEngine::changes(max_bytes);
    if (!part) return part;
    changes_ += part->bytes;
    if (part->is_last) on_changes_(changes_);
    if (part->is_last && is_on_top) ++counts_.sealed_on_top;
    return part;
  }

  void drop_draft() noexcept override {
    if (sealed_batches() != 0) ++counts_.dropped;
    MemoryEngine::drop_draft();
  }

  Result<void> apply(std::string_view changes) override {
    if (!is_holding()) held_changes_.clear();
    held_changes_ += changes;
    before_apply_(held_changes_);
    return MemoryEngine::apply(changes);
  }

  Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                             const PrepareLimits& limits) override {
    if (may_extend_(more)) return MemoryEngine::extend(more, with_slow_ones(limits, more));
    discard_batch();
    return std::nullopt;
  }

  std::size_t batches_before_grouping() const override { return 1; }
  std::optional<BatchSize> size_in_group(std::string_view changes) override {
    return BatchSize{.written_bytes = changes.size(), .database_bytes = size_bytes()};
  }
  Result<void> commit_group(std::span<const CommittedBatch> batches) override;

  std::string guess_snapshot(std::uint64_t offset, std::size_t bytes) const override {
    return guess_(offset, bytes);
  }

  // Its readers take every query for a fast one.
  Result<std::unique_ptr<Reader>> open_reader() override;

 protected:
  Result<void> save(const MemoryContent& content, const std::filesystem::path& target) override;
  Result<MemoryContent> load(const std::filesystem::path& source) override;

 private:
  // Reports some transactions as slow, so that they are put behind the others.
  PrepareLimits with_slow_ones(PrepareLimits limits, const Batch& batch) {
    if (!limits.stop) return limits;
    limits.stop = [this, &batch, stop = std::move(limits.stop)](std::size_t place,
                                                                std::chrono::microseconds) {
      auto reason = stop(place, std::chrono::milliseconds(++begun_ % 20 == 0 ? 50 : 0));
      if (!reason) on_run_(batch[place]);
      return reason;
    };
    return limits;
  }

  std::shared_ptr<MemoryDisk> content_;
  SimDisk& disk_;
  DraftCounts& counts_;
  // Number of transactions started.
  std::uint64_t begun_ = 0;
  std::function<void(const Batch&)> before_prepare_;
  std::function<bool(const Batch&)> may_extend_;
  std::function<void(std::string_view)> on_changes_;
  std::function<void(std::string_view)> before_apply_;
  std::function<std::string(std::uint64_t, std::size_t)> guess_;
  std::function<void(const Transaction&)> on_run_;
  // All parts so far of the open batch, and of the one that is held.
  std::string changes_;
  std::string held_changes_;
};

}  // namespace quorate::sim
