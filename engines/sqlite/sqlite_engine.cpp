#include "engines/sqlite/sqlite_engine.hpp"

#include <sqlite3.h>

#include <system_error>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "base/files/links.hpp"
#include "core/history/history_block.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/import/database_copy.hpp"
#include "engines/sqlite/import/foreign_database.hpp"
#include "engines/sqlite/import/node_database.hpp"
#include "engines/sqlite/import/plain_database.hpp"
#include "engines/sqlite/import/snapshot_file.hpp"
#include "engines/sqlite/pages/history/mount_notes.hpp"
#include "engines/sqlite/pages/layout/batch_group.hpp"
#include "engines/sqlite/read/checked_reader.hpp"
#include "engines/sqlite/read/sqlite_cursor.hpp"
#include "engines/sqlite/schema/schema.hpp"
#include "engines/sqlite/volumes/volume_schema.hpp"
#include "engines/sqlite/write/writer.hpp"

namespace quorate {

SqliteEngine::SqliteEngine(const EngineOptions& options) : file_(std::make_shared<DatabaseFile>()) {
  file_->activity = options.activity ? options.activity : std::make_shared<DatabaseActivity>();
  file_->path = std::filesystem::absolute(options.uri);
  file_->policy = options.policy;
  file_->vfs = pages::CheckedVfs::of(file_->path, pages::CheckedVfs::Check::ledger);
  if (!std::filesystem::exists(file_->path)) create_database(file_->path);
  open();
}

SqliteEngine::~SqliteEngine() = default;

void SqliteEngine::open() {
  copy_ = open_replica(file_->path, file_->policy);
  file_->committed = copy_ == nullptr ? nullptr : copy_->committed();
  file_->note_inode();
  file_->stored_index = get_version().index;
  file_->terms.note(get_version());
  is_open_ = true;
}

void SqliteEngine::close() {
  is_open_ = false;
  writer_.reset();
  file_->committed.store(nullptr);
  copy_.reset();
}

pages::PageCopy& SqliteEngine::replica() const {
  if (copy_) return *copy_;
  throw ThrownError({.code = is_open_ ? ErrorCode::internal : ErrorCode::io_error,
                     .message = "The database " + file_->path.string() +
                                (is_open_ ? " has no meta." : " could not be opened.")});
}

Writer& SqliteEngine::writer() {
  throw_if_failed(replica().check_level());
  if (!writer_) writer_ = std::make_unique<Writer>(*copy_, *file_->activity);
  return *writer_;
}

std::string SqliteEngine::version() const {
  return sqlite3_libversion();
}

Result<void> SqliteEngine::execute(const std::string& sql) {
  return guarded([&]() -> Result<void> {
    if (!copy_) {
      Connection(file_->path, Connection::Access::write)
          .database()
          .exec("BEGIN;" + sql + "\n;COMMIT");
      return {};
    }
    if (auto ran = writer().execute(sql); !ran) return ran;
    const Result<ChangesPart> all = changes(std::numeric_limits<std::size_t>::max());
    Result<void> done = all ? apply(all->bytes) : fail(all);
    if (done) done = change_copy([this] { return copy_->commit_in_place(); });
    if (!done) drop_draft();
    return done;
  });
}

Result<std::optional<ClusterMeta>> SqliteEngine::read_meta() {
  if (is_open_ && !copy_) return std::nullopt;
  return guarded([this]() -> Result<std::optional<ClusterMeta>> { return replica().read_meta(); });
}

Result<void> SqliteEngine::write_meta(const ClusterMeta& meta) {
  drop_draft();
  if (copy_ || !is_open_) return change_copy([&] { return replica().write_meta(meta); });
  return guarded([&] {
    Result<void> added = add_meta(file_->path, meta, file_->policy);
    ++file_->generation;
    if (added) open();
    return added;
  });
}

Result<bool> SqliteEngine::is_empty() {
  return guarded([this]() -> Result<bool> { return is_blank_database(file_->path); });
}

Result<void> SqliteEngine::check_foreign() {
  return guarded([this] { return quorate::check_foreign(file_->path); });
}

void SqliteEngine::put_back_files_on_close() {
  if (copy_ != nullptr) copy_->put_back_files_on_close();
}

// No damage erases just the stamp of a sound file: the user has vacuumed or replaced it.
Result<void> SqliteEngine::confirm_content() {
  return reopen_and_trust(copy_ != nullptr && copy_->lacks_stamp());
}

Result<void> SqliteEngine::trust_content() {
  return reopen_and_trust(true);
}

Result<void> SqliteEngine::reopen_and_trust(bool accepts_changes) {
  if (copy_ == nullptr) return {};
  drop_draft();
  return guarded([&]() -> Result<void> {
    if (accepts_changes) {
      Connection reading(file_->path, Connection::Access::read);
      if (auto sound = check_for_damage(reading.database()); !sound) return sound;
    }
    // Another program may have changed anything, also while the database was open.
    if (!copy_->lacks_stamp()) {
      close();
      pages::StateDatabase::mend(pages::state_file_of(file_->path));
      open();
    }
    if (copy_ == nullptr) return fail(ErrorCode::corrupt, "The database has lost _cluster_meta.");
    Result<void> trusted = change_copy([&] { return copy_->trust_content(accepts_changes); });
    close();
    open();
    return trusted;
  });
}

Result<BatchOutcome> SqliteEngine::prepare(const Batch& batch, const PrepareLimits& limits) {
  return guarded([&] { return writer().prepare(batch, limits); });
}

Result<BatchOutcome> SqliteEngine::prepare_step(const Transaction& step,
                                                const PrepareLimits& limits) {
  return guarded([&] { return writer().prepare_step(step, limits); });
}

bool SqliteEngine::has_open_turn() const {
  return writer_ && writer_->has_open_turn();
}

Result<bool> SqliteEngine::release_early() {
  return guarded([&] { return writer().release_early(); });
}

std::size_t SqliteEngine::released() const {
  return writer_ ? writer_->released() : 0;
}

Result<std::optional<BatchOutcome>> SqliteEngine::extend(const Batch& more,
                                                         const PrepareLimits& limits) {
  if (!writer_) return std::nullopt;
  return writer_->extend(more, limits);
}

Result<ChangesPart> SqliteEngine::changes(std::size_t max_bytes) {
  if (!writer_) return fail(ErrorCode::internal, "changes() needs an open batch.");
  Result<ChangesPart> part = writer_->changes(max_bytes);
  if (!part) discard_batch();
  return part;
}

void SqliteEngine::discard_batch() noexcept {
  if (writer_) writer_->draft().is_sealing() ? drop_draft() : writer_->discard_batch();
}

void SqliteEngine::drop_draft() noexcept {
  writer_.reset();
  if (copy_ != nullptr) copy_->end_reading();
}

bool SqliteEngine::needs_batch() const {
  if (copy_ == nullptr) return false;
  const Result<bool> is_overdue = guarded(
      [this]() -> Result<bool> { return copy_->committed()->is_level && copy_->needs_tick(); });
  const std::uint32_t version = copy_->row().sqlite_version;
  return (version != SQLITE_VERSION_NUMBER && version != pages::kApplicationsSqlite) ||
         is_overdue.value_or(false);
}

template <typename Change>
Result<void> SqliteEngine::change_copy(Change change) {
  Result<void> done = guarded(change);
  if (!done) release();
  file_->stored_index = get_version().index;
  file_->terms.note(get_version());
  if (copy_ != nullptr) move_draft_to(copy_->row().pages_digest);
  return done;
}

void SqliteEngine::move_draft_to(std::uint64_t digest) {
  if (writer_ && !writer_->draft().follow_copy(digest)) drop_draft();
}

Result<void> SqliteEngine::apply(std::string_view changes) {
  return change_copy([&] { return replica().apply(changes); });
}

Result<void> SqliteEngine::commit_at(Position position, const MetaChange& change) {
  file_->terms.note(position);
  return change_copy([&] { return replica().commit_at(position, change); });
}

// A read that finds deferred batches waits for another thread, and for their commit.
std::size_t SqliteEngine::batches_before_grouping() const {
  constexpr std::size_t kUnreadBatches = 32;
  return kUnreadBatches;
}

// A history changes with the clock of each entry, and the draft reads it from the copy.
std::optional<GroupCommitter::BatchSize> SqliteEngine::size_in_group(std::string_view changes) {
  const auto size = guarded([&]() -> Result<std::optional<BatchSize>> {
    if (copy_ == nullptr || !copy_->committed()->is_level || !copy_->history().is_empty())
      return std::nullopt;
    return pages::size_of_groupable(changes, copy_->layout(), copy_->row().sqlite_version);
  });
  return size.value_or(std::nullopt);
}

Result<void> SqliteEngine::commit_group(std::span<const CommittedBatch> batches) {
  if (get_version() == batches.back().position) return {};
  // The limits of a client's statement that is running do not apply.
  const RequestGuard::Scope unguarded;
  for (const CommittedBatch& batch : batches) file_->terms.note(batch.position);
  return change_copy([&] {
    const pages::BatchGroup group = pages::group_of(copy_->progress(), batches);
    const Position before = copy_->row().progress.applied;
    Result<void> done = guarded([&] { return copy_->commit_group(group); });
    // The file may have taken the group although the state has not.
    if (copy_->row().progress.applied != before) {
      for (const std::uint64_t digest : group.digests) move_draft_to(digest);
    }
    return done;
  });
}

bool SqliteEngine::can_commit_during_transaction() const {
  return !is_within_allocator();
}

void SqliteEngine::release() noexcept {
  if (copy_) copy_->release();
}

EntryRange SqliteEngine::missing_entries() const {
  return copy_ == nullptr ? EntryRange() : copy_->missing_entries();
}

Result<std::optional<std::string>> SqliteEngine::find_outcome(const std::string& key) {
  if (is_open_ && !copy_) return std::nullopt;
  return guarded(
      [&]() -> Result<std::optional<std::string>> { return replica().find_outcome(key); });
}

Position SqliteEngine::get_version() const {
  return copy_ ? copy_->progress().applied : Position{};
}

Digest SqliteEngine::get_digest() const {
  return copy_ ? copy_->progress().digest : Digest{};
}

// Free pages count, as they do in the size of the file.
std::uint64_t SqliteEngine::size_bytes() const {
  return copy_ != nullptr ? copy_->layout().file_bytes() : 0;
}

Result<void> SqliteEngine::check_health() {
  if (is_open_ && !copy_) return {};
  return guarded([this] { return replica().check_health(); });
}

Result<std::uint64_t> SqliteEngine::flush() {
  if (is_open_ && !copy_) return 0;
  return guarded([this] { return replica().flush(); });
}

Result<void> SqliteEngine::free_space() {
  return copy_ ? guarded([this] { return copy_->free_space(); }) : Result<void>{};
}

bool SqliteEngine::is_held_up_by_readers() const {
  return copy_ != nullptr && copy_->is_held_up_by_readers();
}

Result<Position> SqliteEngine::copy_to(const std::filesystem::path& target, bool with_state) const {
  return copy_database(file_->path, target, [&](const std::filesystem::path& partial) {
    pages::PinnedCopy pinned(*replica().committed());
    file_->check_inode();
    with_state ? write_snapshot(pinned, partial) : write_pages(pinned, partial);
    return pinned.row().progress.applied;
  });
}

Result<Position> SqliteEngine::snapshot(const std::filesystem::path& target) {
  return guarded([&] { return copy_to(target, true); });
}

Result<void> SqliteEngine::stream_snapshot(SnapshotPipe& pipe) {
  return guarded([&]() -> Result<void> {
    pages::PinnedCopy pinned(*replica().committed());
    file_->check_inode();
    const pages::CopyProgress& progress = pinned.row().progress;
    pipe.begin({.index = progress.applied.index, .digest = progress.digest});
    pass_snapshot(pinned, [&pipe](std::string_view bytes) { throw_if_failed(pipe.write(bytes)); });
    return {};
  });
}

Result<Position> SqliteEngine::backup(const std::filesystem::path& target) {
  return guarded([&]() -> Result<Position> {
    auto position = copy_to(target, false);
    if (!position) return position;
    if (auto plain = make_plain(target); !plain) return fail(plain);
    return position;
  });
}

Result<void> SqliteEngine::accept(const std::filesystem::path& file) {
  return guarded([&] {
    if (volume::is_volume_file(file)) {
      SQLite::Database database = open_without_log(file);
      throw_if_failed(volume::check_volume_schema(database));
    }
    return accept_database(file, file_->policy);
  });
}

Result<void> SqliteEngine::make_snapshot_of(const std::filesystem::path& file,
                                            const ClusterMeta& meta,
                                            const std::vector<KeyedOutcome>& outcomes) {
  const auto all_outcomes = [&](const pages::OutcomeSink& take) {
    for (const KeyedOutcome& outcome : outcomes) {
      take({.key = outcome.key,
            .expires_us = meta.elapsed_us + outcome.keep_us,
            .bytes = outcome.bytes});
    }
  };
  // The history goes on, so that subscribers get what came before the restore, and learn of it.
  const auto history = [&](const pages::HistorySink& take) {
    if (copy_ == nullptr) return;
    throw_if_failed(copy_->check_level());
    pages::HistoryKeeper& own = copy_->history();
    own.store().for_each_record(take);
    const HistoryPlace place{.index = meta.applied.index};
    if (!own.settings().is_on() || own.store().first_from(place)) return;
    HistoryBlockWriter block;
    block.restore();
    take(pages::record_of(
        {.place = place, .is_last = true, .time_us = meta.clock_us, .bytes = block.take()}));
  };
  const auto with_restore_note = [&](const pages::HistorySink& take) {
    history(take);
    if (file_->policy.serves_applications)
      take(pages::record_of_note(pages::kRestoreNote, std::to_string(meta.applied.index)));
  };
  return guarded([&]() -> Result<void> {
    add_state_to_base(file, meta, all_outcomes, with_restore_note, file_->policy);
    return sync_file(file);
  });
}

// Earlier releases pad a base, and that is cut off.
bool SqliteEngine::appends_to_base(const std::filesystem::path& file, std::uint64_t bytes) const {
  return guarded([&]() -> Result<bool> { return size_of_pages(file) == bytes; }).value_or(false);
}

Result<void> SqliteEngine::restore(const std::filesystem::path& source) {
  std::error_code absent;
  // An earlier restore of the same file got this far before the process ended.
  if (copy_ && std::filesystem::equivalent(source, file_->path, absent)) return {};
  const std::filesystem::path adopted = with_suffix(link_target(file_->path), ".restore");
  Result<void> done = guarded([&] {
    const auto own = copy_ != nullptr ? meta_of(copy_->row()) : read_meta().value_or(std::nullopt);
    return check_snapshot_as(source, adopted, own, file_->policy);
  });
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
  drop_draft();
  release();
  if (copy_) copy_->empty_log();
  close();
  const std::filesystem::path target = link_target(file_->path);
  for (const char* suffix : {"-wal", "-shm", "-journal"}) {
    if (auto removed = system_disk().remove(with_suffix(target, suffix)); !removed) return removed;
  }
  if (auto synced = sync_directory(target.parent_path()); !synced) return synced;
  keep_private(adopted);
  Result<void> renamed = rename_durably(adopted, target);
  ++file_->generation;
  open();
  return renamed;
}

std::string SqliteEngine::guess_snapshot(std::uint64_t offset, std::size_t size) const {
  std::string bytes;
  [[maybe_unused]] const Result<void> read = guarded([&]() -> Result<void> {
    pages::PageFile file(file_->path, pages::PageFile::Access::read);
    std::string page;
    file.read(1, page);
    for (const std::size_t page_bytes = page.size(); bytes.size() < size;) {
      const std::uint64_t at = offset + bytes.size();
      file.read(static_cast<PageNumber>(at / page_bytes + 1), page);
      bytes.append(page, at % page_bytes, size - bytes.size());
    }
    return {};
  });
  return bytes;
}

Result<std::unique_ptr<Reader>> SqliteEngine::open_reader() {
  return guarded(
      [&]() -> Result<std::unique_ptr<Reader>> { return std::make_unique<SqliteReader>(file_); });
}

Result<std::unique_ptr<ContentReader>> SqliteEngine::open_content_reader() {
  return guarded([&]() -> Result<std::unique_ptr<ContentReader>> {
    if (copy_ == nullptr) return std::make_unique<SqliteReader>(file_);
    return std::make_unique<CheckedReader>(file_, copy_->committed());
  });
}

Result<std::unique_ptr<Cursor>> SqliteEngine::open_cursor(Query query) {
  return guarded([&]() -> Result<std::unique_ptr<Cursor>> {
    auto cursor = std::make_unique<SqliteCursor>(file_, std::move(query));
    if (auto begun = cursor->begin(); !begun) return fail(begun);
    return cursor;
  });
}

void SqliteEngine::interrupt_readers() noexcept {
  file_->closing = true;
}

Result<std::unique_ptr<ReplicatedEngine>> open_sqlite_engine(const EngineOptions& options) {
  return guarded([&]() -> Result<std::unique_ptr<ReplicatedEngine>> {
    for (const std::filesystem::path& file :
         {link_target(options.uri), pages::state_file_of(options.uri)}) {
      if (auto written = pages::WriteAheadLog::rewrite_and_sync(file); !written)
        return fail(written);
    }
    if (!options.policy.has_own_table) {
      if (auto durable = finish_plain_creation(options.uri); !durable) return fail(durable);
    }
    return std::make_unique<SqliteEngine>(options);
  });
}

}  // namespace quorate
