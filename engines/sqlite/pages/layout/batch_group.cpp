#include "engines/sqlite/pages/layout/batch_group.hpp"

#include <map>

#include "engines/common/value_digest.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"

namespace quorate::pages {
namespace {

// Runs are patched in order, so those of later batches simply follow.
struct GroupedPage {
  std::uint64_t checksum = 0;
  bool is_new = false;
  std::string runs = {};
};

void add_to_group(PageChangesReader& change, std::map<PageNumber, GroupedPage>& pages) {
  while (change.next()) {
    GroupedPage& page = pages[change.page()];
    if (change.is_new()) page = {.is_new = true};
    page.checksum = change.checksum();
    page.runs += change.runs();
  }
  pages.erase(pages.upper_bound(change.head().pages), pages.end());
}

}  // namespace

CopyProgress progress_after(const CopyProgress& before, Position position,
                            const MetaChange& change) {
  ClusterMeta next = meta_of(before);
  next.applied = position;
  if (change.clock_us != 0) pass_time(next, change.clock_us);
  next.mode = change.mode.value_or(next.mode);
  return progress_of(next);
}

std::optional<GroupCommitter::BatchSize> size_of_groupable(std::string_view changes,
                                                           const PageLayout& layout,
                                                           std::uint32_t sqlite_version) {
  if (layout.policy().has_own_table || !are_uncompressed_changes(changes)) return std::nullopt;
  PageChangesReader change(changes);
  const ChangesHead& head = change.head();
  if (!head.is_last || !change.history().empty() || head.sqlite_version != sqlite_version)
    return std::nullopt;
  GroupCommitter::BatchSize size{.database_bytes = std::uint64_t{head.pages} * layout.page_bytes,
                                 .is_resized = head.pages != layout.pages};
  while (change.next()) size.written_bytes += layout.page_bytes;
  return size.written_bytes == 0 ? std::nullopt : std::optional(size);
}

BatchGroup group_of(const CopyProgress& before, std::span<const CommittedBatch> batches) {
  BatchGroup group{.after = before};
  ChangesHead head = PageChangesReader(batches.front().changes).head();
  head.digest_after = head.digest_before;
  std::map<PageNumber, GroupedPage> pages;
  ValueDigest digest;
  for (const CommittedBatch& batch : batches) {
    PageChangesReader change(batch.changes);
    if (change.head().digest_before != head.digest_after)
      throw_damage("a log entry does not build on the one before it");
    head.digest_after = group.digests.emplace_back(change.head().digest_after);
    head.pages = change.head().pages;
    add_to_group(change, pages);
    digest.reset();
    digest.add_blob(batch.changes);
    group.after = progress_after(group.after, batch.position, batch.change);
    group.after.digest = chain(group.after.digest, digest.finish());
    for (const KeyedOutcome& outcome : batch.change.outcomes)
      group.change.outcomes.emplace_back(outcome).keep_us += group.after.elapsed_us;
  }
  for (KeyedOutcome& outcome : group.change.outcomes) outcome.keep_us -= group.after.elapsed_us;
  PageChangesWriter changes;
  for (const auto& [number, page] : pages)
    changes.add_runs(number, page.checksum, page.is_new, page.runs);
  group.changes = changes.take(head, {});
  return group;
}

}  // namespace quorate::pages
