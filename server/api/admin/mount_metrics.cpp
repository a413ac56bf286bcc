#include "server/api/admin/mount_metrics.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "core/cluster/mount_report.hpp"
#include "server/api/admin/metric_label.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kMountListTime{1};
// Mounts that have series of their own.
constexpr std::size_t kMostNamedMounts = 100;
// A running mount reports more than twice a second.
constexpr std::int64_t kSilentMountMs = 2'000;
constexpr std::string_view kUnnamed = "(others)";

// Of one mount, or of the unnamed ones of a mode.
struct MountSeries {
  std::int64_t lag_ms = 0;
  std::int64_t silent_ms = 0;
  // By database.
  std::map<std::string, std::size_t> locks = {};
};

using SeriesByLabels = std::map<std::string, MountSeries>;

bool is_running_mount(const MountReport& mount) {
  return mount.silent_ms <= kSilentMountMs;
}

// Sorts them by place. A mount that restarts gets a new id, and its former one stays listed for a
// while. That one is dropped.
void drop_replaced_mounts(std::vector<MountReport>& mounts) {
  const auto place = [](const MountReport& mount) {
    return std::tie(mount.host, mount.directory, mount.user);
  };
  std::ranges::sort(mounts, {}, [&place](const MountReport& mount) {
    return std::tuple_cat(place(mount), std::tie(mount.silent_ms));
  });
  const auto replaced =
      std::ranges::unique(mounts, [&place](const MountReport& kept, const MountReport& next) {
        return place(kept) == place(next) && !is_running_mount(next);
      });
  mounts.erase(replaced.begin(), replaced.end());
}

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
    // The leader takes a lock back unless it is renewed.
    if (!is_running_mount(mount)) continue;
    for (const std::string& database : mount.locks)
      ++series.locks[is_named ? database : std::string(kUnnamed)];
  }
  return all;
}

void append_mount_counts(std::string& out, const std::vector<MountReport>& mounts) {
  append_metric_head(out, "quorate_mounts", "gauge",
                     "Mounts that have reported to the leader in the last 2 s.");
  for (const std::string_view mode : {"shared", "read_only", "exclusive", "standby"}) {
    const auto count = std::ranges::count_if(mounts, [mode](const MountReport& mount) {
      return mount.mode == mode && is_running_mount(mount);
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
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return out;
  const Deadline deadline = std::chrono::steady_clock::now() + kMountListTime;
  auto start = [&directory, deadline](Database::Callback<MountList> done) {
    (*directory)->call_mounts({}, {.deadline = deadline}, std::move(done));
  };
  Result<MountList> list = co_await await_result<MountList>(deadline, std::move(start));
  if (!list) co_return out;
  drop_replaced_mounts(list->mounts);
  append_mount_counts(out, list->mounts);
  append_mount_series(out, series_of_mounts(list->mounts, shows_names ? kMostNamedMounts : 0));
  co_return out;
}

}  // namespace quorate
