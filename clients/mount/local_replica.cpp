#include "clients/mount/local_replica.hpp"

#include <algorithm>
#include <limits>
#include <ranges>
#include <span>

#include "base/util/error_reason.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {
namespace {

// In place of a frame: the database grows by a page that SQLite has not written.
constexpr std::uint32_t kNoFrame = std::numeric_limits<std::uint32_t>::max();
// SQLITE_FCNTL_CHUNK_SIZE makes the file longer than the database.
constexpr std::uint64_t kMostSpareBytes = 1UL << 30U;

std::unexpected<Error> commit_was_unpublished() {
  return fail(ErrorCode::precondition_failed, ErrorReason::pages_stale,
              "The transaction has not seen the commit before it, whose writer has failed.");
}

}  // namespace

std::unexpected<Error> not_by_sqlite() {
  return fail(ErrorCode::not_permitted,
              "Only SQLite may write to these files. To bring in a database file, use `quorate db "
              "create NAME --file FILE --for-mount`.");
}

bool LocalReplica::is_checkpointed() const {
  return std::ranges::all_of(logged_pages_, [this](PageNumber page) {
    return page > checksums_.pages() || database_.checksums().of(page) == checksums_.of(page);
  });
}

Result<void> LocalReplica::check_recovery() const {
  if (!has_had_commit_ || !obeys(MountRule::end_at_recovery)) return {};
  return wal_is_lost("its index is damaged");
}

Result<void> LocalReplica::write_database(std::uint64_t at, std::string_view bytes) {
  const auto page = static_cast<PageNumber>(at / layout_.page_bytes + 1);
  const pages::Checksums& stored = database_.checksums();
  // That is how SQLite extends a file in advance.
  if (bytes == std::string_view("\0", 1)) {
    if (at >= database_.file().size()) return resize_database(at + 1);
    if (stored.of(page) == database_.empty_checksum(page)) return {};
  }
  if (at % layout_.page_bytes != 0 || bytes.size() != layout_.page_bytes ||
      at / layout_.page_bytes >= kNoFrame ||
      (!logged_checksums_.contains(common_checksum(page, bytes)) &&
       obeys(MountRule::only_accepted_pages)))
    return not_by_sqlite();
  return database_.write(page, bytes);
}

Result<void> LocalReplica::resize_database(std::uint64_t size) {
  const std::uint64_t needed = (checksums_.pages() + frames_.size()) * layout_.page_bytes;
  if (size == 0 || size > std::max(database_.file().size(), needed + kMostSpareBytes))
    return not_by_sqlite();
  const std::uint64_t pages = (size + layout_.page_bytes - 1) / layout_.page_bytes;
  // A checkpoint may cut off only what the WAL has.
  for (std::uint64_t page = size / layout_.page_bytes + 1; page <= checksums_.pages(); ++page) {
    if (!logged_pages_.contains(static_cast<PageNumber>(page))) return not_by_sqlite();
  }
  return database_.resize(static_cast<PageNumber>(pages));
}

Result<std::string> LocalReplica::read_wal(std::uint64_t at, std::size_t size) const {
  std::string bytes;
  if (auto read = wal_.read(at, size, bytes); !read) return fail(read);
  if (size != layout_.page_bytes || at < format::kWalHeaderBytes || at >= accepted_end())
    return bytes;
  const WalPage& frame = frames_[layout_.frame_at(at)];
  if (at != layout_.offset_of(frame.frame) + format::kFrameHeaderBytes ||
      (bytes.size() == size && common_checksum(frame.page, bytes) == frame.checksum))
    return bytes;
  return wal_is_lost("page " + std::to_string(frame.page) + " does not match its checksum");
}

Result<std::optional<HeldCommit>> LocalReplica::write_wal(std::uint64_t at,
                                                          std::string_view bytes) {
  const format::WalWrite write{.at = at, .bytes = bytes};
  if (auto fits = check_wal_write(write); !fits) return fail(fits);
  if (auto written = wal_.write(at, bytes); !written) return fail(written);
  writer_.frames.note(write);
  if (!obeys(MountRule::find_commits)) return std::nullopt;
  Result<std::vector<WalPage>> frames = writer_.frames.take_commit(wal_, frames_.size());
  if (!frames) return fail(frames);
  if (frames->empty()) return std::nullopt;
  const Result<PageNumber> page_count = page_count_after(*frames);
  if (!page_count) return fail(page_count);
  return held_commit_of(std::move(*frames), *page_count);
}

Result<void> LocalReplica::check_wal_write(const format::WalWrite& write) {
  if (write.at == 0 && write.bytes.size() >= format::kWalHeaderBytes &&
      !format::is_wal_header(write.bytes, layout_))
    return not_by_sqlite();
  if (write.at < format::kWalHeaderBytes)
    return writer_.frames.is_within_wal_header() ? Result<void>() : restart_wal();
  if (write.at >= accepted_end() || !obeys(MountRule::follow_last_commit)) return {};
  if (writer_.has_committed) return check_only_checksums_change(write);
  // A writer appends to the last commit that has been published.
  if (!former_ || write.at < layout_.offset_of(former_->frames))
    return wal_is_lost("a transaction does not follow the last commit");
  if (auto undone = take_back_last_commit(); !undone) return undone;
  return writer_.is_helper ? Result<void>() : commit_was_unpublished();
}

