// Tells which members of a cluster of processes have --backup-to. Only the leader makes backups, so
// they end when a node without that setting leads.
//
// Each data node records its own setting in a note of `main`, once any node has the setting. The
// note of the last node that had it outlives that node, so replacing all machines does not look
// like a cluster that wants no backups. Removing the setting from all members does.
//
// A plain value.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/data/answers.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

class BackupRoster {
 public:
  BackupRoster(const ClusterStatus& status, const std::map<std::string, std::string>& notes);

  // Returns the data nodes that lack the setting, if the cluster should have backups. A node of
  // release 0.4 records nothing, and is not among them.
  std::vector<std::string> lacking_nodes() const;

  // Returns the next change that this member has to commit, or nullopt if there is none.
  // `has_setting` means its own flag or file. While the cluster has the setting, which outlives all
  // machines, the notes of former members are dropped.
  std::optional<Transaction> next_change(const std::string& node, bool has_setting,
                                         bool cluster_has_setting = false) const;

 private:
  struct Record {
    bool has_setting = false;
    // False if its node has been removed or replaced.
    bool is_current = false;
  };

  // What the notes of each data node begin with: its cluster and instance.
  std::map<std::string, std::string> identities_;
  std::map<std::string, Record> records_;
  // Whether any record has the setting.
  bool wants_backups_ = false;
};

}  // namespace quorate
