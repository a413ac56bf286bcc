// POST /v1/volume and /v1/volume/query
#include <utility>

#include "server/mounts/mount_requests.hpp"
#include "server/volumes/volume_access.hpp"
#include "server/volumes/volume_handlers.hpp"

namespace quorate {
namespace {

Result<volume::VolumeAccess> volume_access_for(const ServedDatabase& served,
                                               const HttpRequest& request) {
  if (!served.files.policy.serves_applications)
    return fail(volume::not_a_volume("The database main is not a volume. Choose another name."));
  const Result<Deadline> deadline =
      deadline_of_binary(served, request, served.limits.core.max_timeout);
  if (!deadline) return fail(deadline);
  return volume::VolumeAccess(served, {.deadline = *deadline, .context = request.context});
}

}  // namespace

HandlerResult post_volume_query(const ServedDatabase& served, const HttpRequest& request) {
  Result<volume::VolumeAccess> access = volume_access_for(served, request);
  if (!access) co_return fail(access);
  Result<volume::VolumeQuery> query = volume::decode_volume_query(request.body);
  if (!query) co_return fail(query);
  Result<std::string> reply = co_await access->read(std::move(*query));
  if (!reply) co_return fail(reply);
  co_return response_with_bytes(std::move(*reply));
}

HandlerResult post_volume(const ServedDatabase& served, const HttpRequest& request) {
  Result<volume::VolumeAccess> access = volume_access_for(served, request);
  if (!access) co_return fail(access);
  Result<volume::VolumeStep> step = volume::decode_volume_step(request.body);
  if (!step) co_return fail(step);
  const Result<volume::StepOutcome> outcome = co_await access->run(std::move(*step));
  if (!outcome) co_return fail(outcome);
  co_return response_with_bytes(encode(*outcome));
}

}  // namespace quorate
