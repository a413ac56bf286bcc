// Finds the timeline in a backup that this process may add to, or begins one, so that servers with
// the same cluster id never mix their histories (decision 0025 in docs/internals/decisions).
//
// Threads: the keeper's. Blocks.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "server/backup/format/timeline_claim.hpp"
#include "server/backup/writing/timeline_fit.hpp"

namespace quorate {

class OwnTimeline {
 public:
  // A node of this process, as it is now.
  struct Node {
    const ClusterStatus& status;
    LogCutter::Target log;
    // Only a leader that goes on running begins a timeline.
    bool may_begin = false;
  };

  OwnTimeline(BackupStore& store, const ClusterConfig& config);

  // Claims a timeline and returns its files, or nullopt if that must wait until the node has
  // applied more. Errors: those of the store and of check_key(); vanished(); and unless the node
  // may begin one, not_found (there is none) and node_unavailable (retry).
  Result<std::optional<BackupCatalog>> open(const Node& node);
  // Errors: leadership_lost (another process has claimed it, or the claim is gone), io_error.
  Result<void> check_held();

  // The timeline has a snapshot, so it must not be begun again if its files are gone.
  void note_begun() { has_begun_ = true; }
  // Returns the error for that, which take_vanished() then reports once.
  Error vanished();
  bool take_vanished() { return std::exchange(has_vanished_, false); }
  // A node of another process leads in this term.
  void note_followed(Term term);
  // Tells in the status if the place has several timelines of this cluster.
  void announce(const std::vector<BackupCatalog>& all) const;

  const std::string& name() const { return name_; }

 private:
  struct Candidate {
    BackupCatalog files;
    std::optional<TimelineClaim> claim = {};
    TimelineFit fit = TimelineFit::foreign;
  };
  using Candidates = std::vector<Candidate>;

  Result<Candidates> find_candidates(const std::vector<BackupCatalog>& all);
  Result<void> judge(Candidate& candidate, const Node& node);
  bool belongs_to_other_files(const Candidate& candidate) const;
  Candidate* choose(Candidates& candidates, bool may_wait) const;
  Result<std::optional<BackupCatalog>> open_other(Candidates& candidates, const Node& node);
  Result<std::optional<BackupCatalog>> take(const Candidate& chosen, const ClusterStatus& status);
  Result<BackupCatalog> begin_another(const ClusterStatus& status, bool is_copy);
  Result<void> claim(const std::string& name, FileStamps stamps, const ClusterStatus& status);

  BackupStore& store_;
  const ClusterConfig& config_;
  const std::string process_;
  // Both as of the last open().
  std::string cluster_id_;
  FileStamps stamps_;
  // The timeline that was claimed last, and the term in which it was found to fit; 0 if it was not.
  std::string name_;
  Term fit_term_ = 0;
  bool has_begun_ = false;
  bool has_vanished_ = false;
  // The first term in which this process has followed another; 0 if it has not.
  Term followed_term_ = 0;
  // Since when open() has had to wait; 0 if it has not.
  std::int64_t waiting_since_ms_ = 0;
};

}  // namespace quorate
