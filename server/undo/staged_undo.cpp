#include "server/undo/staged_undo.hpp"

#include <utility>

#include "core/data/turn_step.hpp"
#include "core/util/random_number.hpp"
#include "engines/sqlite/undo/undo_id.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/scripts/tried_step.hpp"
#include "server/undo/block_frames.hpp"
#include "server/undo/undo_response.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr std::size_t kStagedStepBytes = 2UL * 1024 * 1024;
constexpr std::size_t kStagedStepBlocks = 1'000;
// With the rest of its step, it stays below kMaxTransactionBytes.
constexpr std::size_t kMaxStagedBlockBytes = 120UL * 1024 * 1024;
constexpr int kMostTurns = 3;
// The last step reverses all rows.
constexpr std::chrono::hours kLongestReversal{6};

}  // namespace

StagedUndo::StagedUndo(const Services& services, RequestContext context, ScriptFile file,
                       IdempotencyKey key)
    : services_(services),
      context_(std::move(context)),
      file_(std::move(file)),
      key_(std::move(key)) {}

void StagedUndo::end_turn() {
  if (turn_ != 0) give_up_turn(services_, context_, std::exchange(turn_, 0));
  progress_.reset();
}

awaitable<Result<WriteReceipt>> StagedUndo::run(UndoOptions options) {
  for (int turns = 0; turns < kMostTurns; ++turns) {
    turn_ = random_number() | 1U;
    Result<WriteReceipt> receipt = co_await run_turn(options);
    end_turn();
    const bool has_lost_turn = !receipt && receipt.error().code == ErrorCode::version_conflict &&
                               receipt.error().statement == 0;
    if (!has_lost_turn) co_return receipt;
  }
  co_return fail(ErrorCode::node_unavailable,
                 "The undo was interrupted " + std::to_string(kMostTurns) +
                     " times, by a change of leader or by others who waited to write.");
}

awaitable<Result<WriteReceipt>> StagedUndo::run_turn(UndoOptions options) {
  const std::chrono::milliseconds step_time = services_.limits.max_timeout;
  Transaction opening = new_step({stage_undo_statement({})});
  if (!options.is_dry_run) opening.key = key_;
  Result<WriteReceipt> receipt = co_await try_step(std::move(opening), deadline_after(step_time));
  // With a report, this is the outcome that is stored under the key.
  if (!receipt || undo_report_in(receipt->result)) co_return receipt;
  for (std::uint64_t offset = 0; offset < file_.size();) {
    Result<std::vector<Statement>> blocks = read_step(offset);
    if (!blocks) co_return fail(blocks);
    Transaction step = new_step(std::move(*blocks));
    receipt = co_await try_step(std::move(step), deadline_after(step_time));
    if (receipt) continue;
    receipt.error().outcome = Outcome::not_applied;
    co_return receipt;
  }
  Transaction last = new_step({undo_statement({.options = options})});
  const WriteOptions write{.deadline = deadline_after(kLongestReversal), .context = context_};
  if (options.is_dry_run) co_return co_await try_step(std::move(last), write.deadline);
  last.id = make_upload_undo_id(random_number());
  last.key = key_;
  co_return co_await write_transaction(services_, std::move(last), write);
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
    blocks.push_back(stage_undo_statement(std::move(*block)));
    offset += kFrameHeadBytes + bytes;
  }
  return blocks;
}

Transaction StagedUndo::new_step(std::vector<Statement> statements) const {
  if (progress_) statements.insert(statements.begin(), continuation(*progress_));
  return {.statements = std::move(statements), .is_load = true, .turn = turn_, .is_command = true};
}

awaitable<Result<WriteReceipt>> StagedUndo::try_step(Transaction step, Deadline deadline) {
  only_try(step);
  return send_tried_step(services_, std::move(step), {.deadline = deadline, .context = context_},
                         &progress_);
}

}  // namespace quorate
