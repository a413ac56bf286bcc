#include "server/settings/applied_settings.hpp"

#include <limits>

#include "core/storage/backed_up.hpp"
#include "server/access/jwt_verifier.hpp"
#include "server/backup/writing/backup_keeper.hpp"

namespace quorate {
namespace {

// Returns a follower that owns the source of this limit.
template <typename T, typename Limits>
AppliedSettings::Follower source_of_limit(Limits& limits, Live<T> Limits::* limit) {
  const auto source = std::make_shared<std::atomic<T>>(*(limits.*limit));
  (limits.*limit).follow(*source);
  return [source, limit](const ServeConfig& config) {
    if constexpr (std::same_as<Limits, CoreLimits>)
      *source = *(config.cluster.limits.*limit);
    else
      *source = *(config.http.limits.*limit);
  };
}

}  // namespace

AppliedSettings::AppliedSettings(Follower follower) : followers_{std::move(follower)} {}

AppliedSettings::~AppliedSettings() = default;

Result<void> AppliedSettings::begin_with(const ServeConfig& own) {
  if (!own.backup.to.empty()) {
    if (auto store = BackupStore::open(own.backup.to, own.backup.key_file); !store)
      return fail(store);
  }
  return apply_jwt(own.jwt);
}

void AppliedSettings::connect(ServeConfig& config) {
  const auto add = [this](auto& limits, auto... each) {
    (followers_.push_back(source_of_limit(limits, each)), ...);
  };
  add(config.http.limits, &HttpLimits::body_bytes, &HttpLimits::restore_bytes,
      &HttpLimits::ingest_bytes, &HttpLimits::json_depth, &HttpLimits::json_values);
  add(config.cluster.limits, &CoreLimits::statements_per_transaction, &CoreLimits::sql_bytes,
      &CoreLimits::parameters_per_statement, &CoreLimits::parameter_rows, &CoreLimits::result_rows,
      &CoreLimits::result_bytes, &CoreLimits::kept_result_bytes, &CoreLimits::key_retention,
      &CoreLimits::default_timeout, &CoreLimits::max_timeout, &CoreLimits::statement_time,
      &CoreLimits::busy_write_time, &CoreLimits::turn_silence, &CoreLimits::turn_time,
      &CoreLimits::stream_time);
}

void AppliedSettings::apply_limits(const ServeConfig& config) {
  for (const Follower& follower : followers_) follower(config);
}

void AppliedSettings::apply_notifications(const NotificationOptions& options) {
  const std::lock_guard lock(mutex_);
  notifications_ = options;
}

NotificationOptions AppliedSettings::notifications() const {
  const std::lock_guard lock(mutex_);
  return notifications_;
}

Result<void> AppliedSettings::apply_jwt(const JwtOptions& options) {
  if (jwt_ && options == jwt_options_) return {};
  Result<std::unique_ptr<JwtVerifier>> opened = nullptr;
  if (!options.keys.empty()) opened = JwtVerifier::open(options);
  std::shared_ptr<JwtVerifier> other = opened ? std::move(*opened) : nullptr;
  jwt_options_ = options;
  const std::lock_guard lock(mutex_);
  jwt_.swap(other);
  return opened ? Result<void>() : fail(opened);
}

Result<void> AppliedSettings::apply_backup(const BackupOptions& options, RunningCluster& running) {
  if (keeper_ && keeper_->options() == options) return {};
  if (keeper_ && keeper_->options().to != options.to) keeper_->finish();
  end_backup();
  Result<std::unique_ptr<BackupStore>> store = nullptr;
  if (!options.to.empty()) store = BackupStore::open(options.to, options.key_file);
  if (!store || !*store) {
    // Otherwise the log would wait for a backup that nobody writes.
    backed_up_to() = std::numeric_limits<Index>::max();
    return store ? Result<void>() : fail(store);
  }
  auto keeper = std::make_unique<BackupKeeper>(running, std::move(*store), options);
  const std::lock_guard lock(mutex_);
  keeper_ = std::move(keeper);
  return {};
}

void AppliedSettings::finish_backup() {
  if (keeper_) keeper_->finish();
}

void AppliedSettings::end_backup() {
  std::unique_lock lock(mutex_);
  std::unique_ptr<BackupKeeper> former = std::move(keeper_);
  lock.unlock();
  former.reset();
  backup_notice().store({});
}

std::shared_ptr<JwtVerifier> AppliedSettings::jwt() const {
  const std::lock_guard lock(mutex_);
  return jwt_;
}

BackupOptions AppliedSettings::backup_options() const {
  const std::lock_guard lock(mutex_);
  return keeper_ ? keeper_->options() : BackupOptions();
}

std::optional<std::uint64_t> AppliedSettings::backup_failures() const {
  const std::lock_guard lock(mutex_);
  if (!keeper_) return std::nullopt;
  return keeper_->health().failures.load();
}

}  // namespace quorate
