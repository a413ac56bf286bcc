#include "server/cli/backup_source.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "clients/cli/terminal/progress.hpp"
#include "common/values/spelled_date.hpp"

namespace quorate {
namespace {

// Keeps only the original, if all others are of copies of its files and it has outlasted them.
// Otherwise, a copy may have taken its place.
void pass_over_copies(std::vector<BackupCatalog>& catalogs) {
  const BackupCatalog& latest =
      *std::ranges::max_element(catalogs, {}, &BackupCatalog::last_written_ms);
  const auto is_copy = [id = latest.cluster_id](const BackupCatalog& each) {
    return is_timeline_of_copy(each.cluster_id, id);
  };
  if (std::ranges::count_if(catalogs, is_copy) + 1 != std::ssize(catalogs)) return;
  for (const BackupCatalog& each : catalogs) {
    if (is_copy(each))
      std::cerr << "quorate: Ignoring " << each.cluster_id << ", the backup of a copy.\n";
  }
  std::erase_if(catalogs, is_copy);
}

}  // namespace

std::string temporary_directory() {
  for (const char* const variable : {"TMPDIR", "TMP", "TEMP", "TEMPDIR"}) {
    if (const char* const named = std::getenv(variable); named != nullptr && *named != '\0')
      return named;
  }
  return "/tmp";
}

std::string no_backup(const BackupPlace& place) {
  return "There is no backup at " + place.from +
         ", or none that this user may read. A server that has just started needs a moment for its "
         "first one.";
}

Result<BackupMoment> parse_moment(const std::string& text) {
  BackupMoment moment;
  if (text.empty()) return moment;
  if (text.find_first_not_of("0123456789") == std::string::npos) {
    moment.index = std::strtoull(text.c_str(), nullptr, 10);
    return moment;
  }
  const std::optional<std::int64_t> time_us = unix_us_of(text);
  if (!time_us) {
    return fail(
        ErrorCode::malformed_request,
        text +
            " is neither an index nor a time with its zone, such as 2026-05-01T12:30:00Z or "
            "2026-05-01T14:30:00+02:00.");
  }
  // To the end of that second, if it has no fraction.
  moment.time_ms = *time_us / 1'000 + (text.contains('.') ? 0 : 999);
  return moment;
}

Result<OpenBackup> open_backup(const BackupPlace& place) {
  // What is restored has the hashes of passwords, too.
  ::umask(0077);
  const Result<BackupMoment> moment = parse_moment(place.to);
  if (!moment) return fail(moment);
  auto store = BackupStore::open(place.from, place.key_file);
  if (!store) return fail(store);
  auto catalogs = read_catalogs(**store);
  if (!catalogs) return fail(catalogs);
  if (!place.cluster_id.empty())
    std::erase_if(*catalogs, [&](const auto& each) { return each.cluster_id != place.cluster_id; });
  if (catalogs->empty()) return fail(ErrorCode::not_found, no_backup(place));
  pass_over_copies(*catalogs);
  if (catalogs->size() > 1) {
    std::string ids;
    for (const BackupCatalog& each : *catalogs) ids += " " + each.cluster_id;
    return fail(ErrorCode::malformed_request,
                "There are backups of several clusters. Choose one with --cluster-id:" + ids +
                    "\n`quorate backup list` shows when each ends.");
  }
  if (auto fits = check_key(**store, catalogs->front()); !fits) return fail(fits);
  return OpenBackup{
      .store = std::move(*store), .catalog = std::move(catalogs->front()), .moment = *moment};
}

Result<RestoredNode> show_progress(const char* what,
                                   const std::function<Result<RestoredNode>(const OnRead&)>& work) {
  Progress progress(what, 100);
  Result<RestoredNode> restored = work(
      [&progress](std::uint64_t done, std::uint64_t total) { progress.show(done * 100 / total); });
  progress.clear();
  if (restored && !restored->damage.empty()) std::cerr << "quorate: " << restored->damage << "\n";
  if (restored && restored->is_after_end) {
    std::cerr << "quorate: The backup has nothing after index " << restored->index
              << ". Recent writes reach the backup with a delay, so retry in a few seconds if you "
                 "expect more.\n";
  }
  return restored;
}

}  // namespace quorate
