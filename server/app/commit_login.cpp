#include "server/app/commit_login.hpp"

#include <string_view>
#include <variant>

#include "protocol/volumes/volume_step.hpp"
#include "server/mounts/mount_handlers.hpp"
#include "server/volumes/volume_handlers.hpp"

namespace quorate {
namespace {

// A step's first byte is its kind. Nothing more is parsed before the login.
bool is_commit_of_volume(std::string_view body) {
  static const char kind = encode(volume::VolumeStep{volume::CommitStep{}}).front();
  return body.starts_with(kind);
}

// Other steps of a volume also read its state, or change the catalog without a login.
bool is_checked_by_leader(const HttpRequest& request) {
  const DataHandler* const handler = std::get_if<DataHandler>(&request.route->handler);
  if (handler == nullptr) return false;
  return *handler == post_pages || (*handler == post_volume && is_commit_of_volume(request.body));
}

}  // namespace

std::optional<Authenticator::Found> identify_committer(Authenticator& authenticator,
                                                       const HttpRequest& request) {
  if (!is_checked_by_leader(request)) return std::nullopt;
  std::optional<Authenticator::Found> found =
      authenticator.identify_at_once(request, Permission::user);
  if (found && *found && check_permission(**found, request.route->needs)) return found;
  return std::nullopt;
}

}  // namespace quorate
