// The settings that say where the cluster tells people of its events.
#pragma once

#include <vector>

#include "config/setting.hpp"

namespace quorate {

void add_notification_settings(std::vector<Setting>& settings);

}  // namespace quorate
