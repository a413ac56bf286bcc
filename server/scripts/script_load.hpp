// Runs a script of any length as one transaction, in constant memory: in steps, under the write
// lock. If it loses the lock, as at a change of leader, it begins again.
//
// Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "server/api/database_access.hpp"
#include "server/api/write_lock_client.hpp"
#include "server/scripts/script_file.hpp"
#include "server/scripts/script_reader.hpp"

namespace quorate {

struct ScriptOptions {
  std::optional<ConsistencyMode> mode = {};
  // For a load, only the wait for the write lock counts.
  std::chrono::milliseconds timeout;
  // The changes are undone.
  bool is_dry_run = false;
  bool reports_progress = false;
};

class ScriptLoad {
 public:
  // `access` must outlive it. Without a key, it makes one up.
  ScriptLoad(const DatabaseAccess& access, RequestContext context, ScriptFile file, DumpPlan plan,
             ScriptOptions options, std::optional<std::string> key);
  // Releases the write lock, if it has requested it.
  ~ScriptLoad();
  ScriptLoad(const ScriptLoad&) = delete;
  ScriptLoad& operator=(const ScriptLoad&) = delete;

  // Runs the next part, and returns the receipt after the last one. It has no results. Must not be
  // called after that, or after an error.
  boost::asio::awaitable<Result<std::optional<WriteReceipt>>> advance();

  std::uint64_t done_bytes() const { return offset_; }
  std::uint64_t all_bytes() const { return file_.size(); }

 private:
  void begin_again();
  Result<ScriptPart> read_part();
  boost::asio::awaitable<Result<std::optional<WriteReceipt>>> run_next();
  Transaction new_step(std::vector<Statement> statements) const;

  const DatabaseAccess& access_;
  const RequestContext context_;
  const ScriptFile file_;
  const DumpPlan plan_;
  const ScriptOptions options_;
  const IdempotencyKey key_;
  WriteLockClient lock_;

  // --- of this attempt ---
  std::optional<ScriptReader> reader_;
  std::uint64_t offset_ = 0;
  bool is_read_ = false;
  WriteReceipt opening_;
};

}  // namespace quorate