Result<void> LocalReplica::check_only_checksums_change(const format::WalWrite& write) const {
  const ByteRange accepted = write.range().within({.begin = 0, .end = accepted_end()});
  std::string bytes;
  if (auto read = wal_.read(write.at, accepted.size(), bytes); !read) return read;
  const format::WalWrite present{.at = write.at, .bytes = bytes};
  for (const std::uint64_t frame : layout_.frames_in(accepted)) {
    for (const ByteRange part :
         {layout_.part_of(frame, 0, format::kFrameMeaningBytes), layout_.page_of(frame)}) {
      if (write.into(part) != present.into(part))
        return wal_is_lost("an accepted commit is being overwritten");
    }
  }
  return {};
}

Result<void> LocalReplica::restart_wal() {
  if (!is_checkpointed() && obeys(MountRule::restart_when_checkpointed)) {
    if (auto undone = take_back_last_commit(); !undone) return undone;
    if (!is_checkpointed())
      return wal_is_lost("it restarts although the database file lacks some of its commits");
    if (!writer_.is_helper) return commit_was_unpublished();
  }
  frames_ = std::vector<WalPage>();
  former_.reset();
  logged_pages_ = std::unordered_set<PageNumber>();
  logged_checksums_ = std::unordered_set<std::uint64_t>();
  begin_writer(writer_.is_helper);
  return {};
}

Result<void> LocalReplica::resize_wal(std::uint64_t size) {
  if (size == 0) {
    if (auto restarted = restart_wal(); !restarted) return restarted;
  } else if (size < accepted_end() || size > wal_.size()) {
    return not_by_sqlite();
  }
  return wal_.resize(size);
}

// The size in a commit frame can be too large, so page 1 decides.
Result<PageNumber> LocalReplica::page_count_after(const std::vector<WalPage>& frames) const {
  const auto found =
      std::ranges::find(frames.rbegin(), frames.rend(), PageNumber{1}, &WalPage::page);
  if (found == frames.rend()) return checksums_.pages();
  std::string field;
  const std::uint64_t at = layout_.page_of(found->frame).begin + format::kPageCountField;
  if (auto read = wal_.read(at, sizeof(PageNumber), field); !read) return fail(read);
  if (field.size() != sizeof(PageNumber) || format::field_at(field, 0) == 0)
    return wal_is_lost("a commit leaves no page");
  return format::field_at(field, 0);
}

HeldCommit LocalReplica::held_commit_of(std::vector<WalPage> frames, PageNumber page_count) const {
  HeldCommit commit{.frames = std::move(frames),
                    .page_count = page_count,
                    .digest_before = checksums_.digest(),
                    .digest_after = checksums_.digest()};
  commit.pages = last_frames_of(commit.frames, commit.page_count);
  std::vector<WalPage>& pages = commit.pages;
  const std::size_t written = pages.size();
  for (PageNumber page = commit.page_count; page > checksums_.pages(); --page) {
    if (!std::ranges::binary_search(std::span(pages).first(written), page, {}, &WalPage::page))
      pages.push_back(
          {.page = page, .frame = kNoFrame, .checksum = database_.empty_checksum(page)});
  }
  if (pages.size() != written) std::ranges::sort(pages, {}, &WalPage::page);
  for (const WalPage& each : pages) commit.digest_after += each.checksum - checksums_.of(each.page);
  for (PageNumber page = checksums_.pages(); page > commit.page_count; --page)
    commit.digest_after -= checksums_.of(page);
  return commit;
}

Result<NumberedPage> LocalReplica::read_page(const HeldCommit& commit, std::size_t place) const {
  const WalPage& wanted = commit.pages.at(place);
  NumberedPage page{.number = wanted.page, .bytes = {}};
  if (wanted.frame != kNoFrame) {
    const std::uint64_t at = layout_.offset_of(wanted.frame) + format::kFrameHeaderBytes;
    if (auto read = wal_.read(at, layout_.page_bytes, page.bytes); !read) return fail(read);
  }
  page.bytes.resize(layout_.page_bytes);
  pages::make_common({}, page.number, page.bytes);
  return page;
}

void LocalReplica::accept(const HeldCommit& commit) {
  Former former{.frames = frames_.size(), .page_count = checksums_.pages()};
  for (PageNumber page = checksums_.pages(); page > commit.page_count; --page)
    former.checksums.emplace_back(page, checksums_.of(page));
  checksums_.truncate(commit.page_count);
  for (const WalPage& each : commit.pages) {
    former.checksums.emplace_back(each.page, checksums_.of(each.page));
    checksums_.set(each.page, each.checksum);
    logged_pages_.insert(each.page);
  }
  for (const WalPage& each : commit.frames) logged_checksums_.insert(each.checksum);
  frames_.insert(frames_.end(), commit.frames.begin(), commit.frames.end());
  former_ = std::move(former);
  has_had_commit_ = writer_.has_committed = true;
}

std::vector<PageNumber> LocalReplica::last_pages() const {
  if (!former_) return {};
  const auto pages = std::views::keys(former_->checksums);
  return {pages.begin(), pages.end()};
}

// The cluster has it all the same, so it will arrive like another host's.
Result<void> LocalReplica::take_back_last_commit() {
  if (!former_) return {};
  if (auto spoiled = spoil(frames_.at(former_->frames)); !spoiled) return spoiled;
  for (const auto& [page, checksum] : former_->checksums) checksums_.set(page, checksum);
  checksums_.truncate(former_->page_count);
  frames_.resize(former_->frames);
  former_.reset();
  return {};
}

Result<void> LocalReplica::spoil(const WalPage& frame) {
  const Result<void> written =
      wal_.write(layout_.offset_of(frame.frame), std::string(format::kFrameHeaderBytes, '\0'));
  return written ? written : wal_is_lost(written.error().message);
}

}  // namespace quorate::mount
