#include "server/diff/two_states.hpp"

#include <algorithm>
#include <cerrno>

#include "base/files/file.hpp"
#include "server/backup/restoring/database_replay.hpp"
#include "server/backup/restoring/entry_spool.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/diff/log_ranges.hpp"

namespace quorate {
namespace {

Result<void> copy_with_wal(const std::filesystem::path& from, const std::filesystem::path& to) {
  for (const char* suffix : {"", "-wal"}) {
    const std::filesystem::path source = with_suffix(from, suffix);
    if (!std::filesystem::exists(source)) continue;
    if (auto room = check_room_to_restore(directory_of(to), std::filesystem::file_size(source));
        !room)
      return room;
    std::error_code error;
    std::filesystem::copy_file(source, with_suffix(to, suffix), error);
    errno = error.value();
    if (error) return file_error("copy", source);
  }
  return {};
}

Result<void> replay_to_later_state(const DiffJob& job, const NodeConfig& node, Index from) {
  const std::shared_ptr<DatabaseStore> store = open_node_databases("sqlite", node);
  Result<OpenedDatabase> database = store->open(job.database.id);
  if (!database) return fail(database);
  DatabaseReplay replay(*database, job.database.id);
  const Index start = start_of_whole_batch(job, {.after = from, .last = job.to});
  Index last = start;
  const auto take = [&](const Entry& entry) -> Result<bool> {
    if (entry.index != last + 1 || entry.index > job.to) return false;
    last = entry.index;
    job.channel.show({.step = "replaying", .done = last - start, .total = job.to - start});
    if (entry.database != job.database.id) return true;
    Result<void> added = check_room_to_restore(job.directory, 2 * bytes_of(std::span(&entry, 1)));
    if (added) added = replay.add(entry);
    return added ? Result<bool>(true) : fail(added);
  };
  BackupReader reader(job.store, job.files);
  Result<void> read = reader.read(logs_within(job, {.after = start, .last = job.to}), start, take);
  if (read && last != job.to) return fail(ErrorCode::not_found, "The backup's log has a gap.");
  return read;
}

}  // namespace

TwoStates restore_two_states(const DiffJob& job, Index from) {
  const NodeConfig node = job.restore(from, "first");
  const std::filesystem::path first = database_path_of(node, job.database.id);
  const auto is_between = [&](const BackupManifest& start) {
    return start.index > from && start.index <= job.to;
  };
  if (std::ranges::any_of(starting_points(job.files), is_between))
    return {.earlier = first,
            .later = database_path_of(job.restore(job.to, "second"), job.database.id)};

  TwoStates states{.earlier = job.directory / "earlier.db", .later = first};
  throw_if_failed(copy_with_wal(first, states.earlier));
  // It fails if the file of a restore begins before the earlier point. Other causes fail again.
  if (!replay_to_later_state(job, node, from)) job.restore(job.to, "first");
  return states;
}

}  // namespace quorate
