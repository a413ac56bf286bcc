#include "engines/sqlite/connection/authorizer.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/base/volume_mark.hpp"

namespace quorate {
namespace {

// The actions of patches/6-quoted-strings.diff.
constexpr int kQuotedString = 1000;
constexpr int kQuotedStringInDefinition = 1001;

constexpr std::string_view kClusterPrefix = "_cluster_";
constexpr std::string_view kSqlitePrefix = "sqlite_";
// Of the table-valued functions that return what a PRAGMA does.
constexpr std::string_view kPragmaPrefix = "pragma_";

bool begins_with(std::string_view prefix, const char* name) {
  return name != nullptr &&
         sqlite3_strnicmp(name, prefix.data(), static_cast<int>(prefix.size())) == 0;
}

template <std::size_t Size>
bool contains(const std::array<const char*, Size>& names, const char* name) {
  return name != nullptr && std::ranges::any_of(names, [&](const char* known) {
           return sqlite3_stricmp(known, name) == 0;
         });
}

// Functions that reach outside the database, or into its file.
constexpr std::array<const char*, 8> kForbiddenFunctions{
    "load_extension", "readfile",      "writefile",  "edit",
    "fts3_tokenizer", "sqlite_offset", "sqlite_log", "subtype"};

// Other table-valued functions that tell something about all tables.
constexpr std::array<const char*, 1> kSchemaFunctions{"dbstat"};

constexpr std::array<const char*, 2> kPatternFunctions{"like", "glob"};

// PRAGMAs that clients may read.
constexpr std::array<const char*, 29> kPragmas{
    "table_info",         "table_xinfo",        "table_list",         "index_list",
    "index_info",         "index_xinfo",        "foreign_key_list",   "foreign_key_check",
    "integrity_check",    "quick_check",        "user_version",       "application_id",
    "encoding",           "foreign_keys",       "collation_list",     "database_list",
    "page_count",         "page_size",          "freelist_count",     "schema_version",
    "function_list",      "module_list",        "compile_options",    "auto_vacuum",
    "defer_foreign_keys", "legacy_alter_table", "recursive_triggers", "pragma_list",
    "shrink_memory"};

// Those PRAGMAs whose argument does not set anything.
constexpr std::array<const char*, 10> kPragmasWithArgument{
    "table_info",  "table_xinfo",      "table_list",        "index_list",      "index_info",
    "index_xinfo", "foreign_key_list", "foreign_key_check", "integrity_check", "quick_check"};

// Numbers in the database file for the application's own use.
constexpr std::array<const char*, 2> kSettablePragmas{"user_version", "application_id"};

constexpr std::array<const char*, 2> kModulePragmas{"data_version", "page_size"};

// Modules whose virtual tables keep their data in ordinary tables, or have none.
constexpr std::array<const char*, 8> kModules{"fts3",    "fts4",  "fts5",      "fts5vocab",
                                              "fts4aux", "rtree", "rtree_i32", "geopoly"};

void add(std::vector<std::string>& tables, const char* table) {
  if (std::ranges::find(tables, table) == tables.end()) tables.emplace_back(table);
}

}  // namespace

bool is_cluster_object(const char* name) {
  return begins_with(kClusterPrefix, name);
}
bool is_sqlite_object(const char* name) {
  return begins_with(kSqlitePrefix, name);
}

Authorizer::Authorizer(sqlite3* database, Role role) : role_(role) {
  sqlite3_set_authorizer(database, &Authorizer::callback, this);
}

Authorizer::ClientScope::ClientScope(Authorizer& authorizer) : authorizer_(authorizer) {
  authorizer_.client_ = true;
  authorizer_.refusal_.clear();
  authorizer_.dropped_.clear();
  authorizer_.reach_ = {};
  authorizer_.uses_patterns_ = false;
}

int Authorizer::callback(void* self, int code, const char* first, const char* second,
                         const char* database, const char*) {
  // SQLite descends into the parts of a UNION ALL without allocating, so the allocator misses it.
  if (code == SQLITE_SELECT && is_nested_too_deeply()) return SQLITE_DENY;
  auto& authorizer = *static_cast<Authorizer*>(self);
  return authorizer.client_ ? authorizer.decide({code, first, second, database}) : SQLITE_OK;
}

int Authorizer::refuse(std::string reason) {
  if (refusal_.empty()) refusal_ = std::move(reason);
  return SQLITE_DENY;
}

int Authorizer::change_session() {
  if (role_ == Role::reader) return refuse("A query only reads; send this in a transaction.");
  has_changed_session_ = true;
  return SQLITE_OK;
}

int Authorizer::decide(const Action& action) {
  switch (action.code) {
    case SQLITE_SELECT:
    case SQLITE_RECURSIVE: return SQLITE_OK;
    case kQuotedString: return SQLITE_DENY;
    case kQuotedStringInDefinition: return loads_dump_ ? SQLITE_OK : SQLITE_DENY;
    case SQLITE_REINDEX: reach_.defines = true; return SQLITE_OK;
    case SQLITE_READ: return decide_read(action);
    case SQLITE_FUNCTION:
      uses_patterns_ = uses_patterns_ || contains(kPatternFunctions, action.second);
      if (!contains(kForbiddenFunctions, action.second)) return SQLITE_OK;
      return refuse(std::string("The function ") + action.second + "() is not allowed.");
    case SQLITE_PRAGMA: return decide_pragma(action);
    case SQLITE_TRANSACTION:
      return refuse(
          "BEGIN, COMMIT and ROLLBACK are not allowed here: a transaction is one request with its "
          "statements. Only ROLLBACK TO a savepoint undoes some of them.");
    case SQLITE_SAVEPOINT:
      if (!is_cluster_object(action.second)) return change_session();
      return refuse("Names that begin with _cluster_ belong to the cluster.");
    case SQLITE_ATTACH:
    case SQLITE_DETACH:
      return refuse(
          "ATTACH and DETACH are not allowed: they reach outside the replicated database.");
    default: return decide_definition(action);
  }
}

// When SQLite first uses a virtual table on a connection, it pretends to define it, which reads and
// writes sqlite_master. Clients cannot do that: they may read only its other columns.
bool Authorizer::is_connecting_table(const Action& action) {
  const bool is_schema =
      action.first != nullptr && sqlite3_stricmp(action.first, "sqlite_master") == 0;
  return is_schema &&
         (action.code == SQLITE_UPDATE ||
          (action.code == SQLITE_READ && sqlite3_stricmp(action.second, "ROWID") == 0));
}

int Authorizer::decide_read(const Action& action) {
  if (is_connecting_table(action)) return SQLITE_OK;
  if (!is_cluster_object(action.first)) {
    reach_.reads_schema |= is_sqlite_object(action.first) ||
                           begins_with(kPragmaPrefix, action.first) ||
                           contains(kSchemaFunctions, action.first);
    add(reach_.reads, action.first);
    return SQLITE_OK;
  }
  // What is ignored reads as NULL.
  if (role_ == Role::reader && sqlite3_stricmp(action.first, "_cluster_meta") == 0)
    return sqlite3_stricmp(action.second, "accounts") == 0 ? SQLITE_IGNORE : SQLITE_OK;
  return refuse(
      "Tables named _cluster_... are no part of the data. A query can read _cluster_meta, and "
      "nothing "
      "else can be read.");
}

// Decides on INSERT, UPDATE and DELETE, and on everything that creates, alters or drops an object.
// For indexes and triggers, `second` is the table.
int Authorizer::decide_definition(const Action& action) {
  const bool writes =
      action.code == SQLITE_INSERT || action.code == SQLITE_UPDATE || action.code == SQLITE_DELETE;
  reach_.defines |= !writes;
  // ANALYZE skips tables that are ignored here. Statistics about _cluster_ tables would describe
  // this node alone.
  if (action.code == SQLITE_ANALYZE)
    return is_cluster_object(action.first) ? SQLITE_IGNORE : SQLITE_OK;
  if (is_cluster_object(action.first) || (!writes && is_cluster_object(action.second))) {
    return refuse(
        "Objects named _cluster_... belong to the cluster; no statement may change them.");
  }
  // Whatever creates a temporary object writes to the schema of that database.
  if (sqlite3_stricmp(action.database, "temp") == 0 && change_session() != SQLITE_OK)
    return SQLITE_DENY;
  if (action.code == SQLITE_CREATE_VTABLE && !contains(kModules, action.second)) {
    return refuse(std::string("Virtual tables of the module ") + action.second +
                  " are not allowed.");
  }
  if (action.code == SQLITE_DROP_TABLE) dropped_ = action.first;
  if (action.code == SQLITE_ALTER_TABLE || action.code == SQLITE_CREATE_TRIGGER ||
      action.code == SQLITE_CREATE_TEMP_TRIGGER)
    add(reach_.writes, action.second);
  if (writes && !is_connecting_table(action)) add(reach_.writes, action.first);
  return SQLITE_OK;
}

int Authorizer::decide_pragma(const Action& action) {
  // FTS5 and R-Tree read these themselves, always with a database name. A client that gives the
  // name too only gets to read a number.
  if (contains(kModulePragmas, action.first) && action.database != nullptr &&
      action.second == nullptr) {
    return SQLITE_OK;
  }
  // See substitute_for().
  if (sqlite3_stricmp(action.first, "ignored") == 0) return SQLITE_OK;
  if (sqlite3_stricmp(action.first, "optimize") == 0 && role_ == Role::writer) {
    reach_.defines = true;
    return SQLITE_OK;
  }
  reach_.reads_schema = true;
  const bool known = contains(kPragmas, action.first);
  const bool sets = action.second != nullptr && !contains(kPragmasWithArgument, action.first);
  const bool is_main = action.database == nullptr || sqlite3_stricmp(action.database, "main") == 0;
  if (sets && is_main && contains(kSettablePragmas, action.first)) {
    if (sqlite3_stricmp(action.first, "application_id") == 0 &&
        volume::spells_volume_mark(action.second))
      return refuse("This application_id marks a volume. Choose another one.");
    reach_.defines = true;
    return SQLITE_OK;
  }
  if (known && !sets) return SQLITE_OK;
  return refuse(std::string("PRAGMA ") + action.first +
                (sets && known ? " may be read, but not set" : " is not allowed") +
                (role_ == Role::reader ? " in a query." : "."));
}

}  // namespace quorate
