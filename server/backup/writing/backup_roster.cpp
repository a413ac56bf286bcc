#include "server/backup/writing/backup_roster.hpp"

#include <string_view>

#include "core/commands/command.hpp"

namespace quorate {
namespace {

constexpr std::string_view kRosterPrefix = "backup-to ";

std::string roster_key(const std::string& node) {
  return std::string(kRosterPrefix) + node;
}

}  // namespace

BackupRoster::BackupRoster(const ClusterStatus& status,
                           const std::map<std::string, std::string>& notes) {
  const std::string cluster = status.cluster_id + ' ';
  for (const NodeStatus& node : status.nodes) {
    if (node.role != "witness") identities_[node.id] = cluster + node.instance + ' ';
  }
  for (const auto& [key, value] : notes) {
    // A restored cluster has the notes of the former one.
    if (!key.starts_with(kRosterPrefix) || !value.starts_with(cluster)) continue;
    const std::string node = key.substr(kRosterPrefix.size());
    const auto member = identities_.find(node);
    const Record record{
        .has_setting = value.ends_with(" yes"),
        .is_current = member != identities_.end() && value.starts_with(member->second)};
    records_[node] = record;
    wants_backups_ |= record.has_setting;
  }
}

std::vector<std::string> BackupRoster::lacking_nodes() const {
  std::vector<std::string> lacking;
  for (const auto& [node, record] : records_) {
    if (wants_backups_ && identities_.contains(node) && !(record.is_current && record.has_setting))
      lacking.push_back(node);
  }
  return lacking;
}

std::optional<Transaction> BackupRoster::next_change(const std::string& node, bool has_setting,
                                                     bool cluster_has_setting) const {
  if (!identities_.contains(node) || !(has_setting || wants_backups_)) return std::nullopt;
  const Record own = records_.contains(node) ? records_.at(node) : Record();
  const auto note_of = [this](const std::string& id, const char* value) {
    return NoteCommand{.key = roster_key(id),
                       .value = identities_.contains(id) ? std::optional(identities_.at(id) + value)
                                                         : std::nullopt};
  };
  if (!has_setting && !cluster_has_setting) {
    // A predecessor's note may be the last that has the setting, and already counts against it.
    if (records_.contains(node) && !(own.is_current && own.has_setting)) return std::nullopt;
    return command_transaction(note_of(node, "no"));
  }
  // This node's note takes the place of those that former members have left.
  Transaction change = command_transaction(note_of(node, has_setting ? "yes" : "no"));
  for (const auto& [other, record] : records_) {
    if (other != node && !record.is_current)
      change.statements.push_back(command_statement(note_of(other, "no")));
  }
  if (own.is_current && own.has_setting == has_setting && change.statements.size() == 1)
    return std::nullopt;
  return change;
}

}  // namespace quorate
