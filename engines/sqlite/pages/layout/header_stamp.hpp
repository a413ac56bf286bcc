// A plain database has no _cluster_meta. Its header has a stamp instead, in bytes that SQLite
// reserves and ignores: the applied index, the pages' digest and the state's id. The rest of its
// OwnRow is in the state's checkpoint, and is brought up to the stamp by replaying the log.
//
// Each function takes at least the first 100 bytes of page 1.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/pages/layout/own_row.hpp"

namespace quorate::pages {

// Returns a random OwnRow::state_id. A stamp has room for 32 bits of it.
std::uint64_t new_state_id(const PageLayout& layout);

void put_header_stamp(std::string& first_page, const OwnRow& row);

// Returns a row with only the stamp's three fields, or nullopt if there is no stamp. A damaged
// stamp has another state's id.
std::optional<OwnRow> load_header_stamp(std::string_view first_page);
[[noreturn]] void throw_missing_stamp();
std::uint64_t index_in_header(std::string_view first_page);

// Returns the row of a checkpoint with the three fields of a stamp. If the stamp is of a later
// entry, the other fields are still those of the checkpoint.
OwnRow with_header_stamp(OwnRow row, const OwnRow& stamp);

// Returns the only page of an empty database. It does not depend on the version of SQLite.
std::string empty_first_page();

}  // namespace quorate::pages
