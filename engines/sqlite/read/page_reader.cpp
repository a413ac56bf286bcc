#include "engines/sqlite/read/page_reader.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "base/util/error_reason.hpp"
#include "engines/sqlite/pages/history/mount_notes.hpp"

namespace quorate {

PageReader::PageReader(std::shared_ptr<pages::CommittedCopy> copy) : copy_(std::move(copy)) {}

Result<QueryResult> PageReader::read(const PageQuery& query) {
  std::unique_lock lock(copy_->mutex);
  if (!copy_->is_level) {
    return fail(ErrorCode::node_unavailable, ErrorReason::database_not_open,
                "The database is in the middle of an entry. Retry shortly.");
  }
  if (!epoch_) {
    pages::StateDatabase state(pages::state_file_of(copy_->file),
                               pages::StateDatabase::Access::read);
    pages::HistoryStore store(state.database());
    epoch_ = pages::stored_epoch(store, copy_->row.cluster_id);
  }
  PageReply reply{.epoch = *epoch_};
  const Chosen chosen = describe(query, reply);
  const pages::PageLayout layout = copy_->layout;
  const std::uint64_t index = copy_->row.progress.applied.index;
  if (chosen.empty()) return to_rows(reply, index);
  try {
    if (!file_) file_.emplace(copy_->file, pages::PageFile::Access::read);
    // The first read of a transaction determines what it sees.
    file_->read(1, first_page_);
    lock.unlock();
    read_chosen(chosen, layout, reply);
    file_->end_reading();
  } catch (...) {
    file_.reset();
    throw;
  }
  return to_rows(reply, index);
}

PageReader::Chosen PageReader::describe(const PageQuery& query, PageReply& reply) {
  const pages::Checksums& checksums = copy_->checksums;
  reply.digest = checksums.digest();
  reply.page_bytes = copy_->layout.page_bytes;
  reply.page_count = copy_->layout.pages;
  reply.changed = copy_->recent.between(query.since.value_or(reply.digest), reply.digest);
  if (!query.since) reply.changed.reset();
  for (std::uint64_t page = query.checksums_from;
       page != 0 && page <= reply.page_count && reply.checksums.size() < kMostChecksumsInReply;
       ++page)
    reply.checksums.push_back(checksums.of(static_cast<PageNumber>(page)));
  Chosen chosen;
  const auto choose = [&](const std::vector<PageNumber>& pages) {
    for (const PageNumber page : pages) {
      if (chosen.size() * reply.page_bytes >= kPageMessageBytes) return;
      if (page != 0 && page <= reply.page_count) chosen.emplace_back(page, checksums.of(page));
    }
  };
  choose(query.wanted);
  if (reply.changed) choose(*reply.changed);
  std::ranges::sort(chosen);
  chosen.erase(std::ranges::unique(chosen).begin(), chosen.end());
  return chosen;
}

void PageReader::read_chosen(const Chosen& chosen, const pages::PageLayout& layout,
                             PageReply& reply) {
  for (const auto& [number, checksum] : chosen) {
    std::string& bytes =
        reply.pages.emplace_back(NumberedPage{.number = number, .bytes = {}}).bytes;
    file_->read(number, bytes);
    pages::make_common(layout, number, bytes);
    if (pages::checksum_of(number, bytes) != checksum) pages::throw_damaged_page(number);
  }
}

}  // namespace quorate
