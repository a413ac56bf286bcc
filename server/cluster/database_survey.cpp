#include "server/cluster/database_survey.hpp"

#include <algorithm>
#include <utility>

#include "base/files/file.hpp"
#include "core/catalog/database_meta.hpp"
#include "engines/sqlite/read/database_inspection.hpp"
#include "server/cluster/former_catalog.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

// Returns how far the file has come, or nullopt if it has yet to be created.
Result<std::optional<Index>> inspect_file(const std::filesystem::path& file,
                                          const std::string& identity, SurveyedDatabase& found) {
  if (!std::filesystem::exists(file)) return std::nullopt;
  auto inspected = inspect_database(file);
  if (!inspected) return fail(inspected);
  if (!inspected->meta && inspected->content.tables.empty()) return std::nullopt;
  if (!inspected->meta || inspected->meta->cluster_id != identity) {
    return fail(ErrorCode::corrupt,
                "It has lost its state, or belongs to another database or cluster.");
  }
  found.is_inspected = true;
  found.has_changed_pages = inspected->has_changed_pages;
  found.content = std::move(inspected->content);
  return inspected->meta->applied.index;
}

}  // namespace

Result<DatabaseSurvey> survey_databases(const NodeConfig& node, const std::string& cluster_id,
                                        const std::filesystem::path& log_directory) {
  auto log = FormerLog::open(log_directory);
  if (!log) return fail(log);
  const auto former = read_former_catalog(node, cluster_id, *log);
  if (!former) return DatabaseSurvey{.catalog_damage = former.error().message};
  const auto files = list_database_files(node);
  if (!files) return fail(files);
  DatabaseSurvey survey;
  survey.lost_entries = log->end().index - std::min(former->reach, log->end().index);
  survey.unlisted = std::ranges::count_if(*files, [&](const auto& each) {
    return former->catalog.find(each.first) == nullptr && !former->catalog.was_dropped(each.first);
  });
  for (const auto& [id, record] : former->catalog.records()) {
    if (record.info.name.empty()) continue;
    SurveyedDatabase& found = survey.databases[record.info.name];
    found.id = id;
    const std::filesystem::path file = database_path_of(node, id);
    // A complete snapshot has been verified, and replaces the file.
    if (std::filesystem::exists(with_suffix(file, ".snapshot"))) continue;
    const auto applied = inspect_file(file, identity_of_database(cluster_id, id), found);
    const Index from = applied.value_or(std::nullopt).value_or(record.created.index);
    const auto pending = log->entries_of(id, former->needs_log_after(record, from));
    if (!pending) return fail(pending);
    survey.pending_entries += pending->entries.size();
    found.is_outdated = pending->reach < record.last.index;
    // Any other file is rebuilt from the log, if that has all of its entries.
    const bool is_unreadable = !applied && applied.error().code == ErrorCode::io_error;
    if (is_unreadable || (found.is_outdated && from == record.created.index))
      found.damage = applied ? "Its file is missing or empty." : applied.error().message;
  }
  return survey;
}

}  // namespace quorate
