// Reverses changes that are in a file, as one transaction and in constant memory. They reach the
// leader as the steps of a turn (core/data/turn_step.hpp). If it loses that turn, as at a change of
// leader, it begins again.
//
// Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/coordinator/database.hpp"
#include "core/history/undo_commands.hpp"
#include "server/scripts/script_file.hpp"

namespace quorate {

struct Services;

class StagedUndo {
 public:
  // The file has the blocks as in block_frames.hpp. `services` must outlive the undo.
  StagedUndo(const Services& services, RequestContext context, ScriptFile file, IdempotencyKey key);
  ~StagedUndo() { end_turn(); }
  StagedUndo(const StagedUndo&) = delete;
  StagedUndo& operator=(const StagedUndo&) = delete;

  // Errors: those of the commands; malformed_request and limit_exceeded for the file.
  boost::asio::awaitable<Result<WriteReceipt>> run(UndoOptions options);

 private:
  boost::asio::awaitable<Result<WriteReceipt>> run_turn(UndoOptions options);
  boost::asio::awaitable<Result<WriteReceipt>> try_step(Transaction step, Deadline deadline);
  Transaction new_step(std::vector<Statement> statements) const;
  Result<std::vector<Statement>> read_step(std::uint64_t& offset) const;
  void end_turn();

  const Services& services_;
  const RequestContext context_;
  const ScriptFile file_;
  const IdempotencyKey key_;
  // 0 between turns.
  std::uint64_t turn_ = 0;
  // nullopt until the turn has been opened.
  std::optional<Digest> progress_;
};

}  // namespace quorate
