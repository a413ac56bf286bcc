#include "core/telemetry/statement_times.hpp"

#include <algorithm>

namespace quorate {
namespace {

constexpr std::size_t kMostForms = 1'000;
constexpr std::size_t kMostBytes = 300;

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
  using Kind = SqlToken::Kind;
  SqlLexer lexer(sql, dialect);
  while (form.size() < kMostBytes) {
    const SqlToken token = lexer.next_or_gap();
    if (!token) break;
    if (token.is_gap()) {
      if (!form.empty() && !form.ends_with(' ') && !form.ends_with('(')) form += ' ';
    } else if (token.kind == Kind::text || token.kind == Kind::number ||
               token.kind == Kind::placeholder) {
      append_value(form);
    } else if (token.is(")") || token.is(",")) {
      while (form.ends_with(' ')) form.pop_back();
      token.is(")") ? close_values(form) : void(form += ", ");
    } else {
      // x'00' is a value, too.
      const bool is_mark =
          token.kind == Kind::word && token.text.size() == 1 && lexer.rest().starts_with('\'');
      if (!is_mark) form += token.text;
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

}  // namespace quorate
