#include "server/backup/writing/own_timeline.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <functional>

#include "base/util/random_number.hpp"
#include "base/util/unix_time.hpp"
#include "core/cluster/membership.hpp"
#include "core/storage/backed_up.hpp"

namespace quorate {
namespace {

// A new leader needs a moment to learn what is decided, and a former one that it no longer leads.
constexpr std::int64_t kTimelinePatienceMs = 10'000;

bool is_member(const ClusterStatus& status, const std::string& instance) {
  return std::ranges::count(status.nodes, instance, &NodeStatus::instance) != 0;
}

bool is_undecided(TimelineFit fit) {
  return fit == TimelineFit::ahead || fit == TimelineFit::unread;
}

}  // namespace

OwnTimeline::OwnTimeline(BackupStore& store, const ClusterConfig& config)
    : store_(store), config_(config), process_(to_text(random_number())) {}

Result<std::optional<BackupCatalog>> OwnTimeline::open(const Node& node) {
  cluster_id_ = node.status.cluster_id;
  stamps_ = own_file_stamps(config_, node.status);
  const Result<std::vector<BackupCatalog>> all = read_catalogs(store_);
  if (!all) return fail(all);
  Result<Candidates> candidates = find_candidates(*all);
  if (!candidates) return fail(candidates);
  // Nobody else can have added a file while the claim has stayed.
  const auto held = std::ranges::find_if(*candidates, [&](const Candidate& each) {
    return each.files.cluster_id == name_ && fit_term_ == node.status.term && each.claim &&
           each.claim->process == process_;
  });
  Result<std::optional<BackupCatalog>> opened =
      held != candidates->end() ? held->files : open_other(*candidates, node);
  if (opened && *opened) announce(*all);
  return opened;
}

// Returns this cluster's timelines, beginning with the one that was written last.
Result<OwnTimeline::Candidates> OwnTimeline::find_candidates(
    const std::vector<BackupCatalog>& all) {
  Candidates candidates;
  for (const BackupCatalog& each : all) {
    if (is_timeline_of(each.cluster_id, cluster_id_)) candidates.push_back({.files = each});
  }
  const auto last = std::ranges::find(all, name_, &BackupCatalog::cluster_id);
  if (has_begun_ && (last == all.end() || last->snapshots.empty())) return fail(vanished());
  if (last == all.end() && !name_.empty()) candidates.push_back({.files = {.cluster_id = name_}});
  if (candidates.empty()) candidates.push_back({.files = {.cluster_id = cluster_id_}});
  // A restored cluster has a new id, and would put the same data there unencrypted.
  const bool is_new = std::ranges::all_of(
      candidates, [](const Candidate& each) { return each.files.snapshots.empty(); });
  for (const BackupCatalog& each : all) {
    if (!is_timeline_of(each.cluster_id, cluster_id_) && (!is_new || store_.key)) continue;
    if (auto fits = check_key(store_, each); !fits) return fail(fits);
  }
  for (Candidate& each : candidates) {
    Result<std::optional<TimelineClaim>> found = read_claim(store_, each.files.cluster_id);
    if (!found) return fail(found);
    each.claim = std::move(*found);
  }
  std::ranges::sort(candidates, std::greater(),
                    [](const Candidate& each) { return each.files.last_written_ms(); });
  return candidates;
}

// A node that has followed the claim's writer is in its cluster, wherever its files came from.
bool OwnTimeline::belongs_to_other_files(const Candidate& candidate) const {
  const std::optional<TimelineClaim>& found = candidate.claim;
  return found && found->has_node(stamps_) && !found->has_files(stamps_) &&
         (followed_term_ == 0 || found->term < followed_term_);
}

Result<void> OwnTimeline::judge(Candidate& candidate, const Node& node) {
  if (belongs_to_other_files(candidate)) return {};
  const Result<TimelineFit> fit = fit_of(store_, candidate.files, node.log);
  if (!fit) return fail(fit);
  candidate.fit = *fit;
  if (!candidate.claim || (*fit != TimelineFit::gap && *fit != TimelineFit::empty)) return {};
  // Where histories cannot be compared, two servers would take the claim from each other for ever.
  if (candidate.files.cluster_id == name_ && fit_term_ == node.status.term)
    candidate.fit = TimelineFit::ahead;
  const auto is_ours = [&](const auto& stamp) { return is_member(node.status, stamp.first); };
  if (*fit == TimelineFit::gap && std::ranges::none_of(candidate.claim->stamps, is_ours))
    candidate.fit = TimelineFit::foreign;
  return {};
}

OwnTimeline::Candidate* OwnTimeline::choose(Candidates& candidates, bool may_wait) const {
  const auto continued = std::ranges::find(candidates, TimelineFit::continues, &Candidate::fit);
  if (continued != candidates.end()) return &*continued;
  if (may_wait) return nullptr;
  std::vector<Candidate*> unproven;
  for (Candidate& each : candidates) {
    if (each.fit != TimelineFit::gap && each.fit != TimelineFit::unread) continue;
    if (each.files.cluster_id == name_) return &each;
    unproven.push_back(&each);
  }
  // Among several, it would be a guess.
  if (unproven.size() == 1) return unproven.front();
  const auto empty = std::ranges::find(candidates, TimelineFit::empty, &Candidate::fit);
  return empty == candidates.end() ? nullptr : &*empty;
}

Result<std::optional<BackupCatalog>> OwnTimeline::open_other(Candidates& candidates,
                                                             const Node& node) {
  for (Candidate& each : candidates) {
    if (auto judged = judge(each, node); !judged) return fail(judged);
    if (each.fit == TimelineFit::continues) break;
  }
  const std::int64_t now_ms = node.log.now_ms;
  if (waiting_since_ms_ == 0) waiting_since_ms_ = now_ms;
  const bool may_wait = std::ranges::any_of(candidates, is_undecided, &Candidate::fit) &&
                        (!node.may_begin || now_ms - waiting_since_ms_ <= kTimelinePatienceMs);
  const Candidate* const chosen = choose(candidates, may_wait);
  if (chosen != nullptr && (node.may_begin || chosen->fit == TimelineFit::continues))
    return take(*chosen, node.status);
  if (!node.may_begin && std::ranges::count(candidates, TimelineFit::unread, &Candidate::fit) != 0)
    return fail(ErrorCode::node_unavailable, "The end of the log is still being written.");
  if (may_wait) return std::nullopt;
  if (!node.may_begin) return fail(ErrorCode::not_found, "It has no snapshot to continue from.");
  const auto has_own_files = [this](const Candidate& each) {
    return each.claim && each.claim->has_files(stamps_);
  };
  const auto has_others = [this](const Candidate& each) { return belongs_to_other_files(each); };
  return begin_another(node.status, std::ranges::any_of(candidates, has_others) &&
                                        std::ranges::none_of(candidates, has_own_files));
}

Result<std::optional<BackupCatalog>> OwnTimeline::take(const Candidate& chosen,
                                                       const ClusterStatus& status) {
  const std::string& name = chosen.files.cluster_id;
  if (auto claimed = claim(name, chosen.claim ? chosen.claim->stamps : FileStamps(), status);
      !claimed)
    return fail(claimed);
  // The former keeper may have added files until now, and those have not been compared.
  const Result<std::vector<BackupCatalog>> all = read_catalogs(store_);
  if (!all) return fail(all);
  const auto listed = std::ranges::find(*all, name, &BackupCatalog::cluster_id);
  BackupCatalog files = listed != all->end() ? *listed : BackupCatalog{.cluster_id = name};
  if (files.last_index() != chosen.files.last_index() ||
      files.last_written_ms() != chosen.files.last_written_ms())
    return std::nullopt;
  fit_term_ = status.term;
  return files;
}

Result<BackupCatalog> OwnTimeline::begin_another(const ClusterStatus& status, bool is_copy) {
  const std::string name = timeline_name(cluster_id_, is_copy, unix_ms());
  if (auto claimed = claim(name, {}, status); !claimed) return fail(claimed);
  spdlog::warn("backup: {}, so another backup begins beside it: {}",
               is_copy ? "these files are a copy of those that the backup was made of"
                       : "the cluster's history does not continue the one that is kept",
               name);
  fit_term_ = status.term;
  announce({});
  return BackupCatalog{.cluster_id = name};
}

Result<void> OwnTimeline::claim(const std::string& name, FileStamps stamps,
                                const ClusterStatus& status) {
  std::erase_if(stamps, [&status](const auto& each) { return !is_member(status, each.first); });
  for (const auto& [instance, stamp] : stamps_) stamps[instance] = stamp;
  // A write that fails may have happened.
  fit_term_ = 0;
  const TimelineClaim own{.process = process_, .term = status.term, .stamps = std::move(stamps)};
  if (auto written = write_claim(store_, name, own); !written) return written;
  if (std::exchange(name_, name) != name) has_begun_ = false;
  waiting_since_ms_ = 0;
  return {};
}

Result<void> OwnTimeline::check_held() {
  const Result<std::optional<TimelineClaim>> found = read_claim(store_, name_);
  if (!found) return fail(found);
  if (*found && (*found)->process == process_) return {};
  return fail(ErrorCode::leadership_lost,
              *found ? "Another server has begun to write to " + name_ + "."
                     : "The file " + name_ + "/keeper is gone.");
}

Error OwnTimeline::vanished() {
  has_vanished_ = true;
  return {.code = ErrorCode::io_error,
          .message =
              "Its files have vanished. If their disk is not mounted, mount it. To begin "
              "anew, restart the server."};
}

void OwnTimeline::note_followed(Term term) {
  if (followed_term_ == 0) followed_term_ = term;
  waiting_since_ms_ = 0;
}

void OwnTimeline::announce(const std::vector<BackupCatalog>& all) const {
  std::string others;
  for (const BackupCatalog& each : all) {
    if (each.cluster_id != name_ && is_timeline_of(each.cluster_id, cluster_id_))
      others += (others.empty() ? "" : ", ") + each.cluster_id;
  }
  std::string notice;
  if (is_timeline_of_copy(name_, cluster_id_))
    notice = "These files are a copy, so they have a backup of their own. ";
  else if (name_ != cluster_id_)
    notice = "This cluster's history differs from that of an earlier backup. ";
  else if (!others.empty())
    notice = "Another server with this cluster's id has a backup there too: " + others + ". ";
  if (!notice.empty()) notice += "To restore this one, use --cluster-id " + name_ + ".";
  backup_notice() = std::make_shared<const std::string>(std::move(notice));
}

}  // namespace quorate
