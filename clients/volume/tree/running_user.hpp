// Notes in a volume whom kRunningUser last stood for, so that an export by root keeps those owners.
#pragma once

#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

// Changes the top directory's hidden attribute, if it names others than this process's.
OrErrno<void> note_running_user(VolumeTree& tree);

// Returns options with that user and group. They are root's if the top directory names none.
TreeOptions last_running_user(const InodeRow& top);

}  // namespace quorate::volume
