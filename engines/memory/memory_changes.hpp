// Captures what transactions have changed in a memory database, and applies such changes to another
// one (core/changes.hpp). New and recreated tables are sent in full, with their definition and all
// rows. Each part that is not empty begins with the digest of the content that it was made for.
#pragma once

#include "core/changes.hpp"
#include "core/storage/replicated_engine.hpp"
#include "engines/memory/content.hpp"

namespace quorate {

// Returns about `max_bytes` of the changes that turn `before` into `after`, and removes the rows
// written from `touched`. At first, `touched` must name every row that may differ in tables that
// exist in both.
ChangesPart write_changes(const MemoryContent& before, const MemoryContent& after,
                          TouchedRows& touched, std::size_t max_bytes);

// Applies a part of a batch to `content`, which is `before` plus the earlier parts. `corrupt` is a
// test switch: if set, the next inserted row gets a wrong value, and the switch is cleared. Errors:
// corrupt (the changes were made for other content, or a row is not what the leader had).
Result<void> apply_changes(const MemoryContent& before, MemoryContent& content,
                           std::string_view changes, bool& corrupt);

}  // namespace quorate
