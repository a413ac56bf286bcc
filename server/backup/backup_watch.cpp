#include "server/backup/backup_watch.hpp"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

// Ten minutes with the usual settings.
constexpr std::uint64_t kLooksPerListing = 60;

}  // namespace

Result<void> BackupWatch::look(BackupStore& store, const BackupCatalog& known, Index end) {
  const BackupSnapshot& latest = known.snapshots.back();
  if (std::exchange(snapshot_, name_of(latest)) != name_of(latest)) sound_parts_ = 0;
  if (sound_parts_ < latest.parts) {
    const auto part = read_file(store, known, name_of_part(latest, sound_parts_ + 1));
    if (!part) return fail(part);
    ++sound_parts_;
  }
  if (++looks_ % kLooksPerListing != 0) return {};
  const auto listed = read_catalogs(store);
  if (!listed) return fail(listed);
  const auto found = std::ranges::find(*listed, known.cluster_id, &BackupCatalog::cluster_id);
  const auto reaches_end = [&](const BackupSnapshot& snapshot) {
    const std::vector<BackupLog> logs = found->logs_after(snapshot);
    return snapshot.has_all_parts && (logs.empty() ? snapshot.index : logs.back().last) >= end;
  };
  if (found != listed->end() && !found->snapshots.empty() && reaches_end(found->snapshots.back()))
    return {};
  return fail(ErrorCode::not_found, "Files of the backup are missing.");
}

void BackupWatch::note_written(const BackupSnapshot& snapshot) {
  snapshot_ = name_of(snapshot);
  sound_parts_ = snapshot.parts;
}

}  // namespace quorate
