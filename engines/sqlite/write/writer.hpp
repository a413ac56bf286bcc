// Runs batches of clients' transactions in a draft, and seals them. The members work as those of
// EngineDraft with the same names. Destroying the writer drops the draft.
//
// Threads: the engine's.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "engines/sqlite/write/draft_session.hpp"
#include "engines/sqlite/write/mount_writes.hpp"

namespace quorate {

class Writer {
 public:
  // Both must outlive the writer.
  Writer(pages::PageCopy& copy, DatabaseActivity& activity)
      : copy_(copy),
        activity_(activity),
        draft_(copy, activity.vacuum),
        history_(copy.committed()->file, copy.history().settings()),
        mounts_(copy, draft_, history_) {}

  pages::Draft& draft() { return draft_; }

  Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits);
  Result<BatchOutcome> prepare_step(const Transaction& step, const PrepareLimits& limits);
  bool has_open_turn() const { return has_open_turn_; }
  Result<bool> release_early();
  std::size_t released() const { return shelf_.transactions; }
  Result<std::optional<BatchOutcome>> extend(const Batch& more, const PrepareLimits& limits);
  // Opens a batch with SQL that is not a client's.
  Result<void> execute(const std::string& sql);
  // If it fails while the draft is sealing, the writer can only be destroyed.
  Result<ChangesPart> changes(std::size_t max_bytes);
  // Precondition: the draft is not sealing.
  void discard_batch() noexcept;

 private:
  // For each transaction in the batch that must not run again: what came of it. It has failed, or
  // was only tried.
  using Settled = std::vector<std::optional<Result<TransactionResult>>>;
  // What is known about the pages on the draft's shelf.
  struct Shelf {
    std::size_t transactions = 0;
    // See Draft::begin_sealing().
    PageNumber own_page = 0;
    pages::BatchSummary summary = {};
  };

  // Runs work in the draft. If it fails, the open batch is discarded.
  template <typename Work>
  auto attempt(Work work) -> decltype(work());
  Result<void> check_closed() const;
  // Commits the open batch's write transaction, and moves its pages to the shelf.
  Result<void> commit_to_shelf();
  ChangesPart take(std::size_t max_bytes);
  // Discards what the open batch has done, and begins its write transaction.
  void begin(const PrepareLimits& limits);
  void begin_session(const PrepareLimits& limits);
  Result<BatchOutcome> prepare_pages(const Transaction& step, const PrepareLimits& limits);
  Result<BatchOutcome> run_batch(const Batch& batch, const PrepareLimits& limits);
  // Runs the batch on top of the open one. Returns false if the write transaction must begin again,
  // because the transaction after those in `outcome` has ended it or, without savepoints, has
  // failed.
  Result<bool> run_pass(std::span<const Transaction> batch, const PrepareLimits& limits,
                        Settled& settled, BatchOutcome& outcome, bool in_savepoints);

  pages::PageCopy& copy_;
  DatabaseActivity& activity_;
  pages::Draft draft_;
  BatchHistory history_;
  MountWrites mounts_;
  // Opened when needed, and closed when what it has cached may be wrong.
  std::unique_ptr<DraftSession> session_;
  Shelf shelf_;
  // Number of the next batches that are to use savepoints.
  int batches_in_savepoints_ = 0;
  bool is_open_ = false;
  // The open batch is a transaction that waits for its next step.
  bool has_open_turn_ = false;
};

}  // namespace quorate
