#include "core/node/mount_table.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace quorate {

Result<MountList> MountTable::serve(MountsCall call, Term term, std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  if (term > term_) {
    term_ = term;
    since_us_ = now_us;
    mounts_.clear();
  }
  // It has been overtaken by one of a later term, and will not be confirmed.
  if (term < term_) return MountList();
  if (call.report) {
    if (auto recorded = record(std::move(*call.report), now_us); !recorded) return fail(recorded);
    return MountList();
  }
  if (call.succeeds != 0) name_successor(call, now_us);
  if (call.id == 0) forget_silent(now_us);
  const auto silent_ms = [now_us](std::int64_t at_us) { return (now_us - at_us) / 1'000; };
  MountList list{.others_silent_ms = silent_ms(since_us_)};
  const auto [first, end] =
      call.id == 0 ? std::pair(mounts_.begin(), mounts_.end()) : mounts_.equal_range(call.id);
  for (auto mount = first; mount != end; ++mount) {
    // It has no lease any more.
    if (call.id != 0 && mount->second.report.is_leaving) continue;
    MountReport& listed = list.mounts.emplace_back(mount->second.report);
    listed.silent_ms = silent_ms(mount->second.at_us);
    listed.is_successor = now_us < mount->second.succeeds_until_us;
  }
  return list;
}

Result<void> MountTable::record(MountReport report, std::int64_t now_us) {
  const auto known = mounts_.find(report.id);
  if (known != mounts_.end() && known->second.report.user != report.user)
    return fail(ErrorCode::not_permitted, "That id belongs to the mount of another user.");
  if (report.is_leaving) {
    if (known != mounts_.end() && report.is_of_failed_host()) {
      keep_failed(std::move(report), now_us);
    } else {
      mounts_.erase(report.id);
    }
    return {};
  }
  if (known == mounts_.end()) {
    forget_silent(now_us);
    const auto of_user = std::ranges::count_if(
        mounts_, [&report](const auto& each) { return each.second.report.user == report.user; });
    if (mounts_.size() >= kMostMounts || std::cmp_greater_equal(of_user, kMostMountsOfUser))
      return fail(ErrorCode::overloaded, "Too many mounts are running. Stop some of them.");
  }
  Heard& heard = mounts_[report.id];
  heard.report = std::move(report);
  heard.at_us = std::max(heard.at_us, now_us);
  return {};
}

// It replaces the host's former process, so a loop of restarts takes one place.
void MountTable::keep_failed(MountReport report, std::int64_t now_us) {
  const auto place = [](const MountReport& each) {
    return std::tie(each.is_leaving, each.volume, each.user, each.host, each.directory);
  };
  forget_silent(now_us);
  const auto former = std::ranges::find_if(
      mounts_, [&](const auto& each) { return place(each.second.report) == place(report); });
  if (former != mounts_.end()) {
    if (former->first == report.id) return;
    std::uint32_t& failures = report.application.failures;
    failures = std::max(failures, former->second.report.application.failures + 1);
    mounts_.erase(former);
  }
  const MountId id = report.id;
  mounts_[id] = {.report = std::move(report), .at_us = now_us};
}

void MountTable::name_successor(const MountsCall& call, std::int64_t now_us) {
  for (auto& [id, heard] : mounts_) {
    if (heard.report.volume == call.succeeds)
      heard.succeeds_until_us = id == call.id ? now_us + kSuccessionUs : 0;
  }
}

void MountTable::forget_silent(std::int64_t now_us) {
  std::erase_if(mounts_, [now_us](const auto& each) {
    return now_us - each.second.at_us > std::int64_t{kLongestLeaseMs} * 1'000;
  });
}

}  // namespace quorate
