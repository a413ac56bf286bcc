#include "server/access_options.hpp"

#include <filesystem>
#include <fstream>

#include "config/setting_values.hpp"
#include "server/access/jwt_verifier.hpp"
#include "server/cluster/file_access.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMinAdminTokenBytes = 20;

}  // namespace

Result<AccessOptions> access_options(const ServeConfig& config) {
  if (std::error_code absent; std::filesystem::is_directory(config.audit_log, absent)) {
    return fail(ErrorCode::malformed_request,
                "--audit-log must name a file, but " + config.audit_log + " is a directory.");
  }
  AccessOptions options{.is_open_to_all = config.insecure,
                        .is_local = is_loopback(config.http.address),
                        .concurrent_logins = config.http.limits.connections / 2};
  if (!config.jwt_keys.empty()) {
    auto verifier = JwtVerifier::open({.keys = config.jwt_keys,
                                       .issuer = config.jwt_issuer,
                                       .audience = config.jwt_audience,
                                       .user_claim = config.jwt_user_claim});
    if (!verifier) return fail(verifier);
    options.jwt = std::move(*verifier);
  }
  if (config.admin_token_file.empty()) return options;
  if (auto allowed = check_readable(config.admin_token_file); !allowed) return fail(allowed);
  std::ifstream(config.admin_token_file) >> options.admin_token;
  if (options.admin_token.size() < kMinAdminTokenBytes) {
    return fail(ErrorCode::malformed_request,
                "The file " + config.admin_token_file + " must hold a token of at least " +
                    std::to_string(kMinAdminTokenBytes) + " characters.");
  }
  return options;
}

}  // namespace quorate
