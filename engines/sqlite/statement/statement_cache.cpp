#include "engines/sqlite/statement/statement_cache.hpp"

#include <algorithm>

namespace quorate {

Result<CompiledStatement*> StatementCache::get(Connection& connection, const std::string& sql) {
  if (const auto found = by_sql_.find(sql); found != by_sql_.end()) {
    entries_.splice(entries_.begin(), entries_, found->second);
    // A statement that changes the schema is compiled each time, so that the authorizer reports
    // what it is about to do now.
    if (found->second->statement.kind() != StatementKind::other) return &found->second->statement;
    bytes_ -= found->second->bytes;
    by_sql_.erase(found);
    entries_.pop_front();
  }
  Result<CompiledStatement> compiled = CompiledStatement::compile(connection, sql);
  if (!compiled) return fail(compiled);
  const std::size_t bytes = sql.size() + compiled->memory_bytes();
  entries_.push_front({sql, std::move(*compiled), bytes});
  by_sql_.emplace(entries_.front().sql, entries_.begin());
  bytes_ += bytes;
  // Keep the new statement, which is about to be used.
  trim(1);
  return &entries_.front().statement;
}

CompiledStatement* StatementCache::find(const std::string& sql) {
  const auto found = by_sql_.find(sql);
  if (found == by_sql_.end() || found->second->statement.kind() == StatementKind::other)
    return nullptr;
  entries_.splice(entries_.begin(), entries_, found->second);
  return &found->second->statement;
}

void StatementCache::settle() {
  trim(0);
}

void StatementCache::trim(std::size_t keep) {
  const std::size_t max_bytes = share_.fit_to(std::min(bytes_, kMaxBytes));
  while (entries_.size() > keep && (entries_.size() > kMaxStatements || bytes_ > max_bytes)) {
    bytes_ -= entries_.back().bytes;
    by_sql_.erase(entries_.back().sql);
    entries_.pop_back();
  }
}

void StatementCache::clear() {
  by_sql_.clear();
  entries_.clear();
  bytes_ = 0;
  share_.shrink_to(0);
}

}  // namespace quorate
