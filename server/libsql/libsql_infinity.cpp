#include "server/libsql/libsql_infinity.hpp"

#include <algorithm>
#include <array>

#include "server/api/web_socket_upgrade.hpp"

namespace quorate {

InfinityStyle infinity_style_of(const HttpRequest& request) {
  // Turso's PROTOCOL.md defines these paths, and the two clients do not use them.
  if (request.path.starts_with("/v3/") && !asks_for_web_socket(request)) return InfinityStyle::null;
  // JavaScript's runtimes, and aiohttp. Edge workers and Node's WebSockets give no name.
  constexpr std::array<std::string_view, 6> kAgents{"node",  "undici",   "Bun/",
                                                    "Deno/", "Mozilla/", "Python/"};
  const std::string_view agent = request.headers.find("User-Agent");
  const auto is_agent = [agent](std::string_view name) { return agent.starts_with(name); };
  const bool reads_it = agent.empty() || std::ranges::any_of(kAgents, is_agent) ||
                        request.headers.count("Sec-Fetch-Mode") != 0;
  return reads_it ? InfinityStyle::number : InfinityStyle::null;
}

}  // namespace quorate
