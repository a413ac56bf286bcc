#include "server/diff/watched_replay.hpp"

#include <filesystem>

#include "engines/sqlite/diff/files/volume_watch.hpp"
#include "server/backup/restoring/entry_spool.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {

WatchedReplay::WatchedReplay(const DiffJob& job, Index index) : job_(job), pulse_(job.pulse()) {
  const NodeConfig node = job.restore(index, "replay");
  store_ = open_node_databases("sqlite", node);
  Result<OpenedDatabase> opened = store_->open(job.database.id);
  throw_if_failed(opened);
  database_ = std::move(*opened);
  replay_.emplace(*database_.engine, job.database.id);
  const std::filesystem::path file = database_path_of(node, job.database.id);
  watch_ = job.database.is_volume
               ? diff::watch_volume(file, job.wanted.file, job.wanted.rows, pulse_)
               : diff::watch_database(file, job.wanted.rows, pulse_);
}

void WatchedReplay::add(const Entry& entry) {
  throw_if_failed(check_room_to_restore(job_.directory, 2 * entry.payload->size()));
  throw_if_failed(replay_->add(entry));
}

diff::CommitEffects WatchedReplay::commit(const Entry& entry, std::vector<PageNumber> pages) {
  constexpr std::size_t kMaxPagesInWal = 2'000;
  pages_in_wal_ += pages.size() + 1;
  diff::CommitEffects effects = watch_->observe(std::move(pages), [&] { add(entry); });
  // The watch reads during every commit, which keeps the engine from restarting its WAL.
  if (pages_in_wal_ >= kMaxPagesInWal) {
    throw_if_failed(database_.engine->free_space());
    pages_in_wal_ = 0;
  }
  return effects;
}

}  // namespace quorate
