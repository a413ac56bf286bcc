#include "server/door/rows/row_replay.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "base/files/file.hpp"
#include "base/files/links.hpp"
#include "core/replica/replica_restore.hpp"
#include "core/storage/snapshot_files.hpp"
#include "core/storage/unused_path.hpp"
#include "core/wire/outcome_codec.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/import/database_copy.hpp"
#include "engines/sqlite/import/foreign_database.hpp"
#include "engines/sqlite/import/snapshot_file.hpp"
#include "engines/sqlite/schema/schema.hpp"
#include "server/door/files/file_steps.hpp"
#include "server/door/rows/row_copy.hpp"

namespace quorate::door {
namespace {

// Earlier releases store this with the switch, and the states of all nodes must be equal.
KeyedOutcome outcome_of_switch(const RestoreEnd& end, const WriteReceipt& receipt) {
  constexpr std::int64_t kHourUs = 3'600'000'000;
  return {.key = "\nswitched",
          .keep_us = kHourUs,
          .bytes = encode(KeptOutcome{.request = {.low = end.last_write}, .receipt = receipt})};
}

ContentDigest digest_without_faults(SQLite::Database& database) {
  ContentDigest content = digest_content(database);
  content.tables.erase(std::string(kFaults));
  return content;
}

}  // namespace

RowReplay::RowReplay(std::filesystem::path database, std::filesystem::path log, ClusterMeta own)
    : database_(std::move(database)),
      log_(std::move(log)),
      own_(std::move(own)),
      snapshots_(open_snapshot_files(log_)) {}

RowReplay::~RowReplay() = default;

Result<std::unique_ptr<RowReplay>> RowReplay::open(const std::filesystem::path& database,
                                                   const std::filesystem::path& log,
                                                   ClusterMeta own) {
  std::unique_ptr<RowReplay> replay(new RowReplay(database, log, std::move(own)));
  if (auto opened = attempt([&] { return replay->reopen(); }); !opened) return fail(opened);
  return replay;
}

const ClusterMeta& RowReplay::meta() const {
  return copy_->meta();
}

Result<void> RowReplay::add(const Entry& entry) {
  return attempt([&]() -> Result<void> {
    if (entry.kind == EntryKind::batch) return add_part(entry);
    copy_->release();
    batch_.reset();
    if (entry.kind == EntryKind::restore) return add_restore(entry);
    const Result<MetaChange> change = meta_change_of(entry);
    return change ? copy_->commit_at(entry.position(), *change) : fail(change);
  });
}

Result<void> RowReplay::add_part(const Entry& entry) {
  Result<BatchRecord> part = decode_batch(*entry.payload);
  if (!part) return fail(part);
  if (!part->has_rows) return fail(ErrorCode::corrupt, "The entry has pages, and the copy rows.");
  if (part->part == 0) {
    copy_->release();
    batch_.emplace(*part);
  }
  if (!batch_ || !batch_->continues_with(*part)) return skip_stray_part(*part);
  batch_->take(*part);
  batch_->cut += part->changes;
  if (part->is_cut) return {};
  if (auto applied = copy_->apply(std::exchange(batch_->cut, {})); !applied || !part->is_last)
    return applied;
  const MetaChange change{
      .clock_us = part->clock_us,
      .outcomes = keyed_outcomes_of(batch_->transactions, part->mode, entry.position())};
  batch_.reset();
  return copy_->commit_at(entry.position(), change);
}

Result<void> RowReplay::add_restore(const Entry& entry) {
  const Result<RestoreRecord> record = decode_restore(*entry.payload);
  if (!record) return fail(record);
  if (record->end) return replace(entry, *record->end);
  if (record->bytes.empty()) {
    snapshots_->drop_replacement();
  } else if (auto written = snapshots_->write_replacement(*record); !written) {
    return written;
  }
  return copy_->commit_at(entry.position(), {});
}

Result<void> RowReplay::replace(const Entry& entry, const RestoreEnd& end) {
  const Result<bool> is_whole = snapshots_->has_replacement(end);
  if (!is_whole) return fail(is_whole);
  if (!*is_whole || !end.is_of_rows())
    return fail(ErrorCode::corrupt, "It restores a file that this copy cannot take.");
  ClusterMeta next = meta();
  next.applied = entry.position();
  const WriteReceipt receipt{.index = entry.index, .term = entry.term, .mode = next.mode};
  const std::filesystem::path prepared = with_suffix(log_, ".replacement-snapshot");
  remove_database(prepared);
  std::filesystem::copy_file(with_suffix(log_, ".replacement"), prepared);
  std::filesystem::resize_file(prepared, end.total_bytes);
  if (end.is_switch) {
    if (auto kept = keep_if_different(prepared); !kept) return kept;
    add_state(prepared, next, {outcome_of_switch(end, receipt)});
  } else {
    next.digest = chain(next.digest, end.digest);
    throw_if_failed(mark_as_row_snapshot(prepared, next, outcomes_of_restore(end, receipt)));
  }
  return install(prepared);
}

// Each node compares for itself, because it may have missed the leader's choice. The database stays
// in place, so a restart repeats this step.
Result<void> RowReplay::keep_if_different(const std::filesystem::path& base) {
  const bool is_only_copy =
      std::ranges::count(meta().membership.members, false, &Member::witness) == 1;
  if (own_.node_id.empty() || is_only_copy) return {};
  Result<ContentDigest> own = digest_rows();
  if (!own) return fail(own);
  own->tables.erase("_cluster_keys");
  SQLite::Database chosen = open_without_log(base);
  if (*own == digest_without_faults(chosen)) return {};
  const std::filesystem::path kept = unused_path(database_.string() + ".before-upgrade");
  const auto write = [this](const std::filesystem::path& to) {
    create_database(to);
    keep_private(to);
    return copy_rows(database_, to);
  };
  if (auto copied = copy_database(database_, kept, write); !copied) return fail(copied);
  spdlog::warn("the rows of node {} differ from those that all nodes get, and are kept in {}",
               own_.node_id, kept.string());
  return {};
}

void RowReplay::add_state(const std::filesystem::path& base, const ClusterMeta& meta,
                          const std::vector<KeyedOutcome>& outcomes) {
  const auto all_outcomes = [&](const pages::OutcomeSink& take) {
    copy_->for_each_outcome(take);
    for (const KeyedOutcome& each : outcomes)
      take({.key = each.key, .expires_us = meta.elapsed_us + each.keep_us, .bytes = each.bytes});
  };
  add_state_to_base(base, meta, all_outcomes, [](const pages::HistorySink&) {}, kMainPolicy);
}

Result<void> RowReplay::install(const std::filesystem::path& prepared) {
  throw_if_failed(sync_file(prepared));
  throw_if_failed(quorate::rename_durably(prepared, with_suffix(log_, ".snapshot")));
  copy_->empty_log();
  copy_.reset();
  return reopen();
}

// The snapshot goes last, because it makes a restart repeat these steps.
Result<void> RowReplay::reopen() {
  if (const auto snapshot = snapshots_->completed()) {
    const std::filesystem::path target = link_target(database_);
    const std::filesystem::path next = with_suffix(target, ".restore");
    remove_database(next);
    std::filesystem::copy_file(*snapshot, next);
    if (has_state(next)) {
      adopt_snapshot(next, own_, kMainPolicy);
    } else if (auto adopted = adopt_row_snapshot(next, own_); !adopted) {
      return adopted;
    }
    keep_private(next);
    throw_if_failed(sync_file(next));
    // SQLite would apply the former WAL to the new file.
    for (const char* suffix : {"-wal", "-shm", "-journal"})
      std::filesystem::remove(with_suffix(target, suffix));
    remove_database(pages::state_file_of(database_));
    throw_if_failed(sync_directory(directory_of(target)));
    throw_if_failed(quorate::rename_durably(next, target));
    throw_if_failed(snapshots_->remove_completed());
  }
  if (!has_state(database_)) copy_ = std::make_unique<RowCopy>(database_);
  return {};
}

Result<void> RowReplay::check_health() {
  return attempt([this] { return copy_->check_health(); });
}

Result<ContentDigest> RowReplay::digest_rows() {
  return attempt([this]() -> Result<ContentDigest> {
    Connection reading(database_, Connection::Access::read);
    reading.database().exec("BEGIN");
    if (auto sound = check_for_damage(reading.database()); !sound) return fail(sound);
    return digest_without_faults(reading.database());
  });
}

Result<void> RowReplay::make_base(const std::filesystem::path& target) {
  return attempt([&]() -> Result<void> {
    remove_database(target);
    const auto write = [this](const std::filesystem::path& to) { return copy_rows(database_, to); };
    if (auto copied = copy_database(database_, target, write); !copied) return fail(copied);
    if (auto plain = make_plain(target); !plain) return plain;
    return accept_database(target, kMainPolicy);
  });
}

Result<void> RowReplay::switch_alone() {
  copy_->release();
  const std::filesystem::path base = with_suffix(log_, ".replacement-snapshot");
  if (auto made = make_base(base); !made) return made;
  return attempt([&] {
    add_state(base, meta(), {});
    return install(base);
  });
}

}  // namespace quorate::door
