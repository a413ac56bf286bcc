#include "server/api/admin/database_arguments.hpp"

#include "common/values/spelled_date.hpp"
#include "core/cluster/database_info.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/request_target.hpp"

namespace quorate {

Result<std::string> database_in_path(const ClusterServices& services, const HttpRequest& request,
                                     std::initializer_list<std::string_view> parameters) {
  if (auto directory = services.databases.directory(); !directory) return fail(directory);
  if (auto known = check_query_parameters(request, parameters); !known) return fail(known);
  std::string name = percent_decoded(request.path_arguments.front());
  if (auto valid = check_database_name(name); !valid) return fail(valid);
  return name;
}

Result<BackupMoment> expect_point_in_time(const JsonPointer& place, JsonValue& value) {
  BackupMoment moment{.option = "\"at\":"};
  if (const std::int64_t* index = value.as<std::int64_t>(); index != nullptr && *index > 0) {
    moment.index = static_cast<Index>(*index);
    return moment;
  }
  const std::string* const text = value.as<std::string>();
  const std::optional<std::int64_t> time_us = text ? unix_us_of(*text) : std::nullopt;
  if (!time_us) {
    return malformed(place,
                     "must be an index above 0, or a time such as \"2026-05-01T12:30:00Z\".");
  }
  moment.time_ms = *time_us / 1'000 + (text->contains('.') ? 0 : 999);
  return moment;
}

}  // namespace quorate
