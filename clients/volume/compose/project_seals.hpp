// Decides which projects are **sealed**: all their output passes the gate, so their calls need not
// wait. Plain values.
#pragma once

#include "clients/volume/compose/output_census.hpp"

namespace quorate::volume {

// `sockets` are the volume's directories in which one has been bound, as MountedPath::path. Returns
// for each project that has a service why it is not sealed, such as "its service a has a device",
// or else an empty text.
std::map<std::string, std::string> judge_seals(const OutputCensus& census,
                                               const std::set<std::filesystem::path>& sockets);

}  // namespace quorate::volume
