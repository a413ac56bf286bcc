#include "server/history/backward_scan.hpp"

#include <limits>
#include <ranges>
#include <utility>
#include <vector>

#include "base/util/whole_number.hpp"
#include "core/history/history_time.hpp"
#include "core/history/table_lineage.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/history/change_json.hpp"
#include "server/history/database_marks.hpp"
#include "server/history/feed_position.hpp"

namespace quorate {
namespace {

constexpr std::uint64_t kUsualListed = 100;
constexpr std::uint64_t kMostListed = 1'000;
// Other connections wait while one page is decoded.
constexpr std::size_t kScanPageBytes = 256UL * 1024;
// A response ends early once it has looked through, or holds, this much.
constexpr std::size_t kMostScannedBytes = 256UL * 1024 * 1024;
constexpr std::size_t kMostListedBytes = 8UL * 1024 * 1024;

// A transaction's index, and its number within that entry, from 1, as in a feed's position.
using TransactionPlace = std::pair<std::uint64_t, std::uint64_t>;

Result<TransactionPlace> read_before(const HttpRequest& request, std::string_view mark) {
  const std::string* const given = request.find_query("before");
  if (given == nullptr) return TransactionPlace(std::numeric_limits<std::int64_t>::max(), 0);
  if (auto own = check_list_mark(mark_in(*given), mark, "before"); !own) return fail(own);
  if (const auto position = parse_feed_position(*given))
    return TransactionPlace(position->index(), position->transactions);
  return fail(ErrorCode::malformed_request,
              "before must be an index, or the next_before of the previous page.");
}

Result<std::uint64_t> read_limit(const HttpRequest& request) {
  const std::string* const text = request.find_query("limit");
  const std::uint64_t limit =
      text == nullptr ? kUsualListed : whole_number<std::uint64_t>(*text).value_or(0);
  if (limit >= 1 && limit <= kMostListed) return limit;
  return fail(ErrorCode::malformed_request,
              "limit must be a number from 1 to " + std::to_string(kMostListed) + ".");
}

class BackwardList {
 public:
  BackwardList(const Listing& listing, const SharedValue<Rights>& rights, TransactionPlace before,
               std::uint64_t limit, IntegerStyle integers, std::string mark)
      : listing_(listing),
        rights_(rights),
        reached_(before),
        left_(limit),
        integers_(integers),
        mark_(std::move(mark)) {}

  // Blocks must come newest first. Returns false if one is malformed.
  bool take(const HistoryBlock& block, const HistorySettings& settings);
  // Lists the transaction that is half read, unless its beginning has expired meanwhile.
  void finish_transaction(std::uint64_t oldest = 0);
  bool is_full() const { return !open_ && (left_ == 0 || items_.size() >= kMostListedBytes); }
  // No transaction is half read, and at least one has been passed.
  bool can_end() const { return !open_ && has_moved_; }
  std::string body(bool has_more, std::uint64_t index, std::uint64_t withheld) const;

 private:
  struct Part {
    TransactionPlace place;
    std::int64_t time_us = 0;
    std::string id = {};
    std::string user = {};
    bool is_continued = false;
    // Null for a restore.
    std::unique_ptr<TransactionSummary> summary = {};
  };

  void take_part(Part part);

