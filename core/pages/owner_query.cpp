#include "core/pages/owner_query.hpp"

#include <utility>

#include "core/history/history_query.hpp"

namespace quorate {

Query page_owner_query() {
  return to_query(HistoryQuery{.wants_notes = true});
}

Result<PageOwner> page_owner_in(QueryResult result) {
  const Result<HistoryPage> page = history_page_in(std::move(result));
  if (!page) return fail(page);
  const auto note = page->notes.find(std::string(kOwnerNote));
  if (note == page->notes.end()) return PageOwner();
  std::optional<PageOwner> owner = decode_page_owner(note->second);
  if (!owner) return fail(ErrorCode::corrupt, "The database's owner cannot be read.");
  return std::move(*owner);
}

}  // namespace quorate
