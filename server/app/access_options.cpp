#include "server/app/access_options.hpp"
#include "base/text/text_file.hpp"

#include <filesystem>
#include <sstream>

#include "config/setting_values.hpp"
#include "server/cluster/file_access.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxTokenFileBytes = 1024UL * 1024;
constexpr std::size_t kMinAdminTokenBytes = 20;

}  // namespace

Result<void> check_audit_log(const ServeConfig& config) {
  if (std::error_code absent; !std::filesystem::is_directory(config.audit_log, absent)) return {};
  return fail(ErrorCode::malformed_request,
              "--audit-log must name a file, but " + config.audit_log + " is a directory.");
}

Result<std::unique_ptr<JwtVerifier>> open_jwt_keys(const ServeConfig& config) {
  if (config.jwt.keys.empty()) return nullptr;
  return JwtVerifier::open(config.jwt);
}

Result<std::string> read_admin_token(const ServeConfig& config) {
  std::string token;
  if (config.admin_token_file.empty()) return token;
  if (auto allowed = check_readable(config.admin_token_file); !allowed) return fail(allowed);
  Result<TextFile> file = TextFile::open(config.admin_token_file, {});
  if (!file) return fail(file);
  while (token.empty() && file->bytes_read() <= kMaxTokenFileBytes) {
    const Result<std::optional<TextLine>> line = file->read_line(kMaxTokenFileBytes);
    if (!line)
      return fail(line.error().code, config.admin_token_file + ": " + line.error().message);
    if (!*line) break;
    std::istringstream(std::string((*line)->text)) >> token;
  }
  if (token.size() >= kMinAdminTokenBytes) return token;
  return fail(ErrorCode::malformed_request,
              "The file " + config.admin_token_file + " must hold a token of at least " +
                  std::to_string(kMinAdminTokenBytes) + " characters.");
}

Result<AccessOptions> access_options(const ServeConfig& config) {
  if (auto usable = check_audit_log(config); !usable) return fail(usable);
  auto token = read_admin_token(config);
  if (!token) return fail(token);
  AccessOptions options{.is_open_to_all = config.insecure,
                        .is_local = is_loopback(config.http.address),
                        .concurrent_logins = config.http.limits.connections / 2};
  options.admin_token = std::move(*token);
  return options;
}

}  // namespace quorate
