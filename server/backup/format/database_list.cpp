#include "server/backup/format/database_list.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

namespace quorate {
namespace {

void note_living(BackedUpDatabases& databases, const DatabaseInfo& info, Index index) {
  if (!info.name.empty())
    databases[info.id] = {.name = info.name,
                          .created_ms = info.created_ms,
                          .last_index = index,
                          .is_volume = info.is_volume};
}

// Takes the catalog through its changes in the log, up to that index.
Result<void> follow_catalog(BackupReader& reader, Catalog& catalog, Index until,
                            BackedUpDatabases& databases) {
  std::vector<BackupLog> logs;
  std::ranges::copy_if(reader.files().logs, std::back_inserter(logs), [&](const BackupLog& log) {
    return log.changes_catalog && log.first <= until && log.last > catalog.position().index;
  });
  const auto take = [&](const Entry& entry) -> Result<bool> {
    if (entry.index > until) return false;
    const bool has_existed = catalog.find(entry.database) != nullptr;
    if (entry.kind != EntryKind::catalog || !catalog.apply(entry)) return true;
    if (const DatabaseRecord* const record = catalog.find(entry.database))
      note_living(databases, record->info, entry.index);
    else if (has_existed && databases.contains(entry.database))
      databases.at(entry.database).last_index = entry.index - 1;
    return true;
  };
  return reader.read(logs, catalog.position().index, take);
}

}  // namespace

Result<BackedUpDatabases> list_backed_up_databases(BackupReader& reader, Index from) {
  BackedUpDatabases databases;
  Catalog catalog;
  bool is_first = true;
  for (const BackupManifest& manifest : reader.files().all_manifests()) {
    Result<ManifestContent> content = reader.read(manifest);
    if (!content && is_lost(content.error())) continue;
    if (!content) return fail(content);
    const Index index = content->catalog.position().index;
    if (!std::exchange(is_first, false) && index > from) {
      // The manifest continues after a lost file.
      const Result<void> followed = follow_catalog(reader, catalog, index, databases);
      if (!followed && !is_lost(followed.error())) return fail(followed);
    }
    catalog = std::move(content->catalog);
    for (const auto& [id, record] : catalog.records()) note_living(databases, record.info, index);
  }
  const Result<void> followed =
      follow_catalog(reader, catalog, std::numeric_limits<Index>::max(), databases);
  if (!followed) return fail(followed);
  for (auto& [id, database] : databases) {
    if (catalog.find(id) != nullptr) database.last_index.reset();
  }
  return databases;
}

}  // namespace quorate
