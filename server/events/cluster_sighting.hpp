// Says what the leader's view of the nodes, the backup and the volumes means for the events. Pure
// functions.
#pragma once

#include "server/events/event_journal.hpp"
#include "server/settings/settings_status.hpp"
#include "server/volumes/volume_status.hpp"

namespace quorate {

void sight_cluster(const ClusterStatus& cluster, const SettingsStatus& settings,
                   std::int64_t now_ms, Sighting& sighting);

// `former_owner` is the id that the journal has, or empty.
void sight_volume(const volume::VolumeStatus& status, const MountList& reports,
                  const std::string& former_owner, Sighting& sighting);

}  // namespace quorate
