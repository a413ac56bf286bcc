#include "server/api/transactions/statement_log.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/unix_time.hpp"
#include "core/cluster/database_info.hpp"
#include "core/data/write_lock_steps.hpp"
#include "server/api/transactions/state_token.hpp"

namespace quorate {
namespace {

constexpr std::size_t kFewStatements = 16;
constexpr std::size_t kFewStatementBytes = 16UL * 1024;
// Each request sends all of them, and must fit into the buffer of a proxy that retries.
constexpr std::size_t kManyStatementBytes = 256UL * 1024;
// Whatever their size. After so many requests, a client that moves between processes is noticed.
constexpr std::size_t kFirstStatements = 2;

}  // namespace

// Clients choose the id, so it may be the same in two databases.
std::string StatementLog::key() const {
  return database_id_text(database_) + id_;
}

void StatementLog::begin(std::string id) {
  if (before_.count != 0) forget();
  id_ = std::move(id);
  is_carried_ = false;
  before_ = {};
  latest_.clear();
  progress_ = {};
}

void StatementLog::add(Statement statement) {
  progress_ = progress_after(progress_, statement.repetition.value_or(Repetition{}));
  latest_.push_back(std::move(statement));
}

std::optional<std::vector<Statement>> StatementLog::all() const {
  std::optional<std::vector<Statement>> statements = kept_.find(key(), before_);
  if (statements) std::ranges::copy(latest_, std::back_inserter(*statements));
  return statements;
}

bool StatementLog::shorten(std::size_t size) {
  std::optional<std::vector<Statement>> statements = all();
  if (!statements) return false;
  statements->resize(size);
  before_ = {};
  latest_.clear();
  progress_ = {};
  for (Statement& statement : *statements) add(std::move(statement));
  return true;
}

void StatementLog::put(Encoder& out) const {
  Encoder latest;
  quorate::put(latest, latest_);
  const std::size_t bytes = latest.take().size();
  const bool are_few = carries_many_ ? bytes <= kManyStatementBytes
                                     : size() <= kFewStatements && bytes <= kFewStatementBytes;
  const bool carries = before_.count == 0 && bytes <= kMaxStateBytes / 2 &&
                       (is_carried_ || are_few || size() <= kFirstStatements);
  if (!carries && !latest_.empty()) kept_.append(key(), before_, latest_);
  const KeptStatements::Prefix left =
      carries ? before_ : KeptStatements::Prefix{static_cast<std::uint32_t>(size()), progress_};
  out.put(std::string_view(id_));
  out.put(kept_.keeper());
  out.put(static_cast<std::uint8_t>(is_carried_));
  out.put(left.count);
  out.put(left.progress.high);
  out.put(left.progress.low);
  carries ? quorate::put(out, latest_) : quorate::put(out, std::vector<Statement>());
}

bool StatementLog::get(Decoder& in) {
  bool is_recent = true;
  id_ = in.get_string();
  const bool has_moved = in.get<std::uint64_t>() != kept_.keeper();
  is_carried_ = in.get_bool() || has_moved;
  before_.count = in.get<std::uint32_t>();
  before_.progress.high = in.get<std::uint64_t>();
  before_.progress.low = in.get<std::uint64_t>();
  progress_ = before_.progress;
  latest_.clear();
  // What the client sends back decides what 'now' means, so it must not be long ago.
  const std::int64_t now_ms = unix_ms();
  const std::int64_t longest_ms = 2 * std::chrono::milliseconds(kLongestTransaction).count();
  for (Statement& statement : get_statements(in)) {
    const Repetition answered = statement.repetition.value_or(Repetition{});
    if (!answered.answer) in.refuse();
    is_recent &= answered.clock_ms > now_ms - longest_ms && answered.clock_ms < now_ms + longest_ms;
    add(std::move(statement));
  }
  return is_recent;
}

}  // namespace quorate
