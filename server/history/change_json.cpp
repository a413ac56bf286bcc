#include "server/history/change_json.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

#include "core/util/ascii.hpp"
#include "server/json/json_document.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kMicroseconds = 1'000'000;
constexpr std::size_t kFractionDigits = 6;

bool holds_document(const HistoryColumn& column, std::string_view text) {
  return (equal_ignoring_case(column.type, "json") || equal_ignoring_case(column.type, "jsonb")) &&
         is_json_document(text);
}

void append_column(std::string& out, const HistoryColumn& column, const ValueView& value,
                   IntegerStyle integers) {
  append_json_string(out, column.name);
  out += ':';
  const auto* const text = std::get_if<std::string_view>(&value);
  if (text != nullptr && holds_document(column, *text)) {
    // In valid JSON, a line break is white space. It would end a line of an event stream.
    for (const char c : *text) out += c == '\n' || c == '\r' ? ' ' : c;
  } else if (text == nullptr || !try_append_json_string(out, *text)) {
    append_json_value(out, to_value(value), integers);
  }
}

bool has_same_key(const HistoryTable& table, const RowImage& before, const RowImage& after) {
  return std::ranges::all_of(key_of(table, before),
                             [&](std::size_t i) { return before[i] == after[i]; });
}

// Removes a number of exactly so many digits, and the separator after it if there is one. Returns
// -1 if the text is different.
int take_digits(std::string_view& text, std::size_t digits, std::string_view separators = {}) {
  const std::size_t size = digits + (separators.empty() ? 0 : 1);
  if (text.size() < size || (size > digits && !separators.contains(text[digits]))) return -1;
  int number = 0;
  for (const char c : text.substr(0, digits)) {
    if (c < '0' || c > '9') return -1;
    number = number * 10 + (c - '0');
  }
  text.remove_prefix(size);
  return number;
}

std::int64_t take_fraction_us(std::string_view& text) {
  if (!text.starts_with('.')) return 0;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", 1), text.size());
  std::string digits(text.substr(1, end - 1));
  digits.resize(kFractionDigits, '0');
  text.remove_prefix(end);
  return std::stoll(digits);
}

std::optional<std::chrono::minutes> zone_offset(std::string_view text) {
  if (text == "Z" || text == "z") return std::chrono::minutes(0);
  // In a URL, a plus sign that is not encoded arrives as a space.
  if (text.empty() || !std::string_view("+- ").contains(text.front())) return std::nullopt;
  const int sign = text.front() == '-' ? -1 : 1;
  text.remove_prefix(1);
  const int hours = take_digits(text, 2, ":");
  const int minutes = take_digits(text, 2);
  if (hours < 0 || hours > 23 || minutes < 0 || minutes > 59 || !text.empty()) return std::nullopt;
  return std::chrono::minutes(sign * (hours * 60 + minutes));
}

}  // namespace

void append_row_image(std::string& out, const HistoryTable& table, const RowImage& row,
                      IntegerStyle integers) {
  if (row.empty()) {
    out += "null";
    return;
  }
  out += '{';
  for (std::size_t i = 0; i < row.size() && !table.columns[i].is_row_id; ++i) {
    if (i != 0) out += ',';
    append_column(out, table.columns[i], row[i], integers);
  }
  out += '}';
}

void append_row_key(std::string& out, const HistoryTable& table, const RowImage& row,
                    IntegerStyle integers) {
  out += '{';
  const std::size_t first = out.size();
  for (const std::size_t i : key_of(table, row)) {
    if (out.size() != first) out += ',';
    append_column(out, table.columns[i], row[i], integers);
  }
  out += '}';
}

void append_change(std::string& out, const HistoryTable& table, const RowImage& before,
                   const RowImage& after, IntegerStyle integers) {
  const RowOperation other = before.empty() ? RowOperation::insert : RowOperation::update;
  const RowOperation operation = after.empty() ? RowOperation::remove : other;
  out += R"({"table":)";
  append_json_string(out, table.name);
  out.append(R"(,"op":")").append(to_string(operation)).append(R"(","key":)");
  append_row_key(out, table, after.empty() ? before : after, integers);
  if (operation == RowOperation::update && !has_same_key(table, before, after)) {
    out += R"(,"old_key":)";
    append_row_key(out, table, before, integers);
  }
  out += R"(,"before":)";
  append_row_image(out, table, before, integers);
  out += R"(,"after":)";
  append_row_image(out, table, after, integers);
  out += '}';
}

void append_transaction_members(std::string& out, const HistoryTransaction& transaction,
                                std::uint64_t index, std::int64_t time_us) {
  out += R"("transaction_id":)";
  append_json_string(out, transaction.id);
  out += R"(,"index":)";
  append_json_integer(out, index);
  out.append(R"(,"time":")").append(history_time_text(time_us)).append(R"(","user":)");
  if (transaction.user.empty()) {
    out += "null";
  } else {
    append_json_string(out, transaction.user);
  }
}

std::string history_time_text(std::int64_t time_us) {
  const std::time_t seconds = time_us / kMicroseconds;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  const std::size_t size = std::strftime(text.data(), text.size(), "%FT%T.", &parts);
  const std::string fraction = std::to_string(kMicroseconds + time_us % kMicroseconds);
  return std::string(text.data(), size) + fraction.substr(1) + "Z";
}

std::optional<std::int64_t> parse_history_time(std::string_view text) {
  namespace chrono = std::chrono;
  const int year = take_digits(text, 4, "-");
  const int month = take_digits(text, 2, "-");
  const int day = take_digits(text, 2, "Tt ");
  const int hour = take_digits(text, 2, ":");
  const int minute = take_digits(text, 2, ":");
  const int second = take_digits(text, 2);
  const std::int64_t fraction_us = take_fraction_us(text);
  const std::optional<chrono::minutes> offset = zone_offset(text);
  if (!offset || std::min({year, month, day, hour, minute, second}) < 0) return std::nullopt;
  const chrono::year_month_day date{chrono::year(year), chrono::month(static_cast<unsigned>(month)),
                                    chrono::day(static_cast<unsigned>(day))};
  if (!date.ok() || hour > 23 || minute > 59 || second > 60) return std::nullopt;
  const chrono::microseconds whole = chrono::sys_days(date).time_since_epoch() +
                                     chrono::hours(hour) + chrono::minutes(minute) +
                                     chrono::seconds(second) - *offset;
  return whole.count() + fraction_us;
}

}  // namespace quorate
