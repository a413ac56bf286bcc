// Captures what transactions have changed in a memory database, and applies such changes to another
// one (core/data/changes.hpp). New and recreated tables are sent in full, with their definition and
// all rows. Each part that is not empty begins with the digest of the content that it was made for.
#pragma once

#include "core/data/changes.hpp"
#include "core/storage/replicated_engine.hpp"
#include "engines/memory/content.hpp"

namespace quorate {

// Content whose meta is still that from before some changes.
struct ChangedContent {
  explicit ChangedContent(MemoryContent before) : content(std::move(before)) {}
  void note(std::string_view part);
  // Chains the changes to the digest in the meta.
  MemoryContent finish();

  MemoryContent content;
  ValueDigest changes;
  bool has_changes = false;
};

// Returns about `max_bytes` of the changes that turn `before` into `after`, and removes the rows
// written from `touched`. At first, `touched` must name every row that may differ in tables that
// exist in both.
ChangesPart write_changes(const MemoryContent& before, const MemoryContent& after,
                          TouchedRows& touched, std::size_t max_bytes);

// Errors: corrupt (the part was made for content with another digest).
Result<void> check_made_for(const MemoryContent& content, std::string_view changes);

// Applies a part of a batch to `content`, which is `before` plus the earlier parts. `corrupt` is a
// test switch: if set, the next inserted row gets a wrong value, and the switch is cleared. Errors:
// corrupt (a row is not what the leader had).
Result<void> apply_changes(const MemoryContent& before, MemoryContent& content,
                           std::string_view changes, bool& corrupt);

}  // namespace quorate
