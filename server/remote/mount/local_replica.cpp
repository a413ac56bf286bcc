#include "server/remote/mount/local_replica.hpp"

#include <algorithm>
#include <limits>
#include <ranges>
#include <span>
#include <string>

#include "core/util/error_reason.hpp"

namespace quorate::mount {
namespace {

// In place of a frame: the database grows by a page that SQLite has not written.
constexpr std::uint32_t kNoFrame = std::numeric_limits<std::uint32_t>::max();

std::unexpected<Error> wal_is_lost(const std::string& why) {
  return fail(ErrorCode::corrupt, "The WAL cannot be followed: " + why + ".");
}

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

Result<void> LocalReplica::write_database(std::uint64_t at, std::string_view bytes) {
  const std::uint32_t page_bytes = database_.page_bytes();
  if (at % page_bytes != 0 || bytes.size() != page_bytes) return not_by_sqlite();
  const auto page = static_cast<PageNumber>(at / page_bytes + 1);
  if (!logged_checksums_.contains(common_checksum(page, bytes))) return not_by_sqlite();
  return database_.write(page, bytes);
}

Result<void> LocalReplica::resize_database(std::uint64_t size) {
  const std::uint64_t pages = size / database_.page_bytes();
  if (size % database_.page_bytes() != 0 || pages == 0 ||
      pages > std::uint64_t{database_.checksums().pages()} + checksums_.pages() + chain_.frames)
    return not_by_sqlite();
  // A checkpoint may cut off only what the WAL has.
  for (std::uint64_t page = pages + 1; page <= checksums_.pages(); ++page) {
    if (!logged_pages_.contains(static_cast<PageNumber>(page))) return not_by_sqlite();
  }
  return database_.resize(static_cast<PageNumber>(pages));
}

Result<std::optional<HeldCommit>> LocalReplica::write_wal(std::uint64_t at,
                                                          std::string_view bytes) {
  const std::uint64_t end = at + bytes.size();
  if (at < kWalHeaderBytes) {
    const std::optional<WalChain> header = chain_of_header(bytes);
    if (at != 0 || !header || header->page_bytes != database_.page_bytes()) return not_by_sqlite();
    if (auto restarted = restart_wal(); !restarted) return fail(restarted);
    chain_ = *header;
  } else if (written_end_ == 0) {
    if (auto follows = check_first_write(at); !follows) return fail(follows);
  } else if (at < chain_.end()) {
    return wal_is_lost("an accepted commit is being overwritten");
  }
  if (auto written = wal_.write(at, bytes); !written) return fail(written);
  // After pages have spilled, the commit ends with a second write of a frame's header.
  const bool is_rewrite = end < written_end_;
  written_end_ = std::max(written_end_, end);
  if (end == kWalHeaderBytes) return std::nullopt;
  const std::uint64_t last = (end - kWalHeaderBytes - 1) / chain_.frame_bytes();
  const bool ends_header = end == chain_.offset_of(last) + kFrameHeaderBytes;
  if (end != chain_.offset_of(last + 1) && !(ends_header && is_rewrite)) return std::nullopt;
  Result<std::optional<WalTransaction>> transaction = read_transaction(wal_, chain_, last);
  if (!transaction) return fail(transaction);
  if (!*transaction) return std::nullopt;
  if ((*transaction)->page_count == 0) return not_by_sqlite();
  return held_commit_of(std::move(**transaction));
}

// A writer begins behind the last commit that has been published.
Result<void> LocalReplica::check_first_write(std::uint64_t at) {
  if (chain_.page_bytes != 0 && at == chain_.end()) return {};
  if (!former_ || at != former_->chain.end())
    return wal_is_lost("a transaction does not follow the last commit");
  if (auto undone = take_back_last_commit(); !undone) return undone;
  return commit_was_unpublished();
}

Result<void> LocalReplica::restart_wal() {
  if (!is_checkpointed()) {
    if (former_) {
      if (auto undone = take_back_last_commit(); !undone) return undone;
      if (is_checkpointed()) return commit_was_unpublished();
    }
    return wal_is_lost("it restarts although the database file lacks some of its commits");
  }
  chain_ = {};
  former_.reset();
  logged_pages_ = std::unordered_set<PageNumber>();
  logged_checksums_ = std::unordered_set<std::uint64_t>();
  written_end_ = 0;
  return {};
}

Result<void> LocalReplica::resize_wal(std::uint64_t size) {
  if (size == 0) {
    if (auto restarted = restart_wal(); !restarted) return restarted;
  } else if (size < chain_.end() || size > wal_.size()) {
    return not_by_sqlite();
  }
  return wal_.resize(size);
}

HeldCommit LocalReplica::held_commit_of(WalTransaction transaction) const {
  HeldCommit commit{.pages = std::move(transaction.pages),
                    .page_count = transaction.page_count.value_or(checksums_.pages()),
                    .digest_before = checksums_.digest(),
                    .digest_after = checksums_.digest(),
                    .end = transaction.end};
  std::vector<WalPage>& pages = commit.pages;
  for (; !pages.empty() && pages.back().page > commit.page_count; pages.pop_back())
    commit.cut_off.push_back(pages.back().checksum);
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
    const std::uint64_t at = commit.end.offset_of(wanted.frame) + kFrameHeaderBytes;
    if (auto read = wal_.read(at, commit.end.page_bytes, page.bytes); !read) return fail(read);
  }
  page.bytes.resize(commit.end.page_bytes);
  make_common({}, page.number, page.bytes);
  return page;
}

void LocalReplica::accept(const HeldCommit& commit) {
  Former former{.chain = std::exchange(chain_, commit.end), .page_count = checksums_.pages()};
  for (PageNumber page = checksums_.pages(); page > commit.page_count; --page)
    former.checksums.emplace_back(page, checksums_.of(page));
  checksums_.truncate(commit.page_count);
  for (const WalPage& each : commit.pages) {
    former.checksums.emplace_back(each.page, checksums_.of(each.page));
    checksums_.set(each.page, each.checksum);
    logged_pages_.insert(each.page);
    logged_checksums_.insert(each.checksum);
  }
  logged_checksums_.insert(commit.cut_off.begin(), commit.cut_off.end());
  former_ = std::move(former);
}

std::vector<PageNumber> LocalReplica::last_pages() const {
  if (!former_) return {};
  const auto pages = std::views::keys(former_->checksums);
  return {pages.begin(), pages.end()};
}

// The cluster has it all the same, so it will arrive like another host's.
Result<void> LocalReplica::take_back_last_commit() {
  if (!former_) return {};
  if (auto spoiled = spoil_last_frame(chain_); !spoiled) return spoiled;
  for (const auto& [page, checksum] : former_->checksums) checksums_.set(page, checksum);
  checksums_.truncate(former_->page_count);
  chain_ = former_->chain;
  former_.reset();
  return {};
}

Result<void> LocalReplica::spoil_last_frame(const WalChain& end) {
  const Result<void> written =
      wal_.write(end.offset_of(end.frames - 1), std::string(kFrameHeaderBytes, '\0'));
  return written ? written : wal_is_lost(written.error().message);
}

}  // namespace quorate::mount
