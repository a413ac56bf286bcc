// A snapshot as one file: the pages of a database as all nodes have them, then the state, then a
// trailer (docs/internals/formats.md). The pages make it a SQLite database, so it is installed by
// renaming it to the node's file. Whichever process opens it there next moves the state out of it.
//
// Everything here but read_snapshot_meta() throws SQLite::Exception and ThrownError.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>

#include "core/storage/database_policy.hpp"
#include "engines/sqlite/pages/copy/pinned_copy.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"

namespace quorate {

using HistorySource = std::function<void(const pages::HistorySink&)>;

// Whether the file ends with a state. Never opens a node's database: closing it would release
// the process's locks.
bool has_state(const std::filesystem::path& file);
// In bytes, by the header of this base or snapshot.
std::uint64_t size_of_pages(const std::filesystem::path& file);

// Write the copy to a new file, which is not durable yet.
void write_pages(pages::PinnedCopy& copy, const std::filesystem::path& target);
void write_snapshot(pages::PinnedCopy& copy, const std::filesystem::path& target);
// Passes on the bytes that write_snapshot() would write.
using SnapshotSink = std::function<void(std::string_view bytes)>;
void pass_snapshot(pages::PinnedCopy& copy, const SnapshotSink& take);

// Turns a base into a snapshot, which is not durable yet. Can be repeated. `outcomes` passes each
// of them to its argument. The base must have been accepted for this kind of database.
void add_state_to_base(const std::filesystem::path& file, const ClusterMeta& meta,
                       const std::function<void(const pages::OutcomeSink&)>& outcomes,
                       const HistorySource& history, const DatabasePolicy& policy);

// Checks all of the snapshot, and writes the node's own row into it, with the node_id and role of
// `own` if there is one. Can be repeated.
void adopt_snapshot(const std::filesystem::path& file, const std::optional<ClusterMeta>& own,
                    const DatabasePolicy& policy);

// Turns an adopted snapshot into a database and its state database, durably. Can be repeated for as
// long as has_state() is true.
void unpack_snapshot(const std::filesystem::path& file);

// Returns the meta in a snapshot, and leaves the file as it is. Errors: corrupt,
// io_error.
Result<ClusterMeta> read_snapshot_meta(const std::filesystem::path& file);

}  // namespace quorate
