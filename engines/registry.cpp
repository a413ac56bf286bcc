#include "engines/registry.hpp"

#include <sqlite3.h>

#include <map>

#include "engines/postgres/postgres_engine.hpp"
#include "engines/postgres/postgres_replication.hpp"
#include "engines/sqlite/connection/sqlite_setup.hpp"
#include "engines/sqlite/sqlite_engine.hpp"

namespace quorate {
namespace {

using Factory = Result<std::unique_ptr<ReplicatedEngine>> (*)(const EngineOptions&);

const std::map<std::string, Factory>& replicated_engines() {
  static const std::map<std::string, Factory> map{
      {"sqlite", &open_sqlite_engine},
  };
  return map;
}

const std::map<std::string, SharedEngine>& shared_engines() {
  static const std::map<std::string, SharedEngine> map{
      {"postgres",
       {.open = &open_postgres_engine,
        .open_replication = &open_postgres_replication,
        .find_warnings = &find_postgres_warnings,
        .own_tools = "Use PostgreSQL's own tools: pg_dump and pg_basebackup for backups, CREATE "
                     "ROLE and GRANT for users, and whatever manages its servers, such as "
                     "Patroni, for the rest."}},
  };
  return map;
}

}  // namespace

Result<std::unique_ptr<ReplicatedEngine>> open_engine(const std::string& name,
                                                      const EngineOptions& options) {
  const auto factory = replicated_engines().find(name);
  if (factory != replicated_engines().end()) return factory->second(options);
  std::string known;
  for (const std::string& engine : engine_names()) known += engine + ", ";
  for (const auto& [engine, _] : shared_engines()) known += engine + ", ";
  known.resize(known.size() - 2);
  return fail(ErrorCode::not_found,
              "There is no engine \"" + name + "\". Known engines: " + known + ".");
}

std::optional<SharedEngine> find_shared_engine(const std::string& name) {
  const auto found = shared_engines().find(name);
  return found == shared_engines().end() ? std::nullopt : std::optional(found->second);
}

std::vector<std::string> engine_names() {
  std::vector<std::string> names;
  for (const auto& [name, factory] : replicated_engines()) names.push_back(name);
  return names;
}

std::string linked_sqlite_version() {
  return sqlite3_libversion();
}

void prepare_engines() {
  prepare_sqlite();
}

}  // namespace quorate
