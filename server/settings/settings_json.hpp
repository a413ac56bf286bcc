// Settings as the API shows them.
#pragma once

#include "base/json/json_tree.hpp"
#include "server/settings/settings_status.hpp"

namespace quorate {

JsonTree to_json(const Setting& setting, const SettingsOverview& overview);
JsonTree to_json(const SettingsStatus& status);

}  // namespace quorate
