// Takes a volume back to a point of the continuous backup. It owns the volume from before the fork
// of the present until after the restore, so that no host can acknowledge a write which neither
// has.
#pragma once

#include <string>

#include "server/backup/format/backup_point.hpp"
#include "server/volumes/named_volume.hpp"

namespace quorate::volume {

struct RestoredVolume {
  std::uint64_t index = 0;
  // The name of the volume that has the former present.
  std::string fork;
};

// The application runs on while the backup is read. The references must outlive the coroutine.
boost::asio::awaitable<Result<RestoredVolume>> restore_to_moment(const ClusterServices& services,
                                                                 const HttpRequest& request,
                                                                 const NamedVolume& volume,
                                                                 const BackupMoment& moment);

}  // namespace quorate::volume
