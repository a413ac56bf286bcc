// A recovery would drop commits with blank checksums (engines/sqlite/format/wal_scanner.hpp), and
// all later commits. So their end is recorded with the file, and the next owner computes the
// checksums.
#pragma once

#include "base/util/error.hpp"
#include "clients/volume/tree/volume_tree.hpp"
#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::volume {

// Writes all of the bytes at this offset.
using WalWriter = std::function<OrErrno<void>(std::uint64_t, std::string_view)>;

// Changes only salts and checksums, from a blank frame up to the recorded end. It leaves a file
// alone that does not fit that record, and may be repeated after an interruption at any point.
OrErrno<void> mend_wal(const format::WalReader& read, const WalWriter& write,
                       std::uint64_t commit_end);

// Mends each WAL that lies beside its database.
// Precondition: the tree has a Shipper, and is not mounted yet.
// Error: io_error, after which no command may run.
Result<void> mend_wals(VolumeTree& tree);

}  // namespace quorate::volume
