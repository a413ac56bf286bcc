// Decodes what the routes for databases and for volumes have in common.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>

#include "server/api/cluster_services.hpp"
#include "server/backup/format/backup_point.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

// Returns the name in the path, after the checks that all of these routes share.
Result<std::string> database_in_path(const ClusterServices& services, const HttpRequest& request,
                                     std::initializer_list<std::string_view> parameters = {});

// As for `quorate restore --to`, a time without a fraction includes all of its second.
Result<BackupMoment> expect_point_in_time(const JsonPointer& place, JsonValue& value);

}  // namespace quorate
