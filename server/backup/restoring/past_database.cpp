#include "server/backup/restoring/past_database.hpp"

#include <algorithm>
#include <future>
#include <thread>
#include <utility>

#include "base/util/unix_time.hpp"
#include "base/util/waiting.hpp"
#include "core/cluster/database_info.hpp"
#include "core/storage/backed_up.hpp"
#include "server/backup/restoring/backup_restore.hpp"

namespace quorate {
namespace {

// A time without a fraction means the end of its second, and the client's clock may be ahead.
constexpr std::int64_t kNearFutureMs = 2'000;
constexpr std::chrono::seconds kLeaderStatusTime{10};
constexpr std::chrono::milliseconds kPastLookTime{50};
// The wait for a recent point is one round of the backup, but at most the first of these, plus the
// second.
constexpr std::chrono::milliseconds kLongestRoundWait = std::chrono::minutes(2);
constexpr std::chrono::seconds kRoundPatience{20};

Result<ClusterStatus> status_by_leader(Cluster& cluster) {
  std::promise<Result<ClusterStatus>> promise;
  std::future<Result<ClusterStatus>> status = promise.get_future();
  cluster.status({.deadline = std::chrono::steady_clock::now() + kLeaderStatusTime},
                 [promise = std::move(promise)](Result<ClusterStatus> result) mutable {
                   promise.set_value(std::move(result));
                 });
  return status.get();
}

// The leader knows which timeline is this cluster's, unless its backup has failed from the start.
Result<BackupCatalog> read_own_timeline(BackupStore& store, const ClusterStatus& status) {
  auto all = read_catalogs(store);
  if (!all) return fail(all);
  const std::string own = status.backup ? status.backup->timeline : "";
  std::erase_if(*all, [&](const BackupCatalog& each) {
    return own.empty() ? !is_timeline_of(each.cluster_id, status.cluster_id)
                       : each.cluster_id != own;
  });
  if (all->size() != 1) {
    return fail(ErrorCode::not_found,
                "This server does not find the cluster's backup. Its --backup-to must name the "
                "place that the leader writes to. Send the request to the leader otherwise.");
  }
  if (auto fits = check_key(store, all->front()); !fits)
    return fail(ErrorCode::io_error, fits.error().message);
  return std::move(all->front());
}

class PastReading {
 public:
  PastReading(Cluster& cluster, BackupStore& store, const PastDatabase& wanted)
      : cluster_(cluster), store_(store), wanted_(wanted) {}

  Result<void> run(std::chrono::milliseconds every, const BackupWork& work) {
    const Result<Index> needed = find_needed_index();
    if (!needed) return fail(needed);
    Result<BackupPoint> point = look();
    // Most points are in the backup already, even if that has failed since.
    if (!has_backed_up(*needed) && !(point && point->is_final)) {
      if (auto reached = wait_for(*needed, every); !reached) return reached;
      point = look();
    }
    if (!point) return fail(point);
    // The directory of another machine may hold an older state of the same backup.
    if (!point->is_final && point->index < *needed) {
      return fail(ErrorCode::node_unavailable,
                  "The backup that this server reads ends at index " +
                      std::to_string(point->index) +
                      ", before the one that the leader writes. Send the request to the leader.");
    }
    return work(store_, files_, *point);
  }

 private:
  // Returns an index at which the log has everything that belongs to the moment.
  Result<Index> find_needed_index() {
    const BackupMoment& moment = wanted_.moment;
    std::string field = moment.option;
    std::erase(field, ':');
    if (moment.time_ms && *moment.time_ms > unix_ms() + kNearFutureMs) {
      return fail(ErrorCode::malformed_request,
                  field + " is in the future. The server's time is " + time_text(unix_ms()) + ".");
    }
    if (moment.time_ms)
      std::this_thread::sleep_for(std::chrono::milliseconds(*moment.time_ms + 1 - unix_ms()));
    Result<ClusterStatus> status = status_by_leader(cluster_);
    if (!status) return fail(status);
    status_ = std::move(*status);
    if (!moment.index || *moment.index <= status_.commit_index)
      return moment.index.value_or(status_.commit_index);
    return fail(ErrorCode::malformed_request, field + " is in the future. The log ends at index " +
                                                  std::to_string(status_.commit_index) + ".");
  }

  Result<BackupPoint> look() {
    Result<BackupCatalog> files = read_own_timeline(store_, status_);
    if (!files) return fail(files);
    files_ = std::move(*files);
    BackupReader reader(store_, files_);
    return find_point(reader, wanted_.moment);
  }

  bool has_backed_up(Index index) const {
    if (!status_.backup) return false;
    const BackupReport& backup = *status_.backup;
    return backup.index >= index || (backup.log_index >= index &&
                                     std::ranges::count(backup.unrestorable, wanted_.name) == 0);
  }

  Result<void> wait_for(Index needed, std::chrono::milliseconds every) {
    const auto deadline =
        std::chrono::steady_clock::now() + std::min(every, kLongestRoundWait) + kRoundPatience;
    while (!has_backed_up(needed)) {
      if (store_.is_cancelled) return fail(ErrorCode::shutting_down, "The server is stopping.");
      if (std::chrono::steady_clock::now() > deadline) return too_recent();
      // Only the keeper of this process can be hurried.
      if (backup_report().load() != nullptr) is_backup_awaited() = true;
      std::this_thread::sleep_for(kPastLookTime);
      if (Result<ClusterStatus> status = status_by_leader(cluster_)) status_ = std::move(*status);
    }
    return {};
  }

  std::unexpected<Error> too_recent() const {
    std::string why = "The leader keeps no backup. Run `quorate config set backup-to DIR`.";
    if (status_.backup && status_.backup->failure.empty())
      why = "Retry after its next round, or send the request to the leader.";
    else if (status_.backup)
      why = "It is failing: " + status_.backup->failure;
    return fail(ErrorCode::node_unavailable, "The backup has not reached that point. " + why);
  }

  Cluster& cluster_;
  BackupStore& store_;
  const PastDatabase& wanted_;
  ClusterStatus status_;
  BackupCatalog files_;
};

}  // namespace

Result<void> read_own_backup(Cluster& cluster, const BackupOptions& options,
                             const PastDatabase& wanted, const std::function<bool()>& is_cancelled,
                             const BackupWork& work) {
  const auto opened = BackupStore::open(options.to, options.key_file);
  if (!opened) return fail(ErrorCode::io_error, opened.error().message);
  BackupStore& store = **opened;
  const std::jthread watch([&](const std::stop_token& stop) {
    while (!stop.stop_requested() && !is_cancelled()) sleep_unless_stopped(stop, kPastLookTime);
    store.is_cancelled = true;
  });
  return PastReading(cluster, store, wanted).run(options.every, work);
}

Result<void> copy_past_database(Cluster& cluster, const BackupOptions& options,
                                const PastDatabase& wanted, const std::filesystem::path& target,
                                const std::function<bool()>& is_cancelled) {
  const auto copy = [&](BackupStore& store, const BackupCatalog& files, const BackupPoint& point) {
    BackupReader reader(store, files);
    const Result<RestoredNode> copied = export_database(reader, point, wanted.name, target);
    return copied ? Result<void>() : fail(copied);
  };
  return read_own_backup(cluster, options, wanted, is_cancelled, copy);
}

}  // namespace quorate
