#include "config/notification_settings.hpp"

#include "config/setting_makers.hpp"

namespace quorate {

void add_notification_settings(std::vector<Setting>& settings) {
  const std::string group = "Notifications";
  settings.push_back(text(
      "notify-url", group, "URL",
      [](ServeConfig& c) -> auto& { return c.notifications.notify_url; },
      "The leader posts each event there, such as a takeover, in a form that ntfy, Gotify and "
      "Slack display."));
  settings.push_back(text(
      "ping-url", group, "URL", [](ServeConfig& c) -> auto& { return c.notifications.ping_url; },
      "The leader posts there once a minute while the status passes, for a monitor that notices "
      "silence."));
}

}  // namespace quorate
