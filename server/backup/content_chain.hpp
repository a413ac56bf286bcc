// Computes from the log what the digest of the content must become, which shows whether a log
// continues the history of a backup.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/consensus/types.hpp"
#include "core/util/digest.hpp"
#include "core/util/error.hpp"
#include "engines/common/value_digest.hpp"

namespace quorate {

class ContentChain {
 public:
  // Begins where the content has this digest.
  void begin_at(const Digest& digest);

  // Takes the next entries. Returns false if they do not lead to this digest.
  Result<bool> leads_to(const Digest& digest, const std::vector<Entry>& entries);
  // Whether the content was replaced by a base, after which a backup needs a new snapshot.
  bool was_replaced() const { return was_replaced_; }

 private:
  Result<void> take(const Entry& entry);
  void forget_changes();

  // nullopt if it cannot be known.
  std::optional<Digest> digest_;
  // Of the transactions that are not complete yet.
  ValueDigest changes_;
  std::string cut_change_;
  bool has_changes_ = false;
  bool was_replaced_ = false;
};

}  // namespace quorate
