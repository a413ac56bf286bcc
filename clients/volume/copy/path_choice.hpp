// Chooses what an export saves: files, each with its WAL or journal, and whole directories. It
// follows the names in the replies to a Follower, so that only the chosen files' blocks are
// fetched.
//
// Threads: one at a time.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/util/error.hpp"
#include "protocol/volumes/volume_query.hpp"

namespace quorate::volume {

class PathChoice {
 public:
  // Paths begin at the volume's top. Without any, all is chosen.
  explicit PathChoice(const std::vector<std::string>& paths);

  bool is_all() const { return paths_.contains(""); }
  // Whether "/a/b" is chosen, or is a directory on the way to a chosen path.
  bool includes(const std::string& path) const;

  // Removes the checksums of other files, which then look like holes.
  void filter(const VolumeQuery& query, VolumeReply& reply);
  // After the last reply. Errors: not_found, for a path that the volume lacks; precondition_failed,
  // if a file that was left out has been moved to a chosen path.
  Result<void> check_complete() const;

 private:
  struct Found {
    std::set<InodeId> inodes;
    // The paths that do not exist.
    std::set<std::string> missing;
  };

  Found resolve() const;

  // Each begins with a slash, but the top is empty.
  std::set<std::string> paths_;
  std::map<std::pair<InodeId, std::string>, InodeId> names_;
  // Both as of the first checksums. The names of later inodes are not known then.
  std::optional<Found> chosen_;
  InodeId last_inode_ = 0;
  std::set<InodeId> left_out_;
};

}  // namespace quorate::volume
