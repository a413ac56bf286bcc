#include "engines/sqlite/pages/copy/page_copy.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/files/file.hpp"
#include "base/util/error_reason.hpp"
#include "base/util/unix_time.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/layout/batch_group.hpp"
#include "engines/sqlite/pages/layout/header_stamp.hpp"

namespace quorate::pages {
namespace {

constexpr std::uint64_t kNotableBytes = 1024UL * 1024;

PageLayout read_layout(PageFile& file, PageNumber own_page) {
  std::string page;
  file.read(1, page);
  const PageLayout layout = layout_of(page, own_page);
  // Fails if the file has been cut short.
  file.read(layout.pages, page);
  file.commit();
  return layout;
}

}  // namespace

PageCopy::PageCopy(const std::filesystem::path& file, OwnRow row, PageNumber own_page)
    : committed_(std::make_shared<CommittedCopy>(file)),
      readers_(CheckedVfs::of(file, CheckedVfs::Check::ledger)),
      file_(file, PageFile::Access::write),
      log_(file_.database(), footprint_of(PageLayout{.own_page = own_page}.policy()).wal),
      watch_(file_.database(), log_),
      pages_(*committed_, file_, readers_->ledger()),
      progress_(row.progress),
      log_base_(row.log_base) {
  committed_->row = std::move(row);
  committed_->layout = read_layout(file_, own_page);
  limit_cache(file_.database(), footprint().copy_cache_kib);
  log_.take_restart();
  watch_.check_file_is_current(log_base_);
  // Only a file that was another program's can have free pages which were never written.
  if (layout().policy().serves_applications || log_base_ != 0) watch_.check_has_all_pages(layout());
  const OwnRow in_file = this->row();
  try {
    open_state();
  } catch (const SQLite::Exception& failure) {
    if (is_disk_failure(failure.getErrorCode())) throw;
    state_.reset();
    // A header stamp has only an index. With the rest of an older checkpoint, it is no position.
    if (std::exchange(checkpoint_index_, 0) != in_file.progress.applied.index)
      committed_->row = in_file;
    distrust_ = failure.getErrorCode() == SQLITE_IOERR_DATA
                    ? "has a page that does not match its checksum"
                    : std::string("is damaged: ") + failure.what();
  }
  if (!distrust_.empty()) progress_ = this->row().progress;
  committed_->is_level = distrust_.empty() && missing_entries().empty();
  if (distrust_.empty() && has_checksums_of_file()) pages_.fill_ledger();
}

std::unique_ptr<PageCopy> PageCopy::open_unstamped(const std::filesystem::path& file,
                                                   OwnRow stamp) {
  auto copy = std::make_unique<PageCopy>(file, std::move(stamp), 0);
  if (!copy->distrust_.empty()) throw_missing_stamp();
  copy->lacks_stamp_ = true;
  copy->distrust_ = "does not fit the database";
  copy->committed_->is_level = false;
  return copy;
}

void PageCopy::open_state() {
  const std::filesystem::path file = state_file_of(committed_->file);
  if (std::filesystem::exists(file)) state_.emplace(file, footprint());
  if (!state_ || state_->database().id() != row().state_id) {
    distrust_ = state_ ? "belongs to another database" : "is missing";
    return state_.reset();
  }
  const Checkpoint checkpoint = state_->database().checkpoint();
  checkpoint_index_ = checkpoint.progress.applied.index;
  if (!layout().policy().has_own_table) committed_->row = with_header_stamp(checkpoint.row, row());
  // Read in any case, so that damage in the members or users is found here.
  const bool lacks_accounts = read_meta().accounts.empty();
  if (row().has_accounts && state_->applied_index() >= row().progress.applied.index &&
      lacks_accounts)
    throw_damage("it has lost the users");
  std::optional<Checksums> stored = state_->database().checksums();
  committed_->checksums = stored ? std::move(*stored) : file_.compute_checksums(layout());
  file_.commit();
  progress_ = checkpoint.progress;
  const bool is_at_file = progress_ == row().progress && has_checksums_of_file();
  if (!file_is_ahead() && !is_at_file) distrust_ = "does not fit the database";
  state_->open_history();
}

Result<void> PageCopy::create(const std::filesystem::path& file, PageNumber own_page,
                              const ClusterMeta& meta) {
  PageCopy copy(file, {.sqlite_version = SQLITE_VERSION_NUMBER}, own_page);
  copy.committed_->checksums = copy.file_.compute_checksums(copy.layout());
  copy.committed_->row.pages_digest = copy.checksums().digest();
  return copy.write_meta(meta);
}

PageCopy::~PageCopy() {
  release();
  readers_->ledger().reset({});
  // If this fails, the next start reports the missing files.
  if (puts_back_files_) std::ignore = guarded([this] { return put_back_files(); });
  if (!committed_->is_level) return;
  // Without it, the log is replayed.
  [[maybe_unused]] const auto flushed = guarded([this]() -> Result<std::uint64_t> {
    if (auto healthy = check_health(); !healthy) return fail(healthy);
    return flush();
  });
}

Result<void> PageCopy::put_back_files() {
  if (!state_ || (watch_.is_in_place() && state_->watch().is_in_place())) return {};
  end_reading();
  // Without it, the log is replayed.
  if (committed_->is_level) std::ignore = guarded([this] { return flush(); });
  // The directory of `main` is the operator's, who may be about to put it back.
  const std::filesystem::path directory = directory_of(committed_->file);
  if (std::error_code error; !layout().policy().has_own_table && create_directory(directory, error))
    std::ignore = sync_directory(directory_of(directory));
  const Result<void> database = watch_.put_back();
  const Result<void> state = state_->watch().put_back();
  return database ? state : database;
}

// Only the state of a plain database says whose it is.
Result<void> PageCopy::check_row_is_known() {
  return !layout().policy().has_own_table && row().cluster_id.empty() && !state_ ? check_trusted()
                                                                                 : Result<void>();
}

ClusterMeta PageCopy::read_meta() {
  if (lacks_stamp_) throw_missing_stamp();
  throw_if_failed(check_row_is_known());
  ClusterMeta meta = meta_of(row());
  if (state_) state_->database().load(meta);
  return meta;
}

Result<void> PageCopy::write_meta(const ClusterMeta& meta) {
  if (lacks_stamp_) throw_missing_stamp();
  throw_if_failed(check_row_is_known());
  OwnRow next = row();
  next.cluster_id = meta.cluster_id;
  next.node_id = meta.node_id;
  next.role = meta.role;
  next.progress = progress_of(meta);
  next.has_accounts |= !meta.accounts.empty();
  next.format = std::max(next.format, meta.membership.format);
  if (!has_checksums_of_file()) committed_->checksums = file_.compute_checksums(layout());
  return level(std::move(next), {.membership = meta.membership, .accounts = meta.accounts});
}

Result<void> PageCopy::trust_content(bool accepts_changes) {
  Checksums found = file_.compute_checksums(layout());
  file_.commit();
  const bool is_same = found.digest() == row().pages_digest;
  if (!is_same && !accepts_changes) {
    return fail(ErrorCode::corrupt, "The pages of " + committed_->file.string() +
                                        " do not match their checksums: the file is damaged, or "
                                        "another program has changed it.");
  }
  const Result<void> checked = guarded([this]() -> Result<void> {
    if (state_) state_->database().check_pages();
    return {};
  });
  if (!checked && checked.error().code != ErrorCode::quarantined) return checked;
  // Without its keys, a retry would be applied twice. Only an operator may accept that.
  if (!checked || !check_row_is_known() || (!state_ && !accepts_changes)) {
    return fail(
        ErrorCode::corrupt,
        "The file " + state_file_of(committed_->file).string() +
            " is missing, or damaged beyond repair. If you have a sound one, stop the node, "
            "and put it back. To continue without the database's idempotency keys, history "
            "and webhooks, " +
            (layout().policy().has_own_table
                 ? "move it and its -wal file away, and run `quorate recover`."
                 : "import the database's file with `quorate db create NAME --file`."));
  }
  if (is_same && distrust_.empty() && watch_.check_unchanged()) return {};
  if (row().has_accounts && read_meta().accounts.empty()) {
    return fail(ErrorCode::corrupt, ErrorReason::accounts_lost,
                "The users and tokens were in " + state_file_of(committed_->file).string() +
                    ", which is lost. Bring it back, or start a new cluster and restore the "
                    "database file into it.");
  }
  OwnRow next = row();
  next.pages_digest = found.digest();
  if (!is_same) next.progress.digest = chain(next.progress.digest, {.low = found.digest()});
  committed_->checksums = std::move(found);
  if (is_same) return level(std::move(next), {});
  tell_of_restore(next.progress);
  return level(std::move(next), {}, true);
}

bool PageCopy::has_left_log() {
  return state_ && state_->database().repaired_digest() == row().pages_digest;
}

// Subscribers may be at the last entry already, so they are told with the next one.
void PageCopy::tell_of_restore(const CopyProgress& last) {
  if (!state_ || !state_->history().settings().is_on()) return;
  state_->write_history([&last](HistoryKeeper& history) {
    history.add_restore(last.applied.index + 1, last.clock_us);
  });
}

// A plain database gets no entry when a term begins, and its next one need not have the next index.
// Clients may have any index between the two, so that entry tells of the restore again.
bool PageCopy::has_untold_restore() {
  return layout().policy().skips_entries && history().newest() > progress_.applied.index;
}

// Declares the state and the checksums to be as of this row, and writes it. The state comes first,
// because a file without one is distrusted.
Result<void> PageCopy::level(OwnRow row, const MetaChange& change, bool is_repair) {
  release();
  const std::lock_guard lock(committed_->mutex);
  row.log_base = log_base_ = 0;
  if (!state_) row.state_id = new_state_id(layout());
  const std::string page = pages_.page_with(row, layout());
  if (!state_) {
    const std::filesystem::path file = state_file_of(committed_->file);
    if (auto created = StateDatabase::create(file, row.state_id, row.format); !created)
      return created;
    state_.emplace(file, footprint());
    committed_->checksums.note_none_stored();
  }
  if (auto raised = state_->raise_format(row.format); !raised) return raised;
  Checkpoint checkpoint = checkpoint_of(row, layout(), checksums());
  checkpoint.is_repair = is_repair;
  if (auto reset = state_->reset(checkpoint, committed_->checksums, change); !reset) return reset;
  file_.begin_writing();
  file_.write(layout().row_page(), page);
  file_.commit();
  committed_->row = std::move(row);
  progress_ = this->row().progress;
  checkpoint_index_ = progress_.applied.index;
  distrust_ = has_checksums_of_file() ? "" : "does not fit the database";
  lacks_stamp_ = false;
  committed_->is_level = distrust_.empty();
  pages_.fill_ledger();
  return log_.sync();
}

EntryRange PageCopy::missing_entries() const {
  if (!distrust_.empty()) return {};
  return {.after = progress_.applied.index,
          .last = std::max(row().progress.applied.index, state_->applied_index())};
}

Result<void> PageCopy::check_trusted() {
  if (distrust_.empty()) return watch_.check_unchanged();
  return fail(ErrorCode::quarantined, "The file " + state_file_of(committed_->file).string() + " " +
                                          distrust_ +
                                          ", so this node's content is not trusted any more.");
}

Result<void> PageCopy::check_level() {
  if (auto trusted = check_trusted(); !trusted) return trusted;
  if (committed_->is_level) return {};
  return fail(ErrorCode::internal,
              "The database lacks entries that its state has, or the reverse.");
}

void PageCopy::read(PageNumber page, std::string& bytes) {
  if (is_writing_ && !beside_) beside_.emplace(committed_->file, PageFile::Access::read);
  (is_writing_ ? *beside_ : file_).read(page, bytes);
  make_common(layout(), page, bytes);
  if (checksum_of(page, bytes) != checksums().of(page)) throw_damaged_page(page);
}

void PageCopy::end_reading() noexcept {
  if (beside_) beside_->end_reading();
  if (!is_writing_) file_.end_reading();
}

Result<void> PageCopy::begin_writing() {
  if (is_writing_) return {};
  if (!file_is_ahead()) file_.begin_writing();
  is_writing_ = true;
  return check_trusted();
}

Result<void> PageCopy::apply(std::string_view changes) {
  if (changes.empty()) return {};
  if (auto begun = begin_writing(); !begun) return begun;
  PageChangesReader change(changes);
  if ((change.head().own_page != 0) != layout().policy().has_own_table)
    throw_damage("a log entry has changes for another kind of database");
  const bool is_known = file_is_ahead() && has_checksums_of_file();
  if (!is_known && change.head().digest_before != checksums().digest())
    throw_damage("its pages are not those that the leader has changed");
  pages_.hold(changes, change, is_known, file_is_ahead());
  return file_is_ahead() ? Result<void>() : log_.write_ahead(pages_.count());
}

Result<void> PageCopy::commit_at(Position position, const MetaChange& change) {
  if (pages_.has_batch() && !pages_.head().is_last) throw_damage("a batch lacks its last part");
  if (auto begun = begin_writing(); !begun) return begun;
  // An earlier release takes a later format in the file for damage, unless the state has it too.
  if (change.membership) {
    if (auto raised = state_->raise_format(change.membership->format); !raised) return raised;
  }
  CopyProgress next = progress_after(progress_, position, change);
  if (pages_.has_batch()) next.digest = chain(next.digest, pages_.finish_digest());
  return commit_held(next, change, {});
}

Result<void> PageCopy::commit_group(const BatchGroup& group) {
  if (auto held = apply(group.changes); !held) return held;
  return commit_held(group.after, group.change, group.digests);
}

Result<void> PageCopy::commit_held(const CopyProgress& next, const MetaChange& change,
                                   std::span<const std::uint64_t> passed_digests) {
  needs_flush_ = true;
  const Position position = next.applied;
  const bool was_ahead = file_is_ahead();
  const std::uint64_t bytes_before = layout().file_bytes();
  {
    const std::lock_guard lock(committed_->mutex);
    if (!was_ahead) {
      if (auto done = commit_file(next, change); !done) return done;
    }
    if (was_ahead && !layout().policy().has_own_table) catch_up_row(next);
    committed_->is_level = false;
    if (!was_ahead || !has_checksums_of_file()) pages_.commit_checksums(passed_digests);
    const std::unique_ptr<HeldHistory> history = pages_.take_history();
    release();
    const bool is_at_file = position.index >= row().progress.applied.index;
    if (is_at_file && (next != row().progress || !has_checksums_of_file()))
      throw_damage("the log does not lead to its content");
    if (was_ahead && is_at_file) pages_.fill_ledger();
    const bool tells = has_untold_restore() && state_->history().newest() < position.index;
    if (auto stored = state_->apply(next, change, history.get(), tells); !stored) return stored;
    progress_ = next;
    committed_->is_level = missing_entries().empty();
  }
  if (was_ahead) return {};
  // Only a checkpoint makes the file itself shorter.
  const bool has_shrunk = layout().file_bytes() + kNotableBytes < bytes_before;
  return has_shrunk && !log_.is_huge() ? log_.shrink() : log_.maintain();
}

// The row of a plain database learns from the log what the stamp does not say.
void PageCopy::catch_up_row(const CopyProgress& next) {
  OwnRow& row = committed_->row;
  if (pages_.has_batch()) row.sqlite_version = pages_.head().sqlite_version;
  if (next.applied.index == row.progress.applied.index) row.progress = next;
}

Result<void> PageCopy::commit_in_place() {
  {
    const std::lock_guard lock(committed_->mutex);
    if (auto begun = begin_writing(); !begun) return begun;
    if (auto done = commit_file(progress_, {}); !done) return done;
    pages_.commit_checksums();
    release();
  }
  if (auto synced = log_.sync(); !synced) return synced;
  return state_->save(checkpoint_at(progress_), committed_->checksums);
}

// Commits the held pages, with a row that says so.
Result<void> PageCopy::commit_file(const CopyProgress& next, const MetaChange& change) {
  OwnRow row = this->row();
  PageLayout after = layout();
  row.progress = next;
  row.log_base = log_base_;
  row.has_accounts |= change.accounts.has_value();
  if (change.membership) row.format = std::max(row.format, change.membership->format);
  if (pages_.has_batch()) {
    row.pages_digest = pages_.head().digest_after;
    row.sqlite_version = pages_.head().sqlite_version;
    after.pages = pages_.head().pages;
    after.own_page = pages_.head().own_page;
  }
  const std::string row_page = pages_.page_with(row, after);
  const bool has_new_schema = pages_.changes_schema();
  pages_.write_with_row(after, row_page);
  if (!log_.make_room(after.pages) && log_.is_large()) {
    // After this commit, the log could not be emptied any more, and would keep its space.
    release();
    if (auto shrunk = log_.shrink(); !shrunk) return shrunk;
    return fail(ErrorCode::disk_full, "The database has no room to grow.");
  }
  end_reading();
  pages_.commit_checked(after, row_page);
  if (log_.take_restart()) log_base_ = progress_.applied.index;
  committed_->row = std::move(row);
  committed_->layout = after;
  if (has_new_schema) {
    beside_.reset();
    file_.skip_new_schema();
  }
  return {};
}

void PageCopy::release() noexcept {
  pages_.release();
  is_writing_ = false;
  file_.rollback();
}

std::optional<std::string> PageCopy::find_outcome(const std::string& key) {
  if (!state_) return std::nullopt;
  return state_->database().find_outcome(key, progress_.elapsed_us);
}

std::uint64_t PageCopy::bytes_of_outcomes_above(std::size_t bytes) {
  const CopyProgress next = progress_after(progress_, {}, {.clock_us = unix_ms() * 1'000});
  return state_->database().bytes_of_outcomes_above(bytes, next.elapsed_us);
}

Checkpoint PageCopy::checkpoint_at(const CopyProgress& progress) const {
  Checkpoint checkpoint = checkpoint_of(row(), layout(), checksums());
  checkpoint.progress = progress;
  return checkpoint;
}

Result<std::uint64_t> PageCopy::flush() {
  // A write-ahead log from before was made durable when the files were opened.
  if (!needs_flush_ && distrust_.empty()) return checkpoint_index_;
  if (auto synced = log_.sync(); !synced) return fail(synced);
  if (!distrust_.empty()) return progress_.applied.index;
  const Result<void> saved = guarded([this] {
    const std::lock_guard lock(committed_->mutex);
    return state_->save(checkpoint_at(progress_), committed_->checksums);
  });
  if (saved) checkpoint_index_ = progress_.applied.index;
  needs_flush_ = !saved;
  // On a full disk, the log stays as long as it is.
  if (!saved && saved.error().code != ErrorCode::disk_full) return fail(saved);
  return checkpoint_index_;
}

Result<void> PageCopy::free_space() {
  if (is_writing_) return {};
  if (auto shrunk = log_.shrink(); !shrunk) return shrunk;
  return state_ ? state_->free_space() : Result<void>();
}

void PageCopy::empty_log() {
  [[maybe_unused]] const Result<void> emptied = log_.empty();
}

Result<void> PageCopy::check_health() {
  if (auto in_place = watch_.check_in_place(); !in_place) return in_place;
  if (auto trusted = check_trusted(); !trusted) return trusted;
  if (auto sound = state_->check_health(); !sound) return sound;
  return log_.is_huge() && !is_writing_ ? log_.work_off() : Result<void>();
}

}  // namespace quorate::pages
