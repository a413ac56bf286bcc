#include "server/history/undo/staged_undo.hpp"

#include <utility>

#include "core/commands/command.hpp"
#include "core/util/random_number.hpp"
#include "engines/sqlite/undo/undo_id.hpp"
#include "server/api/handler_tools.hpp"
#include "server/history/undo/block_frames.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr std::size_t kStagedStepBytes = 2UL * 1024 * 1024;
constexpr std::size_t kStagedStepBlocks = 1'000;
// With the rest of its step, it stays below kMaxTransactionBytes.
constexpr std::size_t kMaxStagedBlockBytes = 120UL * 1024 * 1024;
// The last step reverses all rows.
constexpr std::chrono::hours kLongestReversal{6};

Transaction undo_step(std::vector<Statement> statements) {
  return {.statements = std::move(statements), .is_load = true};
}

}  // namespace

StagedUndo::StagedUndo(const DatabaseAccess& access, RequestContext context, ScriptFile file,
                       IdempotencyKey key)
    : access_(access),
      context_(std::move(context)),
      file_(std::move(file)),
      key_(std::move(key)),
      lock_(access.database, access.limits, context_) {}

awaitable<Result<WriteReceipt>> StagedUndo::run(UndoOptions options) {
  // Each run has its own attempts.
  lock_.reset({});
  while (true) {
    Result<WriteReceipt> receipt = co_await run_steps(options);
    lock_.release();
    if (receipt || !lock_.start_over(receipt.error(), "undo")) co_return receipt;
  }
}

awaitable<Result<WriteReceipt>> StagedUndo::run_steps(UndoOptions options) {
  const std::chrono::milliseconds step_time = access_.limits.max_timeout;
  Transaction opening = undo_step({command_statement(StageUndoCommand{})});
  if (!options.is_dry_run) opening.key = key_;
  Result<WriteReceipt> receipt =
      co_await lock_.try_step(std::move(opening), deadline_after(step_time));
  // With a report, this is the outcome that is stored under the key.
  if (!receipt || undo_report_in(receipt->result)) co_return receipt;
  for (std::uint64_t offset = 0; offset < file_.size();) {
    Result<std::vector<Statement>> blocks = read_step(offset);
    if (!blocks) co_return fail(blocks);
    Transaction step = undo_step(std::move(*blocks));
    receipt = co_await lock_.try_step(std::move(step), deadline_after(step_time));
    if (receipt) continue;
    receipt.error().outcome = Outcome::not_applied;
    co_return receipt;
  }
  Transaction last = undo_step({command_statement(UndoCommand{.options = options})});
  const Deadline deadline = deadline_after(kLongestReversal);
  if (options.is_dry_run) co_return co_await lock_.try_step(std::move(last), deadline);
  last.id = make_upload_undo_id(random_number());
  last.key = key_;
  co_return co_await lock_.commit(std::move(last), deadline);
}

Result<std::vector<Statement>> StagedUndo::read_step(std::uint64_t& offset) const {
  std::vector<Statement> blocks;
  const std::uint64_t end = std::min(file_.size(), offset + kStagedStepBytes);
  while (offset < end && blocks.size() < kStagedStepBlocks) {
    const Result<std::string> head = file_.read(offset, kFrameHeadBytes);
    if (!head) return fail(head);
    const std::size_t bytes = framed_block_bytes(*head);
    if (offset + kFrameHeadBytes + bytes > file_.size())
      return fail(ErrorCode::malformed_request, "The body ends in the middle of a block of rows.");
    if (bytes > kMaxStagedBlockBytes) {
      return fail(ErrorCode::limit_exceeded, "A block of rows has more than " +
                                                 std::to_string(kMaxStagedBlockBytes) + " bytes.");
    }
    Result<std::string> block = file_.read(offset + kFrameHeadBytes, bytes);
    if (!block) return fail(block);
    blocks.push_back(command_statement(StageUndoCommand{std::move(*block)}));
    offset += kFrameHeadBytes + bytes;
  }
  return blocks;
}

}  // namespace quorate
