// Remembers, as leader, when each mount was last heard from. It is not replicated: in a new term,
// every mount counts as just heard from, which can only make a standby wait longer.
//
// Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>

#include "base/util/error.hpp"
#include "core/consensus/types.hpp"
#include "protocol/reports/mount_report.hpp"

namespace quorate {

class MountTable {
 public:
  static constexpr std::size_t kMostMounts = 20'000;
  static constexpr std::size_t kMostMountsOfUser = 1'000;
  // As long as `quorate volume move` waits. A successor that cannot take over delays the others so.
  static constexpr std::int64_t kSuccessionUs = 120'000'000;

  // Records the call's report, or returns the mounts that it asks for. Errors: overloaded,
  // not_permitted.
  Result<MountList> serve(MountsCall call, Term term, std::int64_t now_us);

 private:
  struct Heard {
    MountReport report;
    std::int64_t at_us = 0;
    std::int64_t succeeds_until_us = 0;
  };

  Result<void> record(MountReport report, std::int64_t now_us);
  void keep_failed(MountReport report, std::int64_t now_us);
  void name_successor(const MountsCall& call, std::int64_t now_us);
  void forget_silent(std::int64_t now_us);

  // Guards everything below.
  std::mutex mutex_;
  Term term_ = 0;
  std::int64_t since_us_ = 0;
  std::map<MountId, Heard> mounts_;
};

}  // namespace quorate
