#include "core/telemetry/statement_times.hpp"

#include <algorithm>
#include <cctype>

namespace quorate {
namespace {

constexpr std::size_t kMostForms = 1'000;
constexpr std::size_t kMostBytes = 300;

bool is_in_word(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return std::isalnum(byte) != 0 || c == '_' || c == '$' || byte >= 0x80;
}

// (1, 2, 3) becomes (?), and so does (1, 2), (3, 4).
void append_value(std::string& form) {
  form.ends_with("?, ") ? form.resize(form.size() - 2) : void(form += '?');
}
void close_values(std::string& form) {
  form += ')';
  constexpr std::string_view kTwo = "(?), (?)";
  if (form.ends_with(kTwo)) form.resize(form.size() - kTwo.size() + 3);
}

}  // namespace

std::string form_of(std::string_view sql, SqlDialect dialect) {
  std::string form;
  for (std::size_t at = 0; at < sql.size() && form.size() < kMostBytes;) {
    const char c = sql[at];
    if (const std::size_t gap = skip_gap(sql, at, dialect); gap != at) {
      if (!form.empty() && !form.ends_with(' ') && !form.ends_with('(')) form += ' ';
      at = gap;
    } else if (c == '\'') {
      append_value(form);
      at = skip_quoted(sql, at, dialect);
    } else if (is_quote(c, dialect)) {
      const std::size_t end = skip_quoted(sql, at, dialect);
      form += sql.substr(at, end - at);
      at = end;
    } else if (is_in_word(c) || c == '?' || c == ':' || c == '@') {
      std::size_t end = at + 1;
      const bool is_number = std::isdigit(static_cast<unsigned char>(c)) != 0;
      while (end < sql.size() && (is_in_word(sql[end]) || (is_number && sql[end] == '.'))) ++end;
      // x'00' is a value, too.
      const bool is_mark = end == at + 1 && end < sql.size() && sql[end] == '\'';
      const bool is_value = is_number || c == '?' || c == ':' || c == '@' || c == '$';
      if (!is_mark) is_value ? append_value(form) : void(form += sql.substr(at, end - at));
      at = end;
    } else {
      if (c == ')' || c == ',') {
        while (form.ends_with(' ')) form.pop_back();
      }
      c == ')' ? close_values(form) : void(form += c);
      if (c == ',') form += ' ';
      ++at;
    }
  }
  while (form.ends_with(' ') || form.ends_with(';')) form.pop_back();
  if (form.size() <= kMostBytes) return form;
  form.resize(kMostBytes);
  // Not in the middle of a character.
  while ((static_cast<unsigned char>(form.back()) & 0xC0U) == 0x80U) form.pop_back();
  form.pop_back();
  return form + "...";
}

StatementTimes::Entry& StatementTimes::entry_of(std::string_view sql, SqlDialect dialect) {
  std::string form = form_of(sql, dialect);
  const std::lock_guard lock(mutex_);
  if (const auto found = by_form_.find(form); found != by_form_.end()) return *found->second;
  if (entries_.size() >= kMostForms) form = "(others)";
  Entry*& entry = by_form_[form];
  if (entry == nullptr) {
    entry = &entries_.emplace_back();
    entry->form = std::move(form);
  }
  return *entry;
}

void StatementTimes::record(Entry& entry, std::chrono::microseconds took) {
  entry.runs.fetch_add(1, std::memory_order_relaxed);
  entry.total_us.fetch_add(static_cast<std::uint64_t>(took.count()), std::memory_order_relaxed);
  const std::int64_t slow = slow_us_.load(std::memory_order_relaxed);
  if (slow != 0 && took.count() >= slow && on_slow_) on_slow_(entry, took);
}

std::vector<const StatementTimes::Entry*> StatementTimes::longest(std::size_t most) const {
  std::vector<const Entry*> all;
  {
    const std::lock_guard lock(mutex_);
    for (const Entry& entry : entries_) all.push_back(&entry);
  }
  const auto time_of = [](const Entry* entry) { return entry->total_us.load(); };
  const auto end = all.begin() + static_cast<std::ptrdiff_t>(std::min(most, all.size()));
  std::ranges::partial_sort(all, end, std::greater(), time_of);
  all.erase(end, all.end());
  return all;
}

StatementTimes& statement_times() {
  static StatementTimes times;
  return times;
}

}  // namespace quorate
