#include "server/history/feed_position.hpp"

#include <charconv>

#include "base/util/digest.hpp"

namespace quorate {
namespace {

// An underscore and hexadecimal digits.
constexpr std::size_t kMarkBytes = 9;
constexpr std::size_t kDatabaseMarkBytes = 17;

template <typename Number>
bool take_position_number(std::string_view& text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return error == std::errc();
}

}  // namespace

std::string to_string(const FeedPosition& position) {
  std::string text = std::to_string(position.index());
  if (position.index() == position.entry) text += '-' + std::to_string(position.transactions);
  if (position.events != 0) text += '-' + std::to_string(position.events);
  return text;
}

std::string mark_of_cluster(std::string_view cluster_id) {
  return '_' + to_string(digest_of(cluster_id)).substr(0, kMarkBytes - 1);
}

std::string mark_of_database(std::string_view identity) {
  return '_' + to_string(digest_of(identity)).substr(0, kDatabaseMarkBytes - 1);
}

bool is_mark_of_database(std::string_view mark) {
  return mark.size() == kDatabaseMarkBytes;
}

std::string_view mark_in(std::string_view position) {
  for (const std::size_t size : {kMarkBytes, kDatabaseMarkBytes}) {
    if (position.size() >= size && position[position.size() - size] == '_')
      return position.substr(position.size() - size);
  }
  return {};
}

std::optional<FeedPosition> parse_feed_position(std::string_view text) {
  text.remove_suffix(mark_in(text).size());
  std::int64_t index = 0;
  if (text.starts_with('-') || !take_position_number(text, index)) return std::nullopt;
  if (text.empty()) return FeedPosition::after(static_cast<std::uint64_t>(index));
  FeedPosition position{.entry = static_cast<std::uint64_t>(index)};
  for (std::uint32_t* const count : {&position.transactions, &position.events}) {
    if (!text.starts_with('-')) break;
    text.remove_prefix(1);
    if (!take_position_number(text, *count)) return std::nullopt;
  }
  if (!text.empty() || index == 0) return std::nullopt;
  return position;
}

}  // namespace quorate
