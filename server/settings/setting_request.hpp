// A client's wish to change a setting of the cluster, and the checks that need no other node.
#pragma once

#include <optional>
#include <string>

#include "config/setting.hpp"
#include "core/data/request_context.hpp"
#include "server/settings/secret_files.hpp"

namespace quorate {

struct SettingRequest {
  const Setting* setting = nullptr;
  // A list has one item on each line. nullopt unsets the setting.
  std::optional<std::string> value = {};
  // The text of the file that the value names. A secret that this node has needs none.
  std::optional<std::string> content = {};
  RequestContext context = {};
};

// Returns the request with the value to store. For a file, that is the name of its content as a
// secret. Blocks. Error: malformed_request.
Result<SettingRequest> checked_setting_request(SettingRequest request, const SecretFiles& secrets);

}  // namespace quorate
