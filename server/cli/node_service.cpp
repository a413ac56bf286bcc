#include "server/cli/node_service.hpp"

#include <pwd.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <vector>

#include "core/storage/file.hpp"

namespace quorate {
namespace {

constexpr const char* kServiceUser = "quorate";

// systemd limits the time that a unit may take to start.
bool systemctl(std::vector<std::string> words) {
  words.insert(words.begin(), "systemctl");
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  // A server that has run in this process has blocked some signals.
  posix_spawnattr_t attributes{};
  sigset_t none{};
  sigemptyset(&none);
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  pid_t child = 0;
  const int error =
      ::posix_spawnp(&child, arguments.front(), nullptr, &attributes, arguments.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  int status = 0;
  return error == 0 && ::waitpid(child, &status, 0) == child && status == 0;
}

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
  if (systemctl({"enable", "--quiet", "--now", unit})) return {};
  return fail(ErrorCode::io_error,
              "The node is set up, but its service did not start. See "
              "`journalctl -u " +
                  unit + "`, then run the same command again.");
}

}  // namespace quorate
