// Remembers that a cluster comes from a release before 0.4, in the file DATABASE-compatibility. Its
// files show that only until they are opened, and the cluster can record its `compatibility` only
// once the way back has ended. A cluster with neither a record nor a note comes from 0.4.
//
// Everything here blocks. Errors: disk_full, io_error.
#pragma once

#include "core/cluster/cluster_config.hpp"
#include "core/util/error.hpp"

namespace quorate::legacy {

// Returns the earliest release that a node of this process has noted, or 0.4.
Compatibility noted_release(const ClusterConfig& config);

// Notes it durably for all data nodes of this process, unless an earlier one is noted.
Result<void> note_release(const ClusterConfig& config, Compatibility release);

// Makes the files of a restore show this release. The note is in the log's directory, because
// scripts that move a restored node know no other files.
Result<void> note_restored_release(const NodeConfig& node, Compatibility release);

// Notes the release that the files show. Must be called before they are opened for writing.
Result<void> note_release_of_files(const ClusterConfig& config);

}  // namespace quorate::legacy
