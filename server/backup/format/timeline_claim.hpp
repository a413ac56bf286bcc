// The file `keeper` of a timeline, which says who may add to it. A process writes it before it
// reads the timeline's end, and reads it before and after each file that it adds. So of two
// writers, at least one notices the other, although a store has no locks. Blocks.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/data/answers.hpp"
#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

// For the instance of each node, a stamp of its files that a copy of them does not have: when its
// log was created, or else that log's inode.
using FileStamps = std::map<std::string, std::string>;

// Returns the stamps of this process's nodes.
FileStamps own_file_stamps(const ClusterConfig& config, const ClusterStatus& status);

struct TimelineClaim {
  // Random, and different for each process.
  std::string process;
  Term term = 0;
  // Of all members that have kept the timeline.
  FileStamps stamps = {};

  // Whether one of these nodes has kept the timeline, with the very same files or with any.
  bool has_files(const FileStamps& own) const;
  bool has_node(const FileStamps& own) const;
};

// Returns nullopt if the file is missing or damaged. Error: io_error.
Result<std::optional<TimelineClaim>> read_claim(BackupStore& store, const std::string& timeline);
// Errors: those of BackupStore::put().
Result<void> write_claim(BackupStore& store, const std::string& timeline,
                         const TimelineClaim& claim);

}  // namespace quorate
