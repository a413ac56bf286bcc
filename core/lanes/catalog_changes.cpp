#include "core/lanes/catalog_changes.hpp"

#include <utility>

namespace quorate {

CatalogChanges::CatalogChanges(const LaneServices& services) : services_(services) {
  services.catalog.read([this](const Catalog& catalog) {
    for (const auto& [id, record] : catalog.records()) {
      if (record.info.name.empty()) unnamed_[id];
    }
  });
}

void CatalogChanges::propose(Term term, CatalogChange change, Done done) {
  change.clock_ms = services_.timers.wall_clock_us() / 1'000;
  services_.consensus.propose({.term = term,
                               .kind = EntryKind::catalog,
                               .payload = std::make_shared<const std::string>(encode(change)),
                               .database = change.id},
                              [this, done = std::move(done)](ProposalAnswer answer) mutable {
                                if (answer.refusal != Refusal::none)
                                  return done(fail(not_leader(services_.node.id())));
                                const std::lock_guard lock(mutex_);
                                proposed_.emplace(answer.position, std::move(done));
                              });
}

void CatalogChanges::on_applied(const Entry& entry, Result<void> result) {
  const Result<DatabaseRecord> record = services_.catalog.find(entry.database);
  std::unique_lock lock(mutex_);
  if (record && record->info.name.empty()) {
    unnamed_[entry.database];
  } else {
    unnamed_.erase(entry.database);
  }
  auto proposed = proposed_.extract(entry.position());
  lock.unlock();
  if (proposed.empty()) return;
  if (!result) return proposed.mapped()(fail(result));
  proposed.mapped()(record ? record->info
                           : DatabaseInfo{.id = entry.database, .created_index = entry.index});
}

void CatalogChanges::on_leadership_change() {
  std::unique_lock lock(mutex_);
  auto lost = std::exchange(proposed_, {});
  for (auto& [id, seen] : unnamed_) seen = {};
  lock.unlock();
  for (auto& [position, done] : lost)
    done(fail(ErrorCode::leadership_lost, "The leader changed.", Outcome::unknown));
}

void CatalogChanges::discard_abandoned(Term term, std::int64_t now_us,
                                       const std::function<bool(DatabaseId)>& is_busy) {
  // The base is ready before the database is created, and its sender gives up if a chunk is late.
  constexpr std::int64_t kGraceUs = 10'000'000;
  const std::int64_t patience_us = to_us(services_.node.limits().default_timeout) + kGraceUs;
  std::vector<DatabaseId> abandoned;
  {
    const std::lock_guard lock(mutex_);
    for (auto& [id, seen] : unnamed_) {
      const Index last = services_.catalog.last_of(id);
      if (last != seen.first || is_busy(id)) seen = {last, now_us};
      if (now_us - seen.second <= patience_us) continue;
      abandoned.push_back(id);
      seen.second = now_us;
    }
  }
  for (const DatabaseId id : abandoned)
    propose(term, {.kind = CatalogChange::Kind::discard, .id = id}, [](const auto&) {});
}

}  // namespace quorate
