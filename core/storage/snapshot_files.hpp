// A SnapshotStore in files beside a node's database: PATH.lent; PATH.incoming with
// PATH.incoming-info; PATH.replacement with PATH.replacement-snapshot, which is made from it;
// PATH.base; and PATH.snapshot, the complete one.
#pragma once

#include <memory>

#include "base/files/disk.hpp"
#include "core/storage/snapshot_store.hpp"

namespace quorate {

// `database` is the PATH of these names.
std::unique_ptr<SnapshotStore> open_snapshot_files(const std::filesystem::path& database,
                                                   Disk& disk = system_disk());

}  // namespace quorate
