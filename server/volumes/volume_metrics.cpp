#include "server/volumes/volume_metrics.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <iterator>

#include "server/api/mount_list.hpp"
#include "server/volumes/volume_status.hpp"

namespace quorate {
namespace {

using VolumeStatuses = std::vector<volume::VolumeStatus>;

bool has_running_owner(const volume::VolumeStatus& status) {
  return status.owner && !is_silent(*status.owner);
}

std::ptrdiff_t running_standbys(const volume::VolumeStatus& status) {
  return std::ssize(status.standbys) -
         std::ranges::count_if(status.standbys,
                               [](const MountReport& host) { return is_silent(host); });
}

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
        running_standbys);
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
