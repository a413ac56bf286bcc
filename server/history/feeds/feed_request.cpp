#include "server/history/feeds/feed_request.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <set>

#include "base/util/whole_number.hpp"
#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

constexpr std::size_t kDefaultPageEvents = 1'000;
constexpr std::size_t kMostPageEvents = 10'000;
constexpr std::array<std::string_view, 6> kFeedOptions{"after", "tables",  "rows",
                                                       "limit", "wait_ms", "integers"};

std::unexpected<Error> bad_feed(std::string message) {
  return fail(ErrorCode::malformed_request, std::move(message));
}

Result<std::size_t> feed_number(const HttpRequest& request, const std::string& name,
                                std::size_t usual, std::size_t least, std::size_t most) {
  const std::string* const text = request.find_query(name);
  if (text == nullptr) return usual;
  const auto number = whole_number<std::size_t>(*text);
  if (number && *number >= least && *number <= most) return *number;
  return bad_feed("The query parameter " + name + " must be an integer from " +
                  std::to_string(least) + " to " + std::to_string(most) + ".");
}

Result<void> decode_feed_start(const HttpRequest& request, FeedRequest& feed) {
  const std::string* const rows = request.find_query("rows");
  if (rows != nullptr && *rows != "true" && *rows != "false")
    return bad_feed("The query parameter rows must be true or false.");
  feed.wants_rows = rows != nullptr && *rows == "true";
  if (const std::string* const after = request.find_query("after")) {
    feed.after = parse_feed_position(*after);
    feed.after_mark = mark_in(*after);
    if (!feed.after)
      return bad_feed("The query parameter after must be an index, or the position of an event.");
    if (feed.wants_rows)
      return bad_feed("rows=true begins with the current rows, so it cannot be used with after.");
  }
  const std::string_view last = request.headers.find("Last-Event-ID");
  if (last.empty()) return {};
  feed.after = parse_feed_position(last);
  feed.after_mark = mark_in(last);
  feed.wants_rows = false;
  if (!feed.after) return bad_feed("The header Last-Event-ID must be the position of an event.");
  return {};
}

Result<void> decode_feed_tables(const HttpRequest& request, FeedRequest& feed) {
  if (const std::string* const list = request.find_query("tables")) {
    std::set<std::string, TableNameOrder> seen;
    for (const auto part : std::views::split(*list, ',')) {
      std::string name(part.begin(), part.end());
      if (seen.insert(name).second) feed.tables.push_back(std::move(name));
    }
    if (seen.empty() || seen.contains(""))
      return bad_feed("The query parameter tables must be names, separated by commas.");
  }
  if (feed.filters.empty() || feed.tables.size() == 1) return {};
  return bad_feed("There is no query parameter \"" + feed.filters.front().first +
                  "\" here. Known are: after tables rows limit wait_ms integers. A filter for a "
                  "column needs exactly one name in tables.");
}

}  // namespace

Result<FeedRequest> decode_feed_request(const HttpRequest& request, const CoreLimits& limits,
                                        bool is_stream) {
  FeedRequest feed;
  for (const auto& [name, value] : request.query) {
    if (std::ranges::find(kFeedOptions, name) == kFeedOptions.end()) {
      feed.filters.emplace_back(name, value);
    } else if (std::ranges::count(request.query, name, &QueryParameter::name) > 1) {
      return bad_feed("The query parameter " + name + " is given twice.");
    }
  }
  if (const Result<void> start = decode_feed_start(request, feed); !start) return fail(start);
  if (const Result<void> tables = decode_feed_tables(request, feed); !tables) return fail(tables);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) return fail(integers);
  const auto limit = feed_number(request, "limit", kDefaultPageEvents, 1, kMostPageEvents);
  if (!limit) return fail(limit);
  const auto longest = static_cast<std::size_t>((*limits.max_timeout).count());
  const auto wait_ms = feed_number(request, "wait_ms", 0, 0, longest);
  if (!wait_ms) return fail(wait_ms);
  feed.format = {.is_stream = is_stream, .integers = *integers};
  if (!is_stream) feed.format.limit = *limit;
  feed.wait = std::chrono::milliseconds(*wait_ms);
  return feed;
}

}  // namespace quorate
