#include "server/backup/format/backup_point.hpp"

#include <algorithm>
#include <ranges>

#include "server/backup/format/clock_check.hpp"
#include "server/backup/format/log_cutter.hpp"

namespace quorate {
namespace {

// For `main`, each of its snapshots is what a manifest is for the others.
std::vector<BackupManifest> starting_points(const BackupCatalog& files, bool is_for_main) {
  if (!is_for_main) return files.all_manifests();
  std::vector<BackupManifest> starts;
  for (const BackupSnapshot& each : files.snapshots)
    starts.push_back({.index = each.index, .time_ms = each.time_ms, .log_after = each.index});
  return starts;
}

Result<BackupPoint> find_point_after(BackupReader& reader, const BackupMoment& moment,
                                     const BackupManifest& start) {
  std::vector<BackupLog> logs = reader.files().logs_after(start.log_after);
  LogReach reach{.end = logs.empty() ? start.index : logs.back().last,
                 .end_ms = std::max(start.time_ms, logs.empty() ? 0 : logs.back().time_ms)};
  BackupPoint point{.index = moment.index.value_or(reach.end),
                    .is_final = moment.index.has_value()};
  if (moment.time_ms) {
    std::erase_if(logs, [&](const BackupLog& log) { return log.time_ms <= *moment.time_ms; });
    const auto take = [&](const Entry& entry) -> Result<bool> {
      const Result<bool> later = is_later(entry, moment);
      if (later && *later) point = {.index = entry.index - 1, .is_final = true};
      return later ? Result<bool>(!*later) : later;
    };
    if (auto read = reader.read(logs, start.index, take); !read) return fail(read);
  }
  reach.restored = point.index;
  const Result<bool> is_after_end = check_reach(reader.files(), moment, reach);
  if (!is_after_end) return fail(is_after_end);
  point.is_after_end = *is_after_end;
  return point;
}

}  // namespace

Result<bool> is_later(const Entry& entry, const BackupMoment& moment) {
  if (moment.index && entry.index > *moment.index) return true;
  if (!moment.time_ms) return false;
  const Result<std::int64_t> time_ms = time_ms_of(entry);
  if (!time_ms) return fail(time_ms);
  return *time_ms > *moment.time_ms;
}

Result<bool> check_reach(const BackupCatalog& files, const BackupMoment& moment,
                         const LogReach& reach) {
  const Index end = reach.end;
  // Times are listed in whole seconds, and the last one that is listed must come back.
  const bool is_listed = moment.time_ms && *moment.time_ms / 1'000 <= reach.end_ms / 1'000;
  const bool wants_more = moment.index ? *moment.index > end : reach.restored == end && !is_listed;
  const bool has_later = (!files.snapshots.empty() && files.snapshots.back().index > end) ||
                         std::ranges::any_of(files.logs, [end](const BackupLog& log) {
                           return log.last > end && log.digest;
                         });
  if (wants_more && has_later) {
    return fail(ErrorCode::not_found,
                "The backup has a gap after " + place_text(end, reach.end_ms) + ". " +
                    moment.option + " " + std::to_string(end) + " restores what came before it.");
  }
  if (!moment.index || *moment.index <= end)
    return moment.time_ms && *moment.time_ms > reach.end_ms && !has_later;
  return fail(ErrorCode::not_found, "The backup ends earlier, at " + place_text(end, reach.end_ms) +
                                        ". What was written since follows every few seconds.");
}

std::optional<Digest> digest_at(const BackupCatalog& files, Index index) {
  const auto known = std::ranges::find_if(
      files.logs, [index](const BackupLog& log) { return log.last == index && log.digest; });
  return known == files.logs.end() ? std::nullopt : known->digest;
}

Result<BackupPoint> find_point(BackupReader& reader, const BackupMoment& moment, bool is_for_main) {
  if (auto certain = check_time_is_unambiguous(reader, moment); !certain) return fail(certain);
  const std::vector<BackupManifest> starts = starting_points(reader.files(), is_for_main);
  const BackupManifest* earliest = nullptr;
  for (const BackupManifest& start : std::views::reverse(starts)) {
    if (!moment.includes(start.index, start.time_ms))
      earliest = &start;
    else if (reader.files().reach_from(start.log_after) >= start.index)
      return find_point_after(reader, moment, start);
  }
  if (earliest != nullptr) {
    return fail(ErrorCode::not_found, "The backup begins later, at " +
                                          place_text(earliest->index, earliest->time_ms) + ".");
  }
  return fail(ErrorCode::not_found,
              reader.files().snapshots.empty()
                  ? "There is no snapshot."
                  : "The backup has no complete snapshots of the databases besides main. A server "
                    "that has just begun it needs some time for them.");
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
  Result<ManifestContent> content = fail(ErrorCode::not_found, "The backup has no manifest.");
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

}  // namespace quorate
