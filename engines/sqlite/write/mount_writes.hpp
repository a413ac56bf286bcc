// Runs the steps of mounts (protocol/pages/page_step.hpp) in a draft, and knows who owns the
// database.
//
// Threads: the engine's. Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <cstdint>
#include <optional>

#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/write/page_intake.hpp"
#include "protocol/pages/page_step.hpp"

namespace quorate {

class MountWrites {
 public:
  // All must outlive it. Precondition: the draft has no batches.
  MountWrites(pages::PageCopy& copy, pages::Draft& draft, BatchHistory& history);

  // Runs a step in the open batch, which must have nothing but earlier parts of the same commit.
  // After a failure, that must be discarded.
  Result<TransactionResult> run(const Transaction& command, const PrepareLimits& limits);
  void discard() { open_.reset(); }
  // If the open batch has such steps, ends it and returns the SQLite version to seal it with. Adds
  // the writer to the summary.
  std::optional<std::uint32_t> seal(pages::BatchSummary& summary);

  // Error: database_owned or database_is_volume, unless the transaction may run although it is not
  // a mount's.
  Result<void> admit(const Transaction& transaction);

 private:
  struct Open {
    PageIntake pages;
    // From this batch on, the database is an application's.
    bool marks = false;
    std::optional<PageOwner> new_owner = {};
    std::string user = {};
    MountId mount = 0;
  };

  Result<void> check_sender(const PageStepHead& head) const;
  Result<void> take_pages(Open& open, const PageStep& step, const PrepareLimits& limits);
  Result<void> change_owner(Open& open, const PageStepHead& head, const Transaction& command);
  Result<void> check_no_history() const;
  bool is_volume();

  pages::Draft& draft_;
  BatchHistory& history_;
  std::uint64_t epoch_ = 0;
  // As of the last sealed batch. It has no meaning in a volume.
  PageOwner owner_;
  // Spares other databases from reading their mark for each transaction.
  bool may_be_volume_ = false;
  std::optional<Open> open_;
};

}  // namespace quorate
