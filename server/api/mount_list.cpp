#include "server/api/mount_list.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

// A mount that restarts gets a new id, and the leader remembers its former one for a while.
void drop_replaced_mounts(std::vector<MountReport>& mounts) {
  const auto place = [](const MountReport& mount) {
    return std::tie(mount.host, mount.directory, mount.user);
  };
  std::ranges::sort(mounts, {}, [&place](const MountReport& mount) {
    return std::tuple_cat(place(mount), std::tie(mount.silent_ms));
  });
  const auto replaced =
      std::ranges::unique(mounts, [&place](const MountReport& kept, const MountReport& next) {
        return place(kept) == place(next) && is_silent(next);
      });
  mounts.erase(replaced.begin(), replaced.end());
}

}  // namespace

bool is_silent(const MountReport& mount) {
  return mount.silent_ms > kSilentMountMs;
}

boost::asio::awaitable<Result<MountList>> call_mounts(const ClusterServices& services,
                                                      MountsCall call,
                                                      std::chrono::milliseconds time) {
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  co_return co_await await_call(**directory, &DatabaseDirectory::call_mounts, std::move(call),
                                {.deadline = deadline_after(time)});
}

boost::asio::awaitable<Result<std::vector<MountReport>>> list_mounts(
    const ClusterServices& services, std::chrono::milliseconds time) {
  const Result<MountList> list = co_await call_mounts(services, {}, time);
  if (!list) co_return fail(list);
  co_return reports_of(*list, 0);
}

std::vector<MountReport> reports_of(const MountList& list, DatabaseId volume) {
  std::vector<MountReport> mounts;
  for (const MountReport& mount : list.mounts) {
    if (mount.volume == volume && !mount.is_leaving) mounts.push_back(mount);
  }
  drop_replaced_mounts(mounts);
  // The leader takes a lock back unless it is renewed.
  for (MountReport& mount : mounts) {
    if (is_silent(mount)) mount.locks.clear();
  }
  return mounts;
}

}  // namespace quorate
