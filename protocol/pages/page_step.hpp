// What a mount sends to write. Each PageStep is a command (core/commands/page_command.hpp), and
// travels as a step of a transaction (write_lock_steps.hpp). It requires an admin of the database.
//
// The lock only decides who waits. What commits is decided by the epoch, the owner and the digest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/pages/page_list.hpp"
#include "protocol/reports/mount_report.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

enum class PageAction : std::uint8_t {
  // Takes the write lock, or renews it.
  lock,
  // Frees it.
  release,
  // Has pages of a commit, but not the last ones.
  part,
  commit,
  // Uses up a commit's number, so that the commit has either happened or never will.
  settle,
  // Replaces the owner. Only the server sends this.
  own,
};

// The exclusive mount that alone may write to a database.
struct PageOwner {
  // 0 if there is none.
  MountId mount = 0;
  // After so much silence, it has stopped.
  std::uint32_t lease_ms = 0;
  std::string host = {};
};

// The note (core/history/history_commands.hpp) that has the owner.
inline constexpr std::string_view kOwnerNote = "mount owner";
// A mount reports so many of the write locks that it holds.
inline constexpr std::size_t kMostReportedLocks = 16;

struct PageStepHead {
  PageAction action = PageAction::lock;
  // See PageReply::epoch.
  std::uint64_t epoch = 0;
  // The sender. With `own`, the owner that is replaced.
  MountId mount = 0;
  // Whether the sender believes that it owns the database.
  bool is_owner = false;
  // Counts the mount's commits. A commit happens once, however often it is sent.
  std::uint64_t sequence = 0;
  // See LockStep::id.
  std::uint64_t lock = 0;
  // The sender has got the lock before. A new leader serves it first.
  bool has_held_lock = false;
  // The lock stays with the sender after this commit.
  bool keeps_lock = false;
  // For each part but the first: PageOutcome::progress of the one before.
  std::optional<Digest> progress = {};
  // Of the pages that the commit was built on, and of those after it.
  std::uint64_t digest_before = 0;
  std::uint64_t digest_after = 0;
  // With `own`.
  PageOwner new_owner = {};
};

struct PageStep {
  PageStepHead head;
  // In ascending order through all parts. They include each page by which the database grows.
  std::vector<NumberedPage> pages = {};
};

struct PageOutcome {
  // The commit with this number has happened, now or earlier.
  bool is_committed = false;
  // Of the database: after that commit, or else now.
  std::uint64_t digest = 0;
  // Before this step. `own` has had no effect unless this is the one that it names.
  PageOwner owner = {};
  Digest progress = {};
};

std::string encode(const PageOwner& owner);
std::string encode(const PageStep& step);
std::string encode(const PageOutcome& outcome);
std::optional<PageOwner> decode_page_owner(std::string_view bytes);
// Error: malformed_request.
Result<PageStep> decode_page_step(std::string_view bytes);
// Error: io_error.
Result<PageOutcome> decode_page_outcome(std::string_view bytes);

void put_owner(Encoder& out, const PageOwner& owner);
PageOwner get_owner(Decoder& in);

// Appends what encode() returns.
void put_page_step(Encoder& out, const PageStep& step);
// Returns the size of that, without copying the pages.
std::size_t page_step_bytes(const PageStep& step);
// The error of decode_page_step().
Error malformed_page_step();

StatementResult to_result(const PageOutcome& outcome);
// Error: io_error.
Result<PageOutcome> page_outcome_in(const TransactionResult& result);

}  // namespace quorate
