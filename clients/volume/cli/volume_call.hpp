// The arguments of `quorate volume`, and the work of its commands. Each blocks, and prints its
// result.
#pragma once

#include <string>
#include <vector>

#include "clients/cpp/client_command.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

struct VolumeCall : ServerFlags {
  std::string name;
  // In the volume for `ls`, and on this machine for `export` and `leave`.
  std::string path;
  // A time or an index, or empty.
  std::string at;
  // The standby that `move` chooses, or empty.
  std::string to;
  bool is_confirmed = false;
  bool keeps_files = false;
  // What `export` saves, or `restore` takes back; empty for all.
  std::vector<std::string> chosen_paths;
};

Result<void> leave_volume(VolumeCall& call);
Result<void> list_files(VolumeCall& call, const FoundVolume& volume);
Result<void> move_volume(VolumeCall& call, const FoundVolume& volume);
Result<void> restore_volume(VolumeCall& call);
Result<void> restore_projects(VolumeCall& call);
// Asks at the terminal, unless --yes is given.
Result<void> confirm_restore(const VolumeCall& call, const std::string& subject,
                             const std::string& effect);

}  // namespace quorate::volume
