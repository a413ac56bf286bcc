#include "server/volumes/volume_metrics.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <iterator>

#include "server/api/mount_list.hpp"
#include "server/volumes/volume_verdict.hpp"

namespace quorate {
namespace {

using VolumeStatuses = std::vector<volume::VolumeStatus>;

double volume_lag_seconds(const volume::VolumeStatus& status) {
  std::uint32_t lag_ms = has_running_owner(status) ? status.owner->lag_ms : 0;
  for (const MountReport& host : status.standbys) {
    if (!is_silent(host)) lag_ms = std::max(lag_ms, host.lag_ms);
  }
  return lag_ms / 1e3;
}

std::string_view volume_state_label(const volume::VolumeStatus& status) {
  if (!status.state) return "unknown";
  if (!has_running_owner(status)) return "no_owner";
  return running_standbys(status) == 0 ? "no_standby" : "ok";
}

void append_volume_counts(std::string& out, const VolumeStatuses& all) {
  append_metric_head(out, "quorate_volumes", "gauge",
                     "The first 100 volumes, by state: ok, no_standby, no_owner or unknown.");
  for (const std::string_view state : {"ok", "no_standby", "no_owner", "unknown"}) {
    fmt::format_to(std::back_inserter(out), "quorate_volumes{{state=\"{}\"}} {}\n", state,
                   std::ranges::count(all, state, volume_state_label));
  }
  append_metric_head(out, "quorate_volumes_down", "gauge",
                     "Those of them that have hosts and do not serve, by reason.");
  for (const HealthReason reason :
       {HealthReason::unreadable, HealthReason::no_owner, HealthReason::owner_stalled,
        HealthReason::application_starting, HealthReason::application_unhealthy,
        HealthReason::application_failing}) {
    fmt::format_to(std::back_inserter(out), "quorate_volumes_down{{reason=\"{}\"}} {}\n",
                   to_string(reason), std::ranges::count(all, reason, [](const auto& status) {
                     return judge_volume(status).reason;
                   }));
  }
  append_metric_head(out, "quorate_volumes_with_full_cache", "gauge",
                     "Those of them with a host whose cache's disk is full.");
  fmt::format_to(std::back_inserter(out), "quorate_volumes_with_full_cache {}\n",
                 std::ranges::count_if(all, [](const auto& status) {
                   return !hosts_with_full_cache(status).empty();
                 }));
}

void append_volume_series(std::string& out, const VolumeStatuses& all) {
  const auto gauge = [&](std::string_view name, std::string_view help, auto value_of) {
    append_metric_head(out, name, "gauge", help);
    for (const volume::VolumeStatus& status : all) {
      if (!status.state) continue;
      fmt::format_to(std::back_inserter(out), "{}{{volume=\"{}\"}} {}\n", name, status.name,
                     value_of(status));
    }
  };
  gauge("quorate_volume_owner_up", "1 if the volume's owner has reported in the last 2 s.",
        [](const auto& status) { return has_running_owner(status) ? 1 : 0; });
  gauge("quorate_volume_standbys", "Standbys that have reported in the last 2 s.",
        volume::running_standbys);
  gauge("quorate_volume_application_failures",
        "How often the volume's command has failed in a row on one host.", volume::recent_failures);
  gauge("quorate_volume_lag_seconds", "The largest lag among the volume's running hosts.",
        volume_lag_seconds);
  gauge("quorate_volume_files", "Files, directories and symbolic links in the volume.",
        [](const auto& status) { return status.state->files; });
  gauge("quorate_volume_bytes", "The size of the volume's files.",
        [](const auto& status) { return status.state->bytes; });
  gauge("quorate_volume_limit_bytes", "The volume's size limit; 0 if it has none.",
        [](const auto& status) { return status.state->max_bytes; });
}

}  // namespace

boost::asio::awaitable<std::string> volume_metrics(const ClusterServices& services,
                                                   bool shows_names) {
  constexpr std::chrono::seconds kListTime{1};
  std::string out;
  const Result<volume::VolumeStatusPage> page =
      co_await volume::list_volume_statuses(services, "", kListTime);
  if (!page || page->volumes.empty()) co_return out;
  append_volume_counts(out, page->volumes);
  if (shows_names) append_volume_series(out, page->volumes);
  co_return out;
}

}  // namespace quorate
