// Keeps a node's copy of `main` level with the committed log for as long as it has rows. Pages are
// left to the node itself. Blocks; not thread-safe.
#pragma once

#include <memory>
#include <optional>

#include "server/door/copy_choice.hpp"
#include "server/door/log_agreement.hpp"
#include "server/door/rows/row_replay.hpp"

namespace quorate::door {

// Errors of all members: io_error, disk_full. Any other failure makes the rows unusable.
class OwnCopy {
 public:
  // Raft must not be using the log yet.
  static Result<OwnCopy> open(const StoredNode& node, LogStore& log);

  // The position of the rows; nullopt if there are none to follow the log.
  std::optional<Position> applied() const;
  // Applies some more entries. Returns whether all up to `commit` are applied.
  Result<bool> follow(LogAgreement& log, Index commit);
  // Precondition: the log has no more changes of rows. Reads all rows once, if `compares`.
  Result<ReportedCopy> report(bool compares);
  // Precondition: report() has found rows. Further errors: those of RowReplay::make_base().
  Result<void> make_base(const std::filesystem::path& target) { return rows_->make_base(target); }
  // Once the cluster is upgraded, sets aside rows that are left, so that the node fetches pages.
  Result<void> finish();

 private:
  explicit OwnCopy(const StoredNode& node) : node_(node.config), kind_(node.copy) {}
  Result<void> give_up(const Error& error);
  void notice_pages();

  NodeConfig node_;
  MainKind kind_;
  // Null unless kind_ is `rows` or `doubted_rows`.
  std::unique_ptr<RowReplay> rows_;
  // The last entry that rows_ has had, which may be part of an unfinished batch.
  Index taken_ = 0;
  std::optional<ContentDigest> digest_;
};

}  // namespace quorate::door
