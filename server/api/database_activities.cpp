#include "server/api/database_activities.hpp"

#include <spdlog/spdlog.h>

#include <utility>
#include <vector>

#include "core/cluster/database_info.hpp"

namespace quorate {
namespace {

std::string slow_statement_line(const std::string& form, std::chrono::microseconds took) {
  return fmt::format("slow statement: {} ms: {}", took.count() / 1'000, form);
}

}  // namespace

DatabaseActivities::DatabaseActivities(std::chrono::milliseconds slow)
    : slow_(slow), main_(std::make_shared<DatabaseActivity>()) {
  // It may outlive this object.
  main_->statements.set_slow(slow);
  main_->statements.report_slow(
      [](const StatementTimes::Entry& statement, std::chrono::microseconds took) {
        spdlog::warn("{}", slow_statement_line(statement.form, took));
      });
  activities_[kMainDatabase] = main_;
}

std::shared_ptr<DatabaseActivity> DatabaseActivities::of(DatabaseId id) {
  const std::lock_guard lock(mutex_);
  std::weak_ptr<DatabaseActivity>& known = activities_[id];
  if (auto activity = known.lock()) return activity;
  std::shared_ptr<DatabaseActivity> activity(new DatabaseActivity,
                                             [this, id](const DatabaseActivity* unused) {
                                               delete unused;
                                               forget(id);
                                             });
  activity->statements.set_slow(slow_);
  activity->statements.report_slow(
      [this, id](const StatementTimes::Entry& statement, std::chrono::microseconds took) {
        log_slow(id, statement.form, took);
      });
  known = activity;
  return activity;
}

void DatabaseActivities::forget(DatabaseId id) {
  const std::lock_guard lock(mutex_);
  const auto found = activities_.find(id);
  if (found != activities_.end() && found->second.expired()) activities_.erase(found);
}

void DatabaseActivities::set_slow(std::chrono::milliseconds slow) {
  // Released after the lock, because the last owner of an activity takes that too.
  std::vector<std::shared_ptr<DatabaseActivity>> held;
  const std::lock_guard lock(mutex_);
  slow_ = slow;
  for (const auto& [id, known] : activities_) {
    if (const auto& activity = held.emplace_back(known.lock())) activity->statements.set_slow(slow);
  }
}

void DatabaseActivities::log_through(Log log) {
  const std::lock_guard lock(mutex_);
  log_ = std::move(log);
}

void DatabaseActivities::log_slow(DatabaseId id, const std::string& form,
                                  std::chrono::microseconds took) {
  std::string line = slow_statement_line(form, took);
  const std::lock_guard lock(mutex_);
  if (log_) return log_(id, std::move(line));
  spdlog::warn("database {}: {}", database_id_text(id), line);
}

}  // namespace quorate
