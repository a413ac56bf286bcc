// Judges whether the continuous backup has ended, or would end under another leader, because a node
// lacks --backup-to or cannot use the cluster's, or because backups are paused.
#pragma once

#include <cstddef>
#include <optional>

#include "server/health/health.hpp"
#include "server/settings/settings_status.hpp"

namespace quorate {

// Marks the backup in `health` as failing if so, and tells why in the details of those nodes.
// Returns their number, or nullopt if this process cannot read. Takes at most a second.
boost::asio::awaitable<std::optional<std::size_t>> judge_backup_settings(
    JudgedProcess process, const SettingsStatus& settings, Health& health);

}  // namespace quorate
