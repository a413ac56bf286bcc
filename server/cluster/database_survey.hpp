// Inspects the databases besides `main` in a stopped node's files, for an operator who has to
// choose between copies. Changes nothing. Blocks, and reads every file.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/storage/replicated_engine.hpp"

namespace quorate {

struct SurveyedDatabase {
  DatabaseId id = kMainDatabase;
  // Why it cannot be kept. Empty if it can.
  std::string damage = {};
  // It lacks entries that the log does not have either.
  bool is_outdated = false;
  // See InspectedDatabase.
  bool has_changed_pages = false;
  // Whether `content` is that of its file. If not, it is empty, or is made from other files.
  bool is_inspected = false;
  ContentDigest content = {};
};

struct DatabaseSurvey {
  // Why it is unknown which databases there are. If this is set, the other members are empty.
  std::string catalog_damage = {};
  // By name.
  std::map<std::string, SurveyedDatabase> databases = {};
  // Databases that have files, but that the catalog knows nothing about.
  std::size_t unlisted = 0;
  // Entries that their databases lack, and those after a gap that follows the catalog.
  Index pending_entries = 0;
  Index lost_entries = 0;
};

// Errors: those of rescue_log().
Result<DatabaseSurvey> survey_databases(const NodeConfig& node, const std::string& cluster_id,
                                        const std::filesystem::path& log_directory);

}  // namespace quorate