  const Listing& listing_;
  const SharedValue<Rights>& rights_;
  // Everything from here on has been listed or passed.
  TransactionPlace reached_;
  bool has_moved_ = false;
  std::uint64_t left_;
  IntegerStyle integers_;
  std::string mark_;
  // The end of a transaction that has begun in an earlier block.
  std::optional<Part> open_;
  std::string items_;
};

bool BackwardList::take(const HistoryBlock& block, const HistorySettings& settings) {
  using Record = HistoryBlockReader::Record;
  const std::uint64_t index = block.place.index;
  // What was recorded before a table's history was last switched off may have a gap after it.
  const auto is_shown = [&](const HistoryTable& table) {
    return settings.since(table.name).value_or(index) < index &&
           may_see(rights_, settings, table, index) &&
           (!listing_.row || settings.lineage->is_past_of(listing_.table, table, index));
  };
  std::vector<Part> parts;
  HistoryBlockReader reader(block.bytes);
  for (Record record = reader.next(); record != Record::end; record = reader.next()) {
    if (record == Record::begin) {
      const auto& [id, user, ordinal, is_continued] = reader.transaction();
      parts.emplace_back(TransactionPlace(index, ordinal + 1), block.time_us, std::string(id),
                         std::string(user), is_continued, listing_.summarize());
    } else if (record == Record::restore) {
      parts.push_back({.place = {index, 0}, .time_us = block.time_us});
    } else if (record == Record::malformed || parts.empty() || !parts.back().summary) {
      return false;
    } else if (record == Record::commit || is_shown(*reader.table())) {
      parts.back().summary->add(record, reader);
    }
  }
  for (Part& part : parts | std::views::reverse) take_part(std::move(part));
  return true;
}

// The block in which a transaction begins may be left out, so the next one ends it too.
void BackwardList::take_part(Part part) {
  if (open_ && open_->place != part.place) finish_transaction();
  if (is_full() || part.place >= reached_) return;
  if (open_) {
    open_->summary->prepend(*part.summary);
    part.summary = std::move(open_->summary);
  }
  if (!open_.emplace(std::move(part)).is_continued) finish_transaction();
}

void BackwardList::finish_transaction(std::uint64_t oldest) {
  const std::optional<Part> part = std::exchange(open_, std::nullopt);
  if (!part || part->place.first <= oldest) return;
  reached_ = part->place;
  has_moved_ = true;
  std::string members;
  if (!(part->summary ? part->summary->append_members(members, integers_) : listing_.has_restores))
    return;
  const std::string index = std::to_string(reached_.first);
  items_.append(items_.empty() ? "" : ",").append(R"({"position":")").append(index);
  if (part->summary) {
    items_.append("-").append(std::to_string(reached_.second)).append(mark_).append("\",");
    append_transaction_members(items_, {.id = part->id, .user = part->user}, reached_.first,
                               part->time_us);
  } else {
    items_.append(mark_).append(R"(","index":)").append(index).append(R"(,"time":")");
    items_.append(history_time_text(part->time_us)).append(R"(","restore":true,"tables":[])");
  }
  items_.append(members).append("}");
  --left_;
}

std::string BackwardList::body(bool has_more, std::uint64_t index, std::uint64_t withheld) const {
  const std::string next =
      '"' + std::to_string(reached_.first) + "-" + std::to_string(reached_.second) + mark_ + '"';
  return "{\"" + std::string(listing_.name) + "\":[" + items_ +
         "],\"next_before\":" + (has_more ? next : "null") + ",\"index\":" + std::to_string(index) +
         (withheld == 0 ? "" : ",\"withheld_through\":" + std::to_string(withheld)) + "}";
}

}  // namespace

boost::asio::awaitable<Result<HttpResponse>> list_backwards(const DatabaseAccess& access,
                                                            const HttpRequest& request,
                                                            Listing listing) {
  const Result<std::string> mark = list_mark(access);
  if (!mark) co_return fail(mark);
  const Result<TransactionPlace> before = read_before(request, *mark);
  if (!before) co_return fail(before);
  const Result<std::uint64_t> limit = read_limit(request);
  if (!limit) co_return fail(limit);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  BackwardList list(listing, request.context.rights, *before, *limit, *integers, *mark);
  HistoryQuery query{.from = HistoryPlace::end_of(before->first),
                     .is_backwards = true,
                     .max_bytes = kScanPageBytes,
                     .row = listing.row};
  ReadOptions options{.deadline = deadline_after(access.limits.default_timeout),
                      .context = request.context};
  for (std::size_t scanned = kScanPageBytes;; scanned += kScanPageBytes) {
    const Result<HistoryPage> page = co_await read_history(access, query, options);
    if (!page) co_return fail(page);
    if (const auto gap = find_gap(*page, listing.table, page->through))
      co_return gap_response(*gap, request.context.id);
    // Later pages need no new confirmation that they are current.
    options.consistency = ReadConsistency::local;
    if (options.min_index == 0) options.min_index = page->through;
    for (const HistoryBlock& block : page->blocks) {
      if (!list.take(block, page->settings))
        co_return fail(ErrorCode::corrupt, "The history is malformed.");
      query.from = block.place.previous();
    }
    if (!page->has_more) list.finish_transaction(page->oldest);
    if (page->has_more && !list.is_full() && (scanned < kMostScannedBytes || !list.can_end()))
      continue;
    const std::uint64_t withheld = withheld_through(request.context.rights, *page, listing.table);
    std::string body = list.body(page->has_more || list.is_full(), options.min_index, withheld);
    co_return HttpResponse{.index = options.min_index, .body = std::move(body)};
  }
}

}  // namespace quorate
