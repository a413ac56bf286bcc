// Computes from the log what the digest of `main` must become, which shows whether a log continues
// the history of a backup.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "base/util/digest.hpp"
#include "base/util/error.hpp"
#include "core/consensus/types.hpp"
#include "engines/common/value_digest.hpp"

namespace quorate {

class ContentChain {
 public:
  // Begins where the content has this digest, which may be kUnknownDigest.
  void begin_at(Index index, const Digest& digest);

  // Takes the next entry, of any database. Error: corrupt.
  Result<void> take(const Entry& entry);
  // Returns the digest after the last whole transaction; nullopt if it cannot be known.
  const std::optional<Digest>& digest() const { return digest_; }
  // Continues with the digest that a node had at this index, unless that says nothing about the
  // last entry that was taken. Returns false if the entries have led to another one.
  bool arrive_at(Index index, const Digest& digest);
  // Returns whether the content was replaced by a base since the last call, after which a backup
  // needs a new snapshot.
  bool take_replacement() { return std::exchange(was_replaced_, false); }

 private:
  void forget_changes();

  // nullopt if it cannot be known.
  std::optional<Digest> digest_;
  // It holds from the first of these entries to the second.
  Index changed_ = 0;
  Index last_ = 0;
  // Of the transactions that are not complete yet.
  ValueDigest changes_;
  std::string cut_change_;
  bool has_changes_ = false;
  // The first part of a batch has come since begin_at().
  bool has_first_part_ = false;
  bool was_replaced_ = false;
};

}  // namespace quorate
