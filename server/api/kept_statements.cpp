#include "server/api/kept_statements.hpp"

#include <utility>

#include "base/util/random_number.hpp"
#include "core/data/write_lock_steps.hpp"
#include "core/wire/transaction_codec.hpp"

namespace quorate {

KeptStatements::KeptStatements(std::size_t most_bytes)
    : most_bytes_(most_bytes), keeper_(random_number()) {}

bool KeptStatements::Log::has(Prefix prefix) const {
  return prefix.count == 0 || (prefix.count <= statements.size() &&
                               statements[prefix.count - 1].progress == prefix.progress);
}

void KeptStatements::append(const std::string& id, Prefix after,
                            const std::vector<Statement>& statements) {
  std::vector<Kept> more;
  Digest progress = after.progress;
  for (const Statement& statement : statements) {
    Encoder out;
    put(out, std::vector{statement});
    progress = progress_after(progress, statement.repetition.value_or(Repetition{}));
    more.push_back({.statement = out.take(), .progress = progress});
  }
  const auto size_of_kept = [](const Kept& kept) {
    return sizeof(Kept) + kept.statement.capacity();
  };
  const Deadline now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  auto found = by_id_.find(id);
  if (found == by_id_.end() && after.count == 0)
    found = by_id_.emplace(id, logs_.insert(logs_.end(), Log{.id = id})).first;
  if (found == by_id_.end() || !found->second->has(after)) return;
  logs_.splice(logs_.end(), logs_, found->second);
  Log& log = logs_.back();
  bytes_ -= log.bytes;
  for (; log.statements.size() > after.count; log.statements.pop_back())
    log.bytes -= size_of_kept(log.statements.back());
  for (Kept& kept : more) {
    log.bytes += size_of_kept(kept);
    log.statements.push_back(std::move(kept));
  }
  bytes_ += log.bytes;
  log.expires = now + kLongestTransaction;
  // One that is too large alone displaces no others.
  if (log.bytes > most_bytes_) remove(std::prev(logs_.end()));
  while (!logs_.empty() && (bytes_ > most_bytes_ || logs_.front().expires < now))
    remove(logs_.begin());
}

std::optional<std::vector<Statement>> KeptStatements::find(const std::string& id,
                                                           Prefix prefix) const {
  std::vector<Statement> statements;
  if (prefix.count == 0) return statements;
  const std::lock_guard lock(mutex_);
  const auto found = by_id_.find(id);
  if (found == by_id_.end() || !found->second->has(prefix)) return std::nullopt;
  for (std::size_t i = 0; i < prefix.count; ++i) {
    Decoder in(found->second->statements[i].statement);
    statements.push_back(std::move(get_statements(in).front()));
  }
  return statements;
}

void KeptStatements::forget(const std::string& id) {
  const std::lock_guard lock(mutex_);
  if (const auto found = by_id_.find(id); found != by_id_.end()) remove(found->second);
}

void KeptStatements::remove(Logs::iterator log) {
  bytes_ -= log->bytes;
  by_id_.erase(log->id);
  logs_.erase(log);
}

}  // namespace quorate
