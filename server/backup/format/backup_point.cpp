#include "server/backup/format/backup_point.hpp"

#include <algorithm>
#include <ranges>

#include "base/util/error_reason.hpp"
#include "server/backup/format/clock_check.hpp"
#include "server/backup/format/log_cutter.hpp"

namespace quorate {
namespace {

Result<BackupPoint> find_point_after(BackupReader& reader, const BackupMoment& moment,
                                     const BackupManifest& start) {
  const BackupCatalog& files = reader.files();
  std::vector<BackupLog> logs = files.logs_after(start.log_after);
  const Index end = logs.empty() ? start.index : logs.back().last;
  const std::int64_t end_ms = std::max(start.time_ms, logs.empty() ? 0 : logs.back().time_ms);
  BackupPoint point{.index = moment.index.value_or(end), .is_final = moment.index.has_value()};
  if (moment.time_ms) {
    std::erase_if(logs, [&](const BackupLog& log) { return log.time_ms <= *moment.time_ms; });
    const auto take = [&](const Entry& entry) -> Result<bool> {
      const Result<std::int64_t> time_ms = time_ms_of(entry);
      if (!time_ms) return fail(time_ms);
      if (moment.includes(entry.index, *time_ms)) return true;
      point = {.index = entry.index - 1, .is_final = true};
      return false;
    };
    if (auto read = reader.read(logs, start.index, take); !read) return fail(read);
  }
  // Times are listed in whole seconds, and the last one that is listed must come back.
  const bool is_listed = moment.time_ms && *moment.time_ms / 1'000 <= end_ms / 1'000;
  const bool wants_more = moment.index ? *moment.index > end : point.index == end && !is_listed;
  const bool has_later = (!files.snapshots.empty() && files.snapshots.back().index > end) ||
                         std::ranges::any_of(files.logs, [end](const auto& log) {
                           return log.last > end && log.digest;
                         });
  if (wants_more && has_later) {
    return fail(ErrorCode::not_found, "The backup has a gap after " + place_text(end, end_ms) +
                                          ". " + moment.option + " " + std::to_string(end) +
                                          " restores what came before it.");
  }
  point.is_after_end = moment.time_ms && *moment.time_ms > end_ms && !has_later;
  if (point.index <= end) return point;
  return fail(ErrorCode::not_found, "The backup ends earlier, at " + place_text(end, end_ms) +
                                        ". What was written since follows every few seconds.");
}

std::unexpected<Error> backup_begins_at(const BackupManifest& start) {
  return fail(ErrorCode::not_found,
              "The backup begins later, at " + place_text(start.index, start.time_ms) + ".");
}

std::unexpected<Error> lack_of_manifest(const BackupCatalog& files, Index index) {
  const std::vector<BackupManifest> all = files.all_manifests();
  if (!all.empty() && all.front().index > index) return backup_begins_at(all.front());
  return fail(ErrorCode::not_found,
              "At index " + std::to_string(index) +
                  ", the backup has only what --database main restores. A server that has just "
                  "begun it needs some time for the rest. `quorate backup list` shows its points.");
}

}  // namespace

std::vector<BackupManifest> starting_points(const BackupCatalog& files) {
  std::vector<BackupManifest> starts = files.manifests;
  for (const BackupSnapshot& each : files.snapshots)
    starts.push_back({.index = each.index, .time_ms = each.time_ms, .log_after = each.index});
  std::ranges::sort(starts, {},
                    [](const auto& each) { return std::pair(each.index, each.time_ms); });
  return starts;
}

Result<BackupPoint> find_point(BackupReader& reader, const BackupMoment& moment) {
  if (auto certain = check_time_is_unambiguous(reader, moment); !certain) return fail(certain);
  const std::vector<BackupManifest> starts = starting_points(reader.files());
  for (const BackupManifest& start : std::views::reverse(starts)) {
    if (moment.includes(start.index, start.time_ms) &&
        reader.files().reach_from(start.log_after) >= start.index)
      return find_point_after(reader, moment, start);
  }
  if (starts.empty()) return fail(ErrorCode::not_found, "There is no snapshot.");
  return backup_begins_at(starts.front());
}

std::vector<BackupManifest> manifests_for(const BackupCatalog& files, Index index) {
  std::vector<BackupManifest> usable = files.all_manifests();
  std::erase_if(usable, [&](const BackupManifest& each) {
    return each.index > index || files.reach_from(each.log_after) < index;
  });
  std::ranges::reverse(usable);
  return usable;
}

Result<Catalog> read_catalog_at(BackupReader& reader, Index index) {
  Result<ManifestContent> content = lack_of_manifest(reader.files(), index);
  for (const BackupManifest& manifest : manifests_for(reader.files(), index)) {
    content = reader.read(manifest);
    if (content || !is_lost(content.error())) break;
  }
  if (!content) return fail(content);
  Catalog& catalog = content->catalog;
  std::vector<BackupLog> logs = reader.files().logs_after(catalog.position().index);
  std::erase_if(logs,
                [&](const BackupLog& log) { return !log.changes_catalog || log.first > index; });
  const auto take = [&](const Entry& entry) -> Result<bool> {
    if (entry.index > index) return false;
    // The cluster has refused the same changes.
    const Result<void> applied = catalog.apply(entry);
    if (!applied && applied.error().code == ErrorCode::corrupt) return fail(applied);
    return true;
  };
  if (auto read = reader.read(logs, catalog.position().index, take); !read) return fail(read);
  return std::move(catalog);
}

Result<DatabaseRecord> find_database(BackupReader& reader, Index index, const std::string& name) {
  const Result<Catalog> catalog = read_catalog_at(reader, index);
  for (const auto& [id, record] : all_databases(catalog.value_or(Catalog()))) {
    if (!name.empty() && record.info.name == name) return record;
  }
  if (!catalog) return fail(catalog);
  return fail(ErrorCode::not_found, ErrorReason::unknown_database,
              "There was no database " + name + " at that point, which is index " +
                  std::to_string(index) +
                  ". `quorate backup list` shows when each was created and deleted.");
}

}  // namespace quorate
