// Gives each database one DatabaseActivity, which its engines and its ServedDatabase share. That of
// a database other than `main` exists only while one of them holds it.
//
// Thread-safe. Must outlive the engines.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

#include "core/telemetry/database_activity.hpp"
#include "protocol/databases/database_id.hpp"

namespace quorate {

class DatabaseActivities {
 public:
  // Statements that take longer than `slow` are logged. 0: none.
  explicit DatabaseActivities(std::chrono::milliseconds slow);

  std::shared_ptr<DatabaseActivity> of(DatabaseId id);
  void set_slow(std::chrono::milliseconds slow);

  // Logs a line about a database other than `main`, with its name. Must not block.
  using Log = std::function<void(DatabaseId id, std::string line)>;
  // While there is none, the lines have the id instead.
  void log_through(Log log);

 private:
  void log_slow(DatabaseId id, const std::string& form, std::chrono::microseconds took);
  void forget(DatabaseId id);

  std::mutex mutex_;
  // Guarded by mutex_.
  std::chrono::milliseconds slow_;
  std::unordered_map<DatabaseId, std::weak_ptr<DatabaseActivity>> activities_;
  Log log_;
  const std::shared_ptr<DatabaseActivity> main_;
};

}  // namespace quorate
