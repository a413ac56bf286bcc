#include "server/api/admin/cluster_json.hpp"

#include "base/util/unix_time.hpp"
#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

namespace {

JsonTree to_json(const NodeStatus& node) {
  JsonTree json{{"id", node.id},
                {"role", node.role},
                {"preferred_leader", node.preferred_leader},
                {"state", node.state}};
  const auto add_known = [&json](const char* name, const std::string& value) {
    if (!value.empty()) json[name] = value;
  };
  add_known("detail", node.detail);
  add_known("url", node.url);
  add_known("peer", node.peer);
  json["instance"] = node.instance;
  json["out_of_dual_write"] = node.out;
  add_known("engine", node.engine);
  add_known("engine_version", node.engine_version);
  add_known("version", node.version);
  json["match_index"] = node.match_index;
  json["applied_index"] = node.applied_index;
  json["lag"] = node.lag;
  add_known("digest", node.digest);
  if (node.disk_free_bytes != 0) json["disk_free_bytes"] = node.disk_free_bytes;
  if (node.last_contact_ms) json["last_contact_ms"] = *node.last_contact_ms;
  if (!node.missing_links.empty()) json["missing_links"] = node.missing_links;
  return json;
}

const char* state_of(const BackupReport& backup) {
  if (!backup.failure.empty()) return "failing";
  if (unix_ms() > backup.due_ms) return "late";
  return backup.complete_ms == 0 ? "starting" : "up_to_date";
}

JsonTree to_json(const BackupReport& backup) {
  JsonTree json{{"state", state_of(backup)}};
  if (!backup.failure.empty()) json["detail"] = backup.failure;
  if (backup.complete_ms != 0) {
    json["index"] = backup.index;
    json["complete_at"] = time_text(backup.complete_ms);
  }
  if (backup.log_index != 0) {
    json["databases"] = {{"index", backup.log_index},
                         {"unrestorable", backup.unrestorable},
                         {"unrestorable_count", backup.unrestorable_count}};
  }
  JsonTree& check = json["restore_check"];
  check["state"] = !backup.check_failure.empty() ? "failed"
                   : backup.checked_ms == 0      ? "none"
                                                 : "passed";
  if (!backup.check_failure.empty()) check["detail"] = backup.check_failure;
  if (backup.checked_ms != 0) {
    check["index"] = backup.checked_index;
    check["passed_at"] = time_text(backup.checked_ms);
  }
  return json;
}

JsonTree to_json(const VerifyReport::Node& node) {
  if (node.error) return {{"id", node.id}, {"not_compared", node.error->message}};
  JsonTree tables = JsonTree::object();
  for (const auto& [name, table] : node.content.tables)
    tables[name] = {{"rows", table.rows}, {"digest", to_string(table.digest)}};
  return {{"id", node.id},
          {"digest", to_string(node.chain)},
          {"schema", to_string(node.content.schema)},
          {"tables", std::move(tables)}};
}

}  // namespace

JsonTree to_json(const Verdict& verdict) {
  if (verdict.is_ok()) return {{"ok", true}};
  return {{"ok", false}, {"reason", to_string(verdict.reason)}, {"detail", verdict.detail}};
}

JsonTree to_json(const Health& health) {
  const ClusterStatus& status = health.cluster;
  JsonTree nodes = JsonTree::array();
  for (const NodeStatus& node : status.nodes) {
    nodes.push_back(to_json(node));
    const auto verdict = health.safe_to_stop_node.find(node.id);
    if (verdict != health.safe_to_stop_node.end())
      nodes.back()["safe_to_stop"] = to_json(verdict->second);
  }
  JsonTree json{{"cluster_id", status.cluster_id},
                {"mode", to_string(status.mode)},
                {"term", status.term},
                {"commit_index", status.commit_index},
                {"leader", status.leader.empty() ? JsonTree() : JsonTree(status.leader)},
                {"source", status.source},
                {"nodes", std::move(nodes)}};
  json["health"] = {{"can_read", to_json(health.can_read)},
                    {"can_commit", to_json(health.can_commit)},
                    {"safe_to_stop", to_json(health.safe_to_stop)}};
  if (status.backup) json["backup"] = to_json(*status.backup);
  return json;
}

Health health_for_tenant(Health health) {
  ClusterStatus& status = health.cluster;
  status.backup.reset();
  for (NodeStatus& node : status.nodes) {
    node.detail.clear();
    node.digest.clear();
    node.peer.clear();
    node.missing_links.clear();
    node.disk_free_bytes = 0;
  }
  health.safe_to_stop_node.clear();
  for (Verdict* verdict : {&health.can_read, &health.can_commit, &health.safe_to_stop})
    verdict->detail = "The operator of the cluster can see why.";
  return health;
}

JsonTree to_json(const VerifyReport& report) {
  JsonTree nodes = JsonTree::array();
  for (const VerifyReport::Node& node : report.nodes) nodes.push_back(to_json(node));
  return {{"equal", report.equal},
          {"index", report.index},
          {"differences", report.differences},
          {"nodes", std::move(nodes)}};
}

}  // namespace quorate
