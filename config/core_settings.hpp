// Settings for the limits, log retention and timing of nodes.
#pragma once

#include <vector>

#include "config/setting.hpp"

namespace quorate {

void add_core_limits(std::vector<Setting>& settings);
void add_database_settings(std::vector<Setting>& settings);
void add_catch_up(std::vector<Setting>& settings);
void add_timing(std::vector<Setting>& settings);

}  // namespace quorate
