#include "config/subscriber_settings.hpp"

#include <ranges>

#include "config/setting_makers.hpp"

namespace quorate {
namespace {

Applied apply_webhook_hosts(ServeConfig& config, std::string_view given) {
  for (const auto part : std::views::split(given, ',')) {
    const std::string_view host(part);
    if (host.empty() || host.find_first_of("/@?# \t") != std::string_view::npos)
      return std::unexpected("must be host names or addresses, separated by commas, not URLs");
    config.history.webhook_hosts.emplace_back(host);
  }
  return {};
}

}  // namespace

void add_subscriber_settings(std::vector<Setting>& settings) {
  const std::string group = "Feeds and webhooks";
  settings.push_back(count(
      "max-subscribers", group, 1'000'000,
      [](ServeConfig& c) -> auto& { return c.history.subscribers; },
      "Maximum number of open feeds, live queries and long polls. Each also uses a connection."));
  settings.push_back(bytes(
      "max-subscriber-memory-bytes", group,
      [](ServeConfig& c) -> auto& { return c.history.subscriber_memory_bytes; },
      "Memory for the changes that wait for subscribers."));
  settings.push_back(milliseconds(
      "feed-progress-ms", group, [](ServeConfig& c) -> auto& { return c.history.progress_every; },
      "How often a quiet feed reports its position."));
  settings.push_back({.name = "webhook-hosts",
                      .group = group,
                      .value_name = "HOST[:PORT],...",
                      .documentation = "The hosts that webhooks may be sent to; *.example.com "
                                       "allows its subdomains. Give it to all nodes.",
                      .default_text = {},
                      .is_list = true,
                      .apply = apply_webhook_hosts});
  settings.push_back(text(
      "webhook-ca", group, "FILE",
      [](ServeConfig& c) -> auto& { return c.history.webhook_authorities; },
      "CAs (PEM) for the receivers of webhooks, in addition to those that the system "
      "trusts. Give it to all nodes."));
  settings.push_back(milliseconds(
      "webhook-timeout-ms", group,
      [](ServeConfig& c) -> auto& { return c.history.webhook_timeout; },
      "How long the receiver of a webhook has to respond."));
  settings.push_back(milliseconds(
      "webhook-max-pause-ms", group,
      [](ServeConfig& c) -> auto& { return c.history.webhook_longest_pause; },
      "The longest pause between two attempts to deliver a webhook."));
}

}  // namespace quorate
