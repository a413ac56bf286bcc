// The settings for feeds and webhooks.
#pragma once

#include <vector>

#include "config/setting.hpp"

namespace quorate {

void add_subscriber_settings(std::vector<Setting>& settings);

}  // namespace quorate
