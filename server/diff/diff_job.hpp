// What the worker of a log or a diff works with. Everything here blocks, and throws ThrownError.
#pragma once

#include <filesystem>
#include <string>

#include "base/json/json_tree.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/cluster/database_info.hpp"
#include "engines/sqlite/diff/commit_effects.hpp"
#include "server/diff/diff_channel.hpp"
#include "server/diff/diff_request.hpp"

namespace quorate {

struct DiffJob {
  // The oldest state that the backup has.
  BackupManifest first_manifest() const;
  Index index_of(const BackupMoment& moment) const;
  // Throws not_found unless the database existed then. A former one with its name does not count.
  DatabaseRecord record_at(Index index) const;
  // Restores the database into this subdirectory, in place of all that is there.
  NodeConfig restore(Index index, const char* name) const;

  // Returns one that throws once the client has gone.
  diff::Pulse pulse() const;
  void write(const JsonTree& line) const { channel.write(to_text(line)); }
  void write_note(const std::string& text) const { write({{"type", "note"}, {"text", text}}); }
  // Begins the response. A failure before this gets a status of its own.
  void write_range(Index from) const;

  const DiffRequest& wanted;
  const DatabaseInfo& database;
  // The index of DiffRequest::to.
  const Index to;
  BackupStore& store;
  const BackupCatalog& files;
  const std::filesystem::path& directory;
  DiffChannel& channel;
};

const char* file_change_text(diff::FileChange change);
JsonTree with_counts(JsonTree table, const diff::RowCounts& rows);

void write_log(const DiffJob& job);
void write_diff(const DiffJob& job);

}  // namespace quorate
