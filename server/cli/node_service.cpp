#include "server/cli/node_service.hpp"

#include <pwd.h>
#include <unistd.h>

#include "base/files/file.hpp"
#include "clients/child/child_program.hpp"

namespace quorate {
namespace {

constexpr const char* kServiceUser = "quorate";

}  // namespace

NodeService NodeService::of(bool is_witness) {
  const std::string unit = is_witness ? "quorate-witness" : "quorate";
  return {.unit = unit,
          .config = is_witness ? "/etc/quorate/witness.toml" : "/etc/quorate/quorate.toml",
          .data_directory = "/var/lib/" + unit};
}

Result<void> NodeService::check_available() const {
  const auto refuse = [](const std::string& what) {
    return fail(ErrorCode::malformed_request, "--service requires " + what + ".");
  };
  if (::geteuid() != 0) return refuse("root. Use sudo");
  if (std::error_code absent; !std::filesystem::is_directory("/run/systemd/system", absent))
    return refuse("systemd, which is not running");
  if (::getpwnam(kServiceUser) == nullptr)
    return refuse("the user quorate and the unit " + unit + ", which the Debian package creates");
  return {};
}

Result<void> NodeService::start(const std::filesystem::path& directory) const {
  const passwd* const user = ::getpwnam(kServiceUser);
  if (user == nullptr || ::chown(directory.c_str(), user->pw_uid, user->pw_gid) != 0)
    return file_error("change the owner of", directory);
  std::error_code unreadable;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory, unreadable)) {
    if (::lchown(entry.path().c_str(), user->pw_uid, user->pw_gid) != 0)
      return file_error("change the owner of", entry.path());
  }
  if (child::run_systemctl({"enable", "--quiet", "--now", unit})) return {};
  return fail(ErrorCode::io_error,
              "The node is set up, but its service did not start. See "
              "`journalctl -u " +
                  unit + "`, then run the same command again.");
}

}  // namespace quorate
