// Models an engine whose parts are durable on their own: the copy (tables and position), the state
// (the rest of the meta, and outcomes) and the checksums (the digest).
#pragma once

#include <string>
#include <vector>

#include "engines/memory/content.hpp"

namespace quorate {

// Stores the outcomes, and removes those that have expired.
void keep(MemoryContent& content, const std::vector<KeyedOutcome>& outcomes);
// Commits what an entry changes in the state. Errors: corrupt.
Result<void> change_state(MemoryContent& content, const MetaChange& change,
                          std::int64_t most_step_us);

// Returns what a power failure leaves if it finds each part as in one of these versions.
MemoryContent tear(const MemoryContent& copy, const MemoryContent& state,
                   const MemoryContent& checksums);
EntryRange missing_in(const MemoryContent& content);
// Commits an entry to those parts of torn content that lack it. Errors: corrupt.
Result<MemoryContent> mend(const MemoryContent& before, Position position,
                           const std::vector<std::string>& changes, const MetaChange& change,
                           std::int64_t most_step_us);

}  // namespace quorate
