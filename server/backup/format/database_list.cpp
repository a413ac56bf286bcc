#include "server/backup/format/database_list.hpp"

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

}  // namespace

Result<BackedUpDatabases> list_backed_up_databases(BackupReader& reader, Index from) {
  BackedUpDatabases databases;
  std::optional<Catalog> start;
  Index latest = 0;
  for (const BackupManifest& manifest : reader.files().all_manifests()) {
    Result<ManifestContent> content = reader.read(manifest);
    if (!content && is_lost(content.error())) continue;
    if (!content) return fail(content);
    latest = content->catalog.position().index;
    for (const auto& [id, record] : content->catalog.records())
      note_living(databases, record.info, latest);
    if (!start || latest <= from) start = std::move(content->catalog);
  }
  for (auto& [id, database] : databases) {
    if (database.last_index == latest) database.last_index.reset();
  }
  Catalog catalog = std::move(start).value_or(Catalog());
  std::vector<BackupLog> logs = reader.files().logs;
  std::erase_if(logs, [](const BackupLog& log) { return !log.changes_catalog; });
  const auto take = [&](const Entry& entry) -> Result<bool> {
    const bool has_existed = catalog.find(entry.database) != nullptr;
    if (entry.kind != EntryKind::catalog || !catalog.apply(entry)) return true;
    const DatabaseRecord* const record = catalog.find(entry.database);
    const auto known = databases.find(entry.database);
    if (record != nullptr && known == databases.end() && !record->info.name.empty())
      databases[entry.database] = {.name = record->info.name,
                                   .created_ms = record->info.created_ms};
    else if (record == nullptr && known != databases.end() && has_existed)
      known->second.last_index = entry.index - 1;
    if (record != nullptr && databases.contains(entry.database))
      databases[entry.database].is_volume |= record->info.is_volume;
    return true;
  };
  if (auto read = reader.read(logs, catalog.position().index, take); !read) return fail(read);
  return databases;
}

}  // namespace quorate
