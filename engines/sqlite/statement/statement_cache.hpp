// Caches compiled statements by their SQL text. Evicts the least recently used first.
#pragma once

#include <list>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/util/cache_share.hpp"
#include "engines/sqlite/statement/compiled_statement.hpp"

namespace quorate {

class StatementCache {
 public:
  static constexpr std::size_t kMaxStatements = 256;
  // Limit for SQL texts and compiled statements together.
  static constexpr std::size_t kMaxBytes = 4UL * 1024 * 1024;

  // Returns the statement, compiling it if necessary. Valid until the next get(). Errors: those of
  // CompiledStatement::compile().
  Result<CompiledStatement*> get(Connection& connection, const std::string& sql);

  // Returns the statement if it is cached and does not change the schema; otherwise, null.
  CompiledStatement* find(const std::string& sql);

  // Drops a statement that is too large to keep. Must be called when no statement is in use.
  void settle();

  void clear();
  std::size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    std::string sql;
    CompiledStatement statement;
    std::size_t bytes;
  };

  void trim(std::size_t keep);

  // Most recently used first.
  std::list<Entry> entries_;
  std::unordered_map<std::string_view, std::list<Entry>::iterator> by_sql_;
  std::size_t bytes_ = 0;
  CacheShare share_;
};

}  // namespace quorate
