// An engine that Quorate replicates, as its owner sees it. Other code takes only the side that it
// uses: EngineDraft, EngineReplica, EngineFiles or EngineReads. No member takes Quorate's locks.
//
// A new engine derives from BasicEngine (core/storage/basic_engine.hpp), which implements most of
// this. docs/internals/engines.md shows one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/storage/engine.hpp"
#include "core/storage/engine_draft.hpp"
#include "core/storage/engine_files.hpp"
#include "core/storage/engine_reads.hpp"
#include "core/storage/engine_replica.hpp"

namespace quorate {

class ReplicatedEngine : public StorageEngine,
                         public EngineDraft,
                         public EngineReplica,
                         public EngineFiles,
                         public EngineReads {
 public:
  // StorageEngine shares these with one of the sides. Declaring them here makes calls unambiguous.
  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) override = 0;
  Result<BatchOutcome> prepare_step(const Transaction& step, const PrepareLimits& limits) override {
    return StorageEngine::prepare_step(step, limits);
  }
  bool has_open_turn() const override { return false; }
  Result<std::optional<std::string>> find_outcome(const std::string& key) override = 0;
  Position get_version() const override = 0;
  Result<void> check_health() override = 0;
  Result<std::unique_ptr<Reader>> open_reader() override = 0;
  Result<std::unique_ptr<Cursor>> open_cursor(Query query) override = 0;
  void interrupt_readers() noexcept override {}

  // Seals, applies and commits the open batch at the next position, without a log.
  Result<void> commit(const std::vector<KeyedOutcome>& outcomes) final;
  void rollback() noexcept final {
    discard_batch();
    release();
  }
};

}  // namespace quorate
