// Reverses changes that are in a file, as one transaction and in constant memory. They reach the
// leader in steps, under the write lock. If it loses the lock, as at a change of leader, it
// begins again.
//
// Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <vector>

#include "core/coordinator/database.hpp"
#include "core/history/undo_commands.hpp"
#include "server/api/database_access.hpp"
#include "server/api/write_lock_client.hpp"
#include "server/scripts/script_file.hpp"

namespace quorate {

class StagedUndo {
 public:
  // The file has the blocks as in block_frames.hpp. `access` must outlive the undo.
  StagedUndo(const DatabaseAccess& access, RequestContext context, ScriptFile file,
             IdempotencyKey key);
  ~StagedUndo() { lock_.release(); }
  StagedUndo(const StagedUndo&) = delete;
  StagedUndo& operator=(const StagedUndo&) = delete;

  // Errors: those of the commands; malformed_request and limit_exceeded for the file.
  boost::asio::awaitable<Result<WriteReceipt>> run(UndoOptions options);

 private:
  boost::asio::awaitable<Result<WriteReceipt>> run_steps(UndoOptions options);
  Result<std::vector<Statement>> read_step(std::uint64_t& offset) const;

  const DatabaseAccess& access_;
  const RequestContext context_;
  const ScriptFile file_;
  const IdempotencyKey key_;
  WriteLockClient lock_;
};

}  // namespace quorate
