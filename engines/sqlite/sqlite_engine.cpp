#include "engines/sqlite/sqlite_engine.hpp"

#include <sqlite3.h>

#include <system_error>

#include "core/storage/disk.hpp"
#include "core/storage/file.hpp"
#include "engines/sqlite/database_copy.hpp"
#include "engines/sqlite/foreign_database.hpp"
#include "engines/sqlite/schema.hpp"
#include "engines/sqlite/sqlite_cursor.hpp"
#include "engines/sqlite/sqlite_error.hpp"

namespace quorate {

SqliteEngine::SqliteEngine(const std::filesystem::path& path)
    : file_(std::make_shared<DatabaseFile>()) {
  file_->path = std::filesystem::absolute(path);
  create_database(file_->path);
  writer_ = std::make_unique<Writer>(file_->path, Writer::Role::applies);
  writer_->check_file_is_current(file_->path);
  file_->note_inode();
}

// Opens the new connection before it closes the old one, because SQLite copies the whole
// write-ahead log when the last connection closes.
Result<void> SqliteEngine::take_role(Writer::Role role) {
  if (!writer_) return not_open();
  if (writer_->role() == role) return {};
  if (writer_->is_holding())
    return fail(ErrorCode::internal, "A batch is held; the role cannot change.");
  if (auto unchanged = writer_->check_unchanged(); !unchanged) return unchanged;
  return guarded([&]() -> Result<void> {
    file_->check_inode();
    writer_ = std::make_unique<Writer>(file_->path, role);
    return {};
  });
}

std::unexpected<Error> SqliteEngine::not_open() const {
  return fail(ErrorCode::io_error,
              "The database " + file_->path.string() + " could not be opened.");
}

std::string SqliteEngine::version() const {
  return sqlite3_libversion();
}

Result<void> SqliteEngine::execute(const std::string& sql) {
  if (auto taken = take_role(Writer::Role::runs); !taken) return taken;
  return writer_->execute(sql);
}

Result<std::optional<ClusterMeta>> SqliteEngine::read_meta() {
  if (!writer_) return not_open();
  return writer_->meta();
}

Result<void> SqliteEngine::write_meta(const ClusterMeta& meta) {
  // Others may have been able to read the file before it became the content of a cluster.
  for (const char* const suffix : {"", "-wal", "-shm"}) {
    std::error_code ignored;
    std::filesystem::permissions(
        file_->path.string() + suffix,
        std::filesystem::perms::owner_read | std::filesystem::perms::owner_write, ignored);
  }
  if (!writer_) return not_open();
  return writer_->write_meta(meta);
}

Result<bool> SqliteEngine::is_empty() {
  if (!writer_) return not_open();
  return guarded(
      [&]() -> Result<bool> { return has_no_user_objects(writer_->connection().database()); });
}

Result<void> SqliteEngine::check_foreign() {
  if (!writer_) return not_open();
  return guarded([&] {
    // The checks change the settings of their connection, so they get their own.
    Connection connection(file_->path, Connection::Access::write);
    Result<void> checked = quorate::check_foreign(connection.database());
    // The old writer would take a repair for the work of another program.
    writer_ = std::make_unique<Writer>(file_->path, writer_->role());
    return checked;
  });
}

Result<BatchOutcome> SqliteEngine::prepare(const Batch& batch, const PrepareLimits& limits) {
  if (!writer_) return not_open();
  if (!writer_->is_holding()) rewrite_.reset();
  if (!batch.empty()) {
    if (auto taken = take_role(Writer::Role::runs); !taken) return fail(taken);
  }
  return writer_->prepare(batch, limits);
}

Result<std::optional<BatchOutcome>> SqliteEngine::extend(const Batch& more,
                                                         const PrepareLimits& limits) {
  if (!writer_) return not_open();
  return writer_->extend(more, limits);
}

Result<ChangesPart> SqliteEngine::changes(std::size_t max_bytes) {
  if (!writer_) return not_open();
  if (!rewrite_ && !writer_->needs_rewrite()) return writer_->changes(max_bytes);
  Result<ChangesPart> part = guarded([&]() -> Result<ChangesPart> {
    if (!rewrite_) {
      rewrite_.emplace(file_->path);
      if (auto taken = rewrite_->take_changes(*writer_, max_bytes); !taken) return fail(taken);
      writer_->rollback();
      if (auto taken = take_role(Writer::Role::applies); !taken) return fail(taken);
    }
    return rewrite_->apply_next(*writer_);
  });
  if (!part) rollback();
  return part;
}

Result<Differences> SqliteEngine::apply(std::string_view changes) {
  if (auto taken = take_role(Writer::Role::applies); !taken) return fail(taken);
  return writer_->apply(changes);
}

Result<bool> SqliteEngine::commit_at(Position position, const MetaChange& change) {
  if (!writer_) return not_open();
  rewrite_.reset();
  return writer_->commit(position, change);
}

Result<std::optional<std::string>> SqliteEngine::find_outcome(const std::string& key) {
  if (!writer_) return not_open();
  return writer_->find_outcome(key);
}

void SqliteEngine::rollback() noexcept {
  rewrite_.reset();
  if (writer_) writer_->rollback();
}

Position SqliteEngine::get_version() const {
  return writer_ && writer_->meta() ? writer_->meta()->applied : Position{};
}

Digest SqliteEngine::get_digest() const {
  return writer_ && writer_->meta() ? writer_->meta()->digest : Digest{};
}

Result<void> SqliteEngine::check_health() {
  if (!writer_) return not_open();
  return writer_->check_health();
}

Result<std::uint64_t> SqliteEngine::flush() {
  if (!writer_) return not_open();
  if (auto synced = writer_->log().sync(); !synced) return fail(synced);
  return get_version().index;
}

Result<void> SqliteEngine::free_space() {
  return writer_ ? writer_->free_space() : Result<void>{};
}

Result<Position> SqliteEngine::snapshot(const std::filesystem::path& target) {
  return guarded([&] { return copy_to(target); });
}

Result<Position> SqliteEngine::copy_to(const std::filesystem::path& target) const {
  auto position = copy_database(file_->path, target);
  file_->check_inode();
  return position;
}

Result<Position> SqliteEngine::backup(const std::filesystem::path& target) {
  return guarded([&]() -> Result<Position> {
    auto position = copy_to(target);
    if (!position) return position;
    if (auto plain = make_plain(target); !plain) return fail(plain);
    return position;
  });
}

Result<void> SqliteEngine::accept(const std::filesystem::path& file) {
  return guarded([&] { return accept_database(file); });
}

Result<void> SqliteEngine::make_snapshot_of(const std::filesystem::path& file,
                                            const ClusterMeta& meta,
                                            const std::vector<KeyedOutcome>& outcomes) {
  return guarded([&] { return mark_as_snapshot(file, meta, outcomes); });
}

Result<void> SqliteEngine::restore(const std::filesystem::path& source) {
  if (writer_ && writer_->is_holding()) {
    return fail(ErrorCode::internal, "A batch is prepared; the content cannot be replaced.");
  }
  std::error_code absent;
  // An earlier restore of the same file got this far before the process ended.
  if (writer_ && writer_->meta() && std::filesystem::equivalent(source, file_->path, absent))
    return {};
  std::filesystem::path adopted = file_->path;
  adopted += ".restore";
  const std::optional<ClusterMeta> own = writer_ ? writer_->meta() : std::nullopt;
  Result<void> done = guarded([&] { return adopt_snapshot(source, adopted, own); });
  if (done) done = guarded([&] { return replace_file(adopted); });
  // Keep the file after a failure for lack of space or because of the disk. A retry continues with
  // it.
  if (!done && done.error().code == ErrorCode::corrupt) remove_database(adopted);
  return done;
}

// SQLite would apply the old log to the new file, so the log is deleted before the rename. It is
// emptied first, so that the old content survives a failure in between. That fails for a damaged
// database, which must not prevent its own replacement.
Result<void> SqliteEngine::replace_file(const std::filesystem::path& adopted) {
  if (writer_) {
    [[maybe_unused]] const Result<void> emptied = writer_->log().empty();
    writer_.reset();
  }
  for (const char* suffix : {"-wal", "-shm"}) {
    if (auto removed = system_disk().remove(with_suffix(file_->path, suffix)); !removed)
      return removed;
  }
  if (auto synced = sync_directory(file_->path.parent_path()); !synced) return synced;
  Result<void> renamed = rename_durably(adopted, file_->path);
  ++file_->generation;
  writer_ = std::make_unique<Writer>(file_->path, Writer::Role::applies);
  file_->note_inode();
  return renamed;
}

Result<std::unique_ptr<Reader>> SqliteEngine::open_reader() {
  return guarded(
      [&]() -> Result<std::unique_ptr<Reader>> { return std::make_unique<SqliteReader>(file_); });
}

Result<std::unique_ptr<ContentReader>> SqliteEngine::open_content_reader() {
  return guarded([&]() -> Result<std::unique_ptr<ContentReader>> {
    return std::make_unique<SqliteReader>(file_);
  });
}

Result<std::unique_ptr<Cursor>> SqliteEngine::open_cursor(Query query) {
  return guarded([&]() -> Result<std::unique_ptr<Cursor>> {
    auto cursor = std::make_unique<SqliteCursor>(file_, std::move(query));
    if (auto begun = cursor->begin(); !begun) return fail(begun);
    return cursor;
  });
}

Result<std::unique_ptr<ReplicatedEngine>> open_sqlite_engine(const EngineOptions& options) {
  return guarded([&]() -> Result<std::unique_ptr<ReplicatedEngine>> {
    if (auto written = WriteAheadLog::rewrite_and_sync(options.uri); !written) return fail(written);
    return std::make_unique<SqliteEngine>(options.uri);
  });
}

}  // namespace quorate
