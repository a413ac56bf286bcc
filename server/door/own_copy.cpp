#include "server/door/own_copy.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "engines/sqlite/import/snapshot_file.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/door/files/file_steps.hpp"
#include "server/door/rows/cluster_meta.hpp"

namespace quorate::door {
namespace {

// A snapshot that the node had fetched replaces its log too, unless that has the same entry.
Result<void> continue_log_at_snapshot(const NodeConfig& node, LogStore& log) {
  const std::filesystem::path file = node.log + ".snapshot";
  if (!std::filesystem::exists(file)) return {};
  const auto read_meta = [&]() -> Result<ClusterMeta> {
    if (has_state(file)) return read_snapshot_meta(file);
    SQLite::Database rows = open_for_reading(file, true);
    std::optional<ClusterMeta> meta = load_meta(rows);
    if (!meta) return fail(ErrorCode::corrupt, "Its snapshot belongs to no cluster.");
    return std::move(*meta);
  };
  const Result<ClusterMeta> meta = attempt(read_meta);
  if (!meta) return fail(meta);
  const Result<StoredLog> own = log.load();
  if (!own) return fail(own);
  if (meta->applied.index <= own->base.index) return {};
  if (meta->applied.index <= own->last_index) {
    const auto same = log.read(meta->applied.index, meta->applied.index, 1);
    if (!same) return fail(same);
    if (same->front().term == meta->applied.term) return {};
  }
  return log.install(meta->applied, meta->membership);
}

}  // namespace

Result<OwnCopy> OwnCopy::open(const StoredNode& node, LogStore& log) {
  OwnCopy copy(node);
  if (!node.has_rows()) return copy;
  if (std::filesystem::exists(node.config.database + ".quarantined"))
    copy.kind_ = MainKind::doubted_rows;
  const Member* self = node.membership.find(node.config.id);
  const bool is_preferred = self != nullptr ? self->preferred : node.config.preferred_leader;
  ClusterMeta own;
  own.node_id = node.config.id;
  own.role = is_preferred ? "master" : "backup";
  // The rows are compared and replaced, whoever has changed them.
  forget_closed(node.config);
  Result<void> usable = continue_log_at_snapshot(node.config, log);
  auto rows = usable ? RowReplay::open(node.config.database, node.config.log, std::move(own))
                     : fail(usable);
  if (!rows) usable = fail(rows);
  if (rows) copy.rows_ = std::move(*rows);
  copy.notice_pages();
  if (copy.rows_) {
    copy.taken_ = copy.rows_->meta().applied.index;
    usable = copy.rows_->check_health();
  }
  if (!usable) usable = copy.give_up(usable.error());
  if (!usable) return fail(usable);
  return copy;
}

std::optional<Position> OwnCopy::applied() const {
  return rows_ ? std::optional(rows_->meta().applied) : std::nullopt;
}

Result<bool> OwnCopy::follow(LogAgreement& log, Index commit) {
  if (!rows_ || taken_ >= commit) return true;
  const Result<std::vector<Entry>> entries = log.read(taken_ + 1, commit);
  Result<void> done = entries ? Result<void>() : fail(entries);
  for (std::size_t i = 0; done && rows_ && i < entries->size(); ++i) {
    const Entry& entry = (*entries)[i];
    taken_ = entry.index;
    done = rows_->add(entry);
    if (done) notice_pages();
  }
  if (!done) done = give_up(done.error());
  if (!done) return fail(done);
  return !rows_ || taken_ >= commit;
}

Result<ReportedCopy> OwnCopy::report(bool compares) {
  if (rows_ && compares && !digest_) {
    Result<ContentDigest> digest = rows_->digest_rows();
    if (digest) {
      digest_ = std::move(*digest);
    } else if (auto left = give_up(digest.error()); !left) {
      return fail(left);
    }
  }
  return ReportedCopy{.kind = kind_, .rows = digest_.value_or(ContentDigest())};
}

Result<void> OwnCopy::finish() {
  if (kind_ == MainKind::none || kind_ == MainKind::pages) return {};
  rows_.reset();
  // Its replacement is fetched, so a snapshot of rows has no use either.
  if (auto removed = system_disk().remove(node_.log + ".snapshot"); !removed) return removed;
  return set_database_aside(
      node_, {.code = ErrorCode::corrupt, .message = "Its rows could not follow the upgrade."});
}

Result<void> OwnCopy::give_up(const Error& error) {
  if (is_failure_of_disk(error)) return fail(error);
  spdlog::error("node {} cannot use its rows at entry {}, and needs another node's: {}", node_.id,
                taken_, error.message);
  rows_.reset();
  kind_ = MainKind::unusable_rows;
  return {};
}

void OwnCopy::notice_pages() {
  if (!rows_ || !rows_->has_pages()) return;
  rows_.reset();
  kind_ = MainKind::pages;
  remove_quarantine_marker(node_);
}

}  // namespace quorate::door
