// What clients know of a cluster's databases, and how they change the catalog.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "core/cluster/cluster_settings.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {

struct DatabaseInfo {
  DatabaseId id = kMainDatabase;
  // Empty while the database is being filled. No client can reach it then.
  std::string name = {};
  // The index of the entry that has created it.
  std::uint64_t created_index = 0;
  // Unix time.
  std::int64_t created_ms = 0;
  // The size that writes must not exceed. 0: no limit. For a volume, it counts the files' bytes.
  std::uint64_t max_bytes = 0;
  // Whether a new leader has to look for webhooks in it.
  bool has_webhooks = false;
  // Its size on the leader. Set only in a DatabasePage.
  std::uint64_t bytes = 0;
  // Set before the file gets a volume's mark, so that lists need not open it.
  bool is_volume = false;
  // All of its files on the leader, with the WAL, kept results and history. Set like `bytes`.
  std::uint64_t disk_bytes = 0;

  bool operator==(const DatabaseInfo&) const = default;
};

// The payload of EntryKind::catalog. Repeating a change has no further effect, and succeeds.
struct CatalogChange {
  enum class Kind : std::uint8_t {
    // Adds an empty database with a new id. Without a name, it can be filled by a restore first.
    create,
    // Gives a name to a database that has none, and changes the settings that are given.
    update,
    drop,
    // Drops it, unless it has a name by now.
    discard,
    // These two have the id kClusterEntry. A repeated change of the accounts is refused.
    accounts,
    settings,
  };

  Kind kind = Kind::create;
  DatabaseId id = kMainDatabase;
  std::string name = {};
  std::optional<std::uint64_t> max_bytes = {};
  std::optional<bool> has_webhooks = {};
  // Unix time, set by the leader.
  std::int64_t clock_ms = 0;
  std::optional<bool> is_volume = {};
  // See encode(AccountsChange).
  std::string accounts = {};
  SettingsChange settings = {};
};

// Selects databases other than `main`, in the order of their names.
struct DatabaseFilter {
  // Only the one with this name, unless this is empty.
  std::string name = {};
  // Only those whose names come after this one.
  std::string after = {};
  // At most kMaxDatabasesInPage are returned.
  std::uint32_t limit = 1;
  // Only these, unless this is nullopt.
  std::optional<std::vector<DatabaseId>> ids = {};
  // Not with `name` or `ids`.
  bool only_volumes = false;
};

struct DatabasePage {
  std::vector<DatabaseInfo> databases = {};
  bool has_more = false;
  // The size of `main` on the leader.
  std::uint64_t main_bytes = 0;
  std::uint64_t main_disk_bytes = 0;
};

// Returns how large the database's file may become; 0 for no limit.
std::uint64_t max_file_bytes(const DatabaseInfo& info);

// The error for a request to a database that has been deleted.
Error database_gone();

}  // namespace quorate
