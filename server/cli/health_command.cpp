#include "server/cli/health_command.hpp"

#include <chrono>
#include <cstdlib>
#include <ostream>
#include <string>

#include "base/http/http_fetch.hpp"
#include "config/setting_values.hpp"

namespace quorate {
namespace {

// Docker ends a check after three seconds in our image, and would not say why.
constexpr std::chrono::seconds kHealthPatience{2};

}  // namespace

int run_health(const HttpOptions& options, std::ostream& errors) {
  const std::string url = own_url(options.address, options.port, !options.tls.certificate.empty());
  const Result<FetchedResponse> response =
      fetch({.url = url + "/healthz", .trusts_any_certificate = true, .time = kHealthPatience});
  if (response && response->status == 200) return EXIT_SUCCESS;
  errors << "quorate: " << url << ": "
         << (response ? "status " + std::to_string(response->status) : response.error().message)
         << "\n";
  return EXIT_FAILURE;
}

}  // namespace quorate
