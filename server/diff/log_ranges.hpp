// Finds where the batches of a job's database begin in the backup's log. Blocks, and throws
// ThrownError.
#pragma once

#include <cstdint>
#include <vector>

#include "core/storage/engine_replica.hpp"
#include "server/diff/diff_job.hpp"

namespace quorate {

std::vector<BackupLog> logs_within(const DiffJob& job, EntryRange range);

// Returns the index after which the range's last `count` batches begin, or else the range does.
Index start_of_last_batches(const DiffJob& job, EntryRange range, std::uint64_t count);

// Returns the index after which to read, because a batch that ends in the range may begin before
// it.
Index start_of_whole_batch(const DiffJob& job, EntryRange range);

}  // namespace quorate
