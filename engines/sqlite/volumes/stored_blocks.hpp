// The tables `blocks` and `contents`. The log of edits may have later bytes than these.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engines/sqlite/volumes/volume_tables.hpp"
#include "protocol/volumes/volume_query.hpp"

namespace quorate::volume {

void store_block(VolumeTables& tables, const BlockChecksum& block, std::string_view bytes,
                 std::uint64_t version);

// Both verify the bytes. A block that is missing or detached has none.
std::string stored_content(VolumeTables& tables, std::uint64_t content, std::uint64_t checksum);
std::string stored_block(VolumeTables& tables, BlockPlace place);

}  // namespace quorate::volume
