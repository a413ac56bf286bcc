#include "server/volumes/named_volume.hpp"

#include <utility>

#include "server/api/admin/database_creation.hpp"
#include "server/api/handler_tools.hpp"
#include "server/volumes/volume_access.hpp"

namespace quorate::volume {

boost::asio::awaitable<Result<NamedVolume>> find_named_volume(const ClusterServices& services,
                                                              const HttpRequest& request,
                                                              Result<std::string> name) {
  if (!name) co_return fail(name);
  const Result<DatabaseInfo> info = co_await find_in_catalog(services, request, *name);
  if (!info) co_return fail(info);
  if (!info->is_volume) co_return fail(not_a_volume("The database " + *name + " is not a volume."));
  NamedVolume volume{.served = services.databases.serve(*info),
                     .state = {},
                     .options = default_options(services.limits.core, request)};
  VolumeAccess access(*volume.served, volume.options);
  Result<VolumeState> state = co_await access.read_state();
  if (!state) co_return fail(state);
  volume.state = std::move(*state);
  co_return volume;
}

}  // namespace quorate::volume
