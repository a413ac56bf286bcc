#include "server/app/root_access.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "base/files/small_files.hpp"
#include "base/secrets/root_login.hpp"
#include "base/secrets/secrets.hpp"
#include "config/setting_values.hpp"

namespace quorate {
namespace {

// It outlasts a restart, because a host or a mount ends when its login is refused.
Result<std::string> lasting_root_token(const std::filesystem::path& file) {
  std::string token;
  if (std::ifstream(file) >> token) return token;
  token = random_secret();
  if (auto written = write_new_file(file, token + '\n'); !written) return fail(written);
  return token;
}

}  // namespace

RootAccess::RootAccess(AccessOptions& access) {
  const char* const runtime = std::getenv("RUNTIME_DIRECTORY");
  const char* const state = std::getenv("STATE_DIRECTORY");
  if (runtime == nullptr || state == nullptr ||
      std::ranges::count(kServiceRuntimeDirectories, std::string_view(runtime)) == 0)
    return;
  const Result<std::string> token = lasting_root_token(std::filesystem::path(state) / "root.key");
  if (!token) {
    spdlog::warn("root's commands need a login: {}", token.error().message);
    return;
  }
  std::array<char, 256> machine{};
  ::gethostname(machine.data(), machine.size() - 1);
  directory_ = runtime;
  access.root_token = token_ = *token;
  // No user can have this name.
  access.root_name = std::string("root (") + machine.data() + ")";
}

void RootAccess::publish(const ServeConfig& config) const {
  if (token_.empty()) return;
  const bool has_tls = !config.http.tls.certificate.empty();
  const std::string& authority = config.cluster.member.authority;
  std::error_code ignored;
  const RootLogin login{.url = own_url(config.http.address, config.http.port, has_tls),
                        .authorities = has_tls && !authority.empty()
                                           ? std::filesystem::absolute(authority, ignored).string()
                                           : "",
                        .token = token_};
  if (const Result<void> written = login.write(directory_); !written)
    spdlog::warn("root's commands need a login: {}", written.error().message);
}

}  // namespace quorate
