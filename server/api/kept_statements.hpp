// The statements of long transactions over several requests, for running them again after they have
// lost the write lock. They are only a cache: a transaction that keeps the lock never needs them.
//
// Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "protocol/sql/query.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

class KeptStatements {
 public:
  // Beyond `most_bytes`, the transactions that have been silent longest are forgotten.
  explicit KeptStatements(std::size_t most_bytes);

  // The first statements of a transaction. See progress_after().
  struct Prefix {
    std::uint32_t count = 0;
    Digest progress = {};
  };

  // Tells this process from others.
  std::uint64_t keeper() const { return keeper_; }

  // Replaces all that follows the prefix. Does nothing if that is not here.
  void append(const std::string& id, Prefix after, const std::vector<Statement>& statements);
  std::optional<std::vector<Statement>> find(const std::string& id, Prefix prefix) const;
  void forget(const std::string& id);

 private:
  struct Kept {
    // Encoded.
    std::string statement;
    Digest progress;
  };
  struct Log {
    std::string id;
    std::vector<Kept> statements = {};
    std::size_t bytes = 0;
    Deadline expires = {};

    bool has(Prefix prefix) const;
  };
  using Logs = std::list<Log>;

  void remove(Logs::iterator log);

  const std::size_t most_bytes_;
  const std::uint64_t keeper_;
  mutable std::mutex mutex_;
  // Guarded by mutex_. The one that was appended to last is at the end.
  Logs logs_;
  std::unordered_map<std::string, Logs::iterator> by_id_;
  std::size_t bytes_ = 0;
};

}  // namespace quorate
