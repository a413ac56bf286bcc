#include "server/history/position_stamp.hpp"

#include <algorithm>

#include "base/util/digest.hpp"
#include "core/history/last_entry_query.hpp"
#include "server/api/handler_tools.hpp"
#include "server/history/database_marks.hpp"

namespace quorate {
namespace {

constexpr std::size_t kStampDigits = 8;
constexpr std::chrono::seconds kStampPatience{5};

}  // namespace

std::string_view without_stamp(std::string_view mark) {
  return mark.substr(0, mark.size() - std::min(mark.size(), kStampDigits));
}

std::string stamped_mark(std::string_view mark, const HistoryBlock& block) {
  const std::string entry = std::string(mark) + ' ' + std::to_string(block.place.index) + ' ' +
                            std::to_string(block.time_us);
  return std::string(without_stamp(mark)) + to_string(digest_of(entry)).substr(0, kStampDigits);
}

boost::asio::awaitable<Result<std::string>> read_stamped_mark(const DatabaseAccess& access,
                                                              std::string mark,
                                                              std::uint64_t index) {
  const ReadOptions options{.consistency = ReadConsistency::local,
                            .min_index = index,
                            .deadline = deadline_after(kStampPatience)};
  const Result<HistoryPage> page = co_await read_history(access, last_entry_query(index), options);
  if (!page) co_return fail(page);
  co_return page->blocks.empty() ? mark : stamped_mark(mark, page->blocks.front());
}

boost::asio::awaitable<Result<bool>> is_own_mark(const DatabaseAccess& access,
                                                 const HistoryPage& head, std::string given,
                                                 std::uint64_t index) {
  const Result<std::string> mark = feed_mark(access);
  if (!mark) co_return fail(mark);
  if (given.empty() || given == *mark) co_return true;
  if (without_stamp(given) != without_stamp(*mark)) co_return false;
  if (index < head.oldest) co_return true;
  const bool is_past = co_await has_log_reached(access, head, index);
  if (!is_past) co_return false;
  const Result<std::string> own = co_await read_stamped_mark(access, *mark, index);
  if (!own) co_return fail(own);
  co_return *own == given;
}

}  // namespace quorate
