// As leader, has the replicas of the databases other than `main` compared when that is due, one
// database after the other. Most of them are closed, and have no timer of their own.
//
// Threads: maintain() is called by one thread at a time.
#pragma once

#include <atomic>

#include "core/lanes/lane_table.hpp"
#include "core/replica/comparison_schedule.hpp"

namespace quorate {

class ComparisonWalk {
 public:
  ComparisonWalk(const LaneServices& services, LaneTable& table)
      : services_(services),
        table_(table),
        schedule_(services.timers, services.node.cluster_id(),
                  to_us(services.node.timing().compare_every)) {}

  void maintain(std::int64_t now_us) {
    if (!after_ && schedule_.is_due()) after_ = kMainDatabase;
    if (!after_ || comparing_.sum() != 0) return;
    after_ = services_.catalog.read([this](const Catalog& catalog) { return next_in(catalog); });
    if (!after_) return schedule_.note_comparison();
    const std::int64_t deadline_us = now_us + kPatienceUs;
    auto compare = [deadline_us, comparing = comparing_.add()](Result<Lane*> lane) mutable {
      if (lane) (*lane)->verify(deadline_us, [kept = std::move(comparing)](const auto&) {}, true);
    };
    table_.visit(*after_,
                 {.deadline_us = deadline_us, .is_client = true, .visit = std::move(compare)});
  }

 private:
  static constexpr std::int64_t kPatienceUs = 600'000'000;

  // Leaves out empty databases.
  std::optional<DatabaseId> next_in(const Catalog& catalog) const {
    const auto& records = catalog.records();
    for (auto each = records.upper_bound(after_.value_or(0)); each != records.end(); ++each) {
      if (each->second.last != each->second.created) return each->first;
    }
    return std::nullopt;
  }

  const LaneServices& services_;
  LaneTable& table_;
  ComparisonSchedule schedule_;
  // The last database of the walk so far; nullopt between walks.
  std::optional<DatabaseId> after_;
  SharedCount comparing_;
};

}  // namespace quorate
