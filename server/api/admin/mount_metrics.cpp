#include "server/api/admin/mount_metrics.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "server/api/admin/metric_label.hpp"
#include "server/api/mount_list.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kMountListTime{1};
// Mounts that have series of their own.
constexpr std::size_t kMostNamedMounts = 100;
constexpr std::string_view kUnnamed = "(others)";

// Of one mount, or of the unnamed ones of a mode.
struct MountSeries {
  std::int64_t lag_ms = 0;
  std::int64_t silent_ms = 0;
  // By database.
  std::map<std::string, std::size_t> locks = {};
};

using SeriesByLabels = std::map<std::string, MountSeries>;

SeriesByLabels series_of_mounts(const std::vector<MountReport>& mounts, std::size_t most_named) {
  SeriesByLabels all;
  std::size_t seen = 0;
  for (const MountReport& mount : mounts) {
    const bool is_named = seen++ < most_named;
    const std::string place = is_named ? mount.host + ":" + mount.directory : std::string(kUnnamed);
    MountSeries& series =
        all[fmt::format(R"(mount="{}",user="{}",mode="{}")", label_text(place),
                        label_text(is_named ? mount.user : ""), label_text(mount.mode))];
    series.lag_ms = std::max<std::int64_t>(series.lag_ms, mount.lag_ms);
    series.silent_ms = std::max(series.silent_ms, mount.silent_ms);
    for (const std::string& database : mount.locks)
      ++series.locks[is_named ? database : std::string(kUnnamed)];
  }
  return all;
}

void append_mount_counts(std::string& out, const std::vector<MountReport>& mounts) {
  append_metric_head(out, "quorate_mounts", "gauge",
                     "Mounts that have reported to the leader in the last 2 s.");
  for (const std::string_view mode : kMountModes) {
    const auto count = std::ranges::count_if(mounts, [mode](const MountReport& mount) {
      return mount.mode == mode && !is_silent(mount);
    });
    fmt::format_to(std::back_inserter(out), "quorate_mounts{{mode=\"{}\"}} {}\n", mode, count);
  }
}

void append_mount_series(std::string& out, const SeriesByLabels& all) {
  const auto append_seconds = [&](std::string_view name, std::string_view help, auto time_ms) {
    append_metric_head(out, name, "gauge", help);
    for (const auto& [labels, series] : all) {
      fmt::format_to(std::back_inserter(out), "{}{{{}}} {}\n", name, labels,
                     static_cast<double>(series.*time_ms) / 1e3);
    }
  };
  append_seconds("quorate_mount_lag_seconds",
                 "How far the mount's replicas may be behind, of those that are being read.",
                 &MountSeries::lag_ms);
  append_seconds("quorate_mount_silence_seconds", "Time since the mount's last report.",
                 &MountSeries::silent_ms);
  append_metric_head(out, "quorate_mount_write_locks", "gauge",
                     "Write locks that the mount held at its last report.");
  for (const auto& [labels, series] : all) {
    for (const auto& [database, count] : series.locks) {
      fmt::format_to(std::back_inserter(out),
                     "quorate_mount_write_locks{{{},database=\"{}\"}} {}\n", labels,
                     label_text(database), count);
    }
  }
}

}  // namespace

boost::asio::awaitable<std::string> mount_metrics(const ClusterServices& services,
                                                  bool shows_names) {
  std::string out;
  const Result<std::vector<MountReport>> mounts = co_await list_mounts(services, kMountListTime);
  if (!mounts) co_return out;
  append_mount_counts(out, *mounts);
  append_mount_series(out, series_of_mounts(*mounts, shows_names ? kMostNamedMounts : 0));
  co_return out;
}

}  // namespace quorate
