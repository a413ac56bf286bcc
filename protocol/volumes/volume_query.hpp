// Reads a volume. Each reply is linearizable, bounded, and as of one instant.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/util/error.hpp"
#include "protocol/volumes/volume_state.hpp"

namespace quorate::volume {

inline constexpr std::size_t kMaxWantedBlocks = 256;

struct StateQuery {};

// Asks for the rows and removals with a later version, in the order of their versions. A row that
// changes again moves to the end, so names and blocks may come before their inode. A reader has the
// exact tree once a reply is complete, unless the horizon has passed both its position and the
// version at which it began from 0.
struct ChangesQuery {
  std::uint64_t after = 0;
  // Without them, there are no cuts either.
  bool with_blocks = true;
  // Leaves out removals and cuts up to here. A reader needs none from before it began from 0, so
  // there are none if `after` is 0.
  std::uint64_t removals_after = 0;
};

// Asks for the checksums of all stored blocks from this place on, in the order of their places.
struct ChecksumsQuery {
  BlockPlace from;
};

// Gets a BlockRow for each, which is empty if the block is not stored.
struct BlocksQuery {
  std::vector<BlockPlace> wanted;
};

// Asks for a directory's names from this one on, in their order. Each is followed by its inode.
struct DirectoryQuery {
  InodeId directory = kRootInode;
  std::string from = {};
};

struct VolumeQuery {
  std::variant<StateQuery, ChangesQuery, ChecksumsQuery, BlocksQuery, DirectoryQuery> subject;
};

struct BlockChecksum {
  BlockPlace place;
  std::uint64_t checksum = 0;
};

struct VolumeReply {
  VolumeState state = {};
  std::vector<Change> changes = {};
  std::vector<BlockChecksum> checksums = {};
  // An incomplete reply may be empty, if it has only passed detached blocks.
  bool is_complete = true;
  // Where the next query continues. In a complete reply, `next_after` is the volume's version.
  std::uint64_t next_after = 0;
  BlockPlace next_place = {};
  std::string next_name = {};
};

std::string encode(const VolumeQuery& query);
std::string encode(const VolumeReply& reply);
// Error: malformed_request.
Result<VolumeQuery> decode_volume_query(std::string_view bytes);
// Also checks each row's bounds and name. Error: io_error.
Result<VolumeReply> decode_volume_reply(std::string_view bytes);

}  // namespace quorate::volume
