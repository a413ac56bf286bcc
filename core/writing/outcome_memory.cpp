#include "core/writing/outcome_memory.hpp"

#include <utility>

namespace quorate {
namespace {

// Returns a name that no other database has.
std::string name_in(DatabaseId database, const std::string& name) {
  return std::to_string(database) + ' ' + name;
}

std::size_t hash_of_key(DatabaseId database, const std::string& key) {
  return std::hash<std::string>{}(key) ^ database;
}

}  // namespace

void OutcomeMemory::remember(DatabaseId database, const std::string& id, Index index,
                             const Result<WriteReceipt>& outcome) {
  const std::lock_guard lock(mutex_);
  by_id_.remember(name_in(database, id), index, outcome, database);
}

OutcomeMemory::Known OutcomeMemory::find(DatabaseId database, const std::string& id) const {
  const std::lock_guard lock(mutex_);
  return by_id_.find(name_in(database, id));
}

bool OutcomeMemory::reaches_back_to(DatabaseId database, Index since) const {
  const std::lock_guard lock(mutex_);
  return by_id_.reaches_back_to(since, database);
}

void OutcomeMemory::remember_key(DatabaseId database, const std::string& key, Index index,
                                 const Result<WriteReceipt>& outcome) {
  const std::lock_guard lock(mutex_);
  by_key_.remember(name_in(database, key), index, outcome);
}

OutcomeMemory::Known OutcomeMemory::find_key(DatabaseId database, const std::string& key) const {
  const std::lock_guard lock(mutex_);
  return by_key_.find(name_in(database, key));
}

void OutcomeMemory::note_failure(DatabaseId database, const std::string& key, std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  if (failed_us_.size() >= RecentOutcomes::kMaxOutcomes)
    failed_earlier_us_ = std::exchange(failed_us_, {});
  failed_us_[hash_of_key(database, key)] = now_us;
}

std::optional<std::int64_t> OutcomeMemory::failed_us(DatabaseId database,
                                                     const std::string& key) const {
  const std::size_t hash = hash_of_key(database, key);
  const std::lock_guard lock(mutex_);
  for (const auto* failed : {&failed_us_, &failed_earlier_us_}) {
    if (const auto found = failed->find(hash); found != failed->end()) return found->second;
  }
  return std::nullopt;
}

}  // namespace quorate
