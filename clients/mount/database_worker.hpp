// Does all that one database of a mount needs from the cluster, except for commits: it follows
// other hosts' commits, takes and frees the write lock, and settles unknown outcomes. It has a
// thread only while applications use the database.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "clients/mount/database_state.hpp"
#include "clients/mount/page_fetch.hpp"
#include "clients/mount/staged_pages.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::mount {

class DatabaseWorker : public std::enable_shared_from_this<DatabaseWorker> {
 public:
  // Reads from the database file are faster, because the kernel caches them.
  static constexpr std::size_t kWalReadsBeforeCheckpoint = 1'000;

  explicit DatabaseWorker(std::shared_ptr<DatabaseState> state) : state_(std::move(state)) {}

  // Both require the state's mutex. Only wake() makes a running thread look at once.
  void keep_running();
  void wake();

 private:
  using Lock = std::unique_lock<std::mutex>;

  void run();
  // Returns false if nothing is due.
  bool do_next(Lock& lock, fuse::Clock::time_point now);
  bool tend_cluster_lock(Lock& lock, fuse::Clock::time_point now);
  fuse::Clock::duration poll_pause() const;
  Result<PageOutcome> send_step(Lock& lock, const PageStepHead& head);
  void settle(Lock& lock);
  void take_cluster_lock(Lock& lock);
  void free_cluster_lock(Lock& lock);
  void check_ownership(Lock& lock);
  void confirm_reads(Lock& lock);
  void catch_up(Lock& lock);
  Result<void> fetch_and_apply(Lock& lock);
  Result<void> apply(Lock& lock, const StagedPages& staged, const PageState& target);
  void pause_after(Lock& lock, std::string_view what, const Error& error);

  const std::shared_ptr<DatabaseState> state_;
  const std::string staged_name_ = database_id_text(random_number()) + ".staged";
  // These are guarded by the state's mutex.
  bool is_running_ = false;
  // Since the cluster's lock was asked for.
  bool has_applied_pages_ = false;
  // After a failure, the list of changed pages is not trusted.
  bool compares_all_ = false;
  fuse::Clock::time_point polled_at_;
};

}  // namespace quorate::mount
