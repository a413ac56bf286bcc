#include "server/door/stored_node.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>

#include <utility>

#include "core/catalog/catalog_file.hpp"
#include "engines/sqlite/import/snapshot_file.hpp"
#include "engines/sqlite/pages/layout/own_row.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/door/files/file_steps.hpp"

namespace quorate::door {
namespace {

// The columns of `_cluster_meta` that every release has, and its format.
struct StoredMain {
  std::string cluster_id;
  NodeId node;
  Index applied = 0;
  Digest digest;
  ClusterFormat format = ClusterFormat::rows;
};

std::optional<StoredMain> read_stored_main(const std::filesystem::path& file, bool with_wal) {
  const auto read = [&]() -> Result<std::optional<StoredMain>> {
    if (!std::filesystem::is_regular_file(file)) return std::nullopt;
    SQLite::Database database = open_for_reading(file, with_wal && has_wal(file));
    database.exec("PRAGMA writable_schema = ON");
    const std::optional<std::int64_t> format = pages::find_file_format(database);
    if (!format) return std::nullopt;
    SQLite::Statement row(database,
                          "SELECT cluster_id, node_id, applied_index, digest FROM _cluster_meta");
    row.executeStep();
    return StoredMain{.cluster_id = row.getColumn(0).getString(),
                      .node = row.getColumn(1).getString(),
                      .applied = static_cast<Index>(row.getColumn(2).getInt64()),
                      .digest = parse_digest(row.getColumn(3).getString()),
                      .format = static_cast<ClusterFormat>(*format)};
  };
  return attempt(read).value_or(std::nullopt);
}

// Returns false if the log is damaged or belongs to no cluster.
Result<bool> read_stored_log(StoredNode& stored) {
  const auto look = [&](LogOffset place, bool, std::string_view content) -> Result<void> {
    const Result<LogFrame> frame = decode_log_frame(place, content);
    if (!frame) return fail(frame);
    if (frame->owner) stored.owner = *frame->owner;
    if (frame->base) {
      stored.is_current = frame->base->membership.format == kNewestFormat;
      if (stored.membership.members.empty() || stored.is_current)
        stored.membership = frame->base->membership;
    }
    for (const Entry& entry : frame->entries) {
      if (entry.kind == EntryKind::membership)
        stored.membership = parse_membership(*entry.payload).value_or(stored.membership);
    }
    return {};
  };
  const Result<std::string> damage = LogSegments::inspect(stored.config.log, look);
  if (!damage && is_failure_of_disk(damage.error())) return fail(damage);
  return damage && damage->empty() && !stored.membership.members.empty();
}

// A node that joins a cluster of rows begins with empty pages.
MainKind kind_of_copy(const NodeConfig& node, const std::optional<StoredMain>& main) {
  if (is_file_of_rows(node.log + ".snapshot")) return MainKind::rows;
  if (!main || (main->format == ClusterFormat::pages && main->digest == Digest()))
    return MainKind::none;
  return main->format == ClusterFormat::rows ? MainKind::rows : MainKind::pages;
}

}  // namespace

// The file without its WAL may only be older.
bool has_newest_format(const NodeConfig& node) {
  const auto is_newest = [&](bool with_wal) {
    const std::optional<StoredMain> main = read_stored_main(node.database, with_wal);
    return main && main->format >= kNewestFormat;
  };
  if (is_newest(false)) return true;
  const auto catalog =
      read_catalog_file(system_disk(), catalog_file_of(node)).value_or(std::nullopt);
  return (catalog && catalog->catalog.knows_cluster()) || is_newest(true);
}

bool is_file_of_rows(const std::filesystem::path& file) {
  if (attempt([&]() -> Result<bool> { return has_state(file); }).value_or(true)) return false;
  const std::optional<StoredMain> main = read_stored_main(file, true);
  return main && main->format == ClusterFormat::rows;
}

Result<std::optional<StoredNode>> read_stored_node(const NodeConfig& node,
                                                   const std::string& cluster_id) {
  if (std::error_code absent; !std::filesystem::is_directory(node.log, absent)) return std::nullopt;
  const auto lock = system_disk().lock_directory(node.log);
  if (!lock) return fail(lock);
  StoredNode stored{.config = node, .owner = {}, .membership = {}};
  const Result<bool> is_sound = read_stored_log(stored);
  if (!is_sound) return fail(is_sound);
  if (!*is_sound) return std::nullopt;
  const std::optional<StoredMain> main = read_stored_main(node.database, true);
  stored.copy = kind_of_copy(node, main);
  if (main && !std::filesystem::exists(node.log + ".snapshot")) stored.applied = main->applied;
  stored.is_current = !stored.has_rows() && (stored.is_current || has_newest_format(node));
  if (stored.is_current) return stored;

  const LogIdentity& owner = stored.owner.identity;
  const auto refuse = [&](const std::string& what, const std::string& is,
                          const std::string& wanted) {
    return fail(ErrorCode::identity_mismatch,
                "node " + node.id + " (" + node.database + ") cannot be upgraded: its " + what +
                    " is " + is + ", not " + wanted + ". Nothing was changed.");
  };
  if (owner.node != node.id) return refuse("log's node id", owner.node, node.id);
  if (!cluster_id.empty() && owner.cluster_id != cluster_id)
    return refuse("log's cluster id", owner.cluster_id, cluster_id);
  if (main && main->node != node.id) return refuse("node id", main->node, node.id);
  if (main && main->cluster_id != owner.cluster_id)
    return refuse("cluster id", main->cluster_id, owner.cluster_id);
  return stored;
}

}  // namespace quorate::door
