#include "engines/sqlite/functions/bounded_snippet.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/memory_budget.hpp"
#include "engines/sqlite/base/request_limits.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kMaxTokens = 64;

// Where a phrase of the query was found, in tokens of the column.
struct Match {
  int begin = 0;
  int end = 0;
  int phrase = 0;
};

// Counts the matches that begin in a window of tokens. The window can only move forward.
class Window {
 public:
  Window(const std::vector<Match>& matches, std::size_t phrases)
      : matches_(matches), seen_(phrases) {}

  void move_to(std::int64_t begin, std::int64_t end) {
    for (; last_ < matches_.size() && matches_[last_].begin < end; ++last_) {
      if (seen(last_)++ == 0) ++phrases_;
    }
    for (; first_ < last_ && matches_[first_].begin < begin; ++first_) {
      if (--seen(first_) == 0) --phrases_;
    }
  }
  // A different phrase is worth a thousand repetitions.
  std::int64_t score() const { return static_cast<std::int64_t>(last_ - first_) + 999 * phrases_; }
  std::int64_t begin() const { return matches_[first_].begin; }
  std::int64_t end() const { return matches_[last_ - 1].end; }

 private:
  std::size_t& seen(std::size_t match) {
    return seen_[static_cast<std::size_t>(matches_[match].phrase)];
  }

  const std::vector<Match>& matches_;
  // Number of matches in the window for each phrase.
  std::vector<std::size_t> seen_;
  std::int64_t phrases_ = 0;
  std::size_t first_ = 0;
  std::size_t last_ = 0;
};

struct Choice {
  int column = 0;
  // Index of its first token.
  std::int64_t begin = 0;
  std::int64_t score = 0;
};

struct Span {
  int begin = 0;
  int end = 0;
};

class Snippet {
 public:
  // Creates a snippet with this number of tokens and at most `most_bytes` bytes.
  Snippet(const Fts5ExtensionApi& api, Fts5Context* row, RequestGuard& guard, std::int64_t tokens,
          std::size_t most_bytes)
      : api_(api),
        row_(row),
        guard_(guard),
        work_(guard),
        tokens_(tokens),
        most_bytes_(most_bytes) {}

  // These return SQLite result codes.
  int choose(int wanted_column);
  int write(std::string_view open, std::string_view close, std::string_view ellipsis,
            std::string& out);
  // Whether the column that was written is NULL.
  bool is_null() const { return is_null_; }

 private:
  int find_matches(int column);
  int find_tokens(int column);
  void choose_in(int column);
  void consider(const Choice& choice) {
    if (choice.score > best_.score) best_ = choice;
  }
  int write_tokens(std::string_view open, std::string_view close, std::string& out) const;

  // Returns false if the request has no memory left for another element.
  template <typename Element>
  bool add(std::vector<Element>& elements, const Element& element) {
    if (elements.size() == elements.capacity()) {
      const std::size_t bytes =
          spans_.capacity() * sizeof(Span) + matches_.capacity() * sizeof(Match) +
          sentences_.capacity() * sizeof(int) + 2 * elements.size() * sizeof(Element);
      if (!guard_.hold(memory_, bytes, bytes)) return false;
    }
    elements.push_back(element);
    return true;
  }

  const Fts5ExtensionApi& api_;
  Fts5Context* const row_;
  RequestGuard& guard_;
  GuardedWork work_;
  MemoryShare memory_;
  const std::int64_t tokens_;
  const std::size_t most_bytes_;
  Choice best_;

  // Text of the current column, which the members below also describe.
  std::string_view text_;
  bool is_null_ = false;
  std::vector<Match> matches_;
  // Byte range of each token.
  std::vector<Span> spans_;
  // First token of each sentence.
  std::vector<int> sentences_;
};

int Snippet::find_matches(int column) {
  matches_.clear();
  int count = 0;
  int code = api_.xInstCount(row_, &count);
  for (int i = 0; i < count && code == SQLITE_OK; ++i) {
    int phrase = 0;
    int in = 0;
    int at = 0;
    code = api_.xInst(row_, i, &phrase, &in, &at);
    if (!work_.spend(1)) return SQLITE_INTERRUPT;
    if (in != column) continue;
    const Match match{.begin = at, .end = at + api_.xPhraseSize(row_, phrase), .phrase = phrase};
    if (!add(matches_, match)) return SQLITE_NOMEM;
  }
  return code;
}

int Snippet::find_tokens(int column) {
  spans_.clear();
  sentences_.clear();
  const char* text = nullptr;
  int size = 0;
  if (const int code = api_.xColumnText(row_, column, &text, &size); code != SQLITE_OK) return code;
  is_null_ = text == nullptr;
  text_ = {text == nullptr ? "" : text, static_cast<std::size_t>(size)};
  const auto on_token = [](void* self, int flags, const char*, int, int begin, int end) {
    Snippet& snippet = *static_cast<Snippet*>(self);
    if ((flags & FTS5_TOKEN_COLOCATED) != 0) return SQLITE_OK;
    const std::string_view before = snippet.text_.substr(0, static_cast<std::size_t>(begin));
    const std::size_t mark = before.find_last_not_of(" \t\n\r");
    const bool is_parted = mark != std::string_view::npos && mark + 1 != before.size() &&
                           (before[mark] == '.' || before[mark] == ':');
    const int token = static_cast<int>(snippet.spans_.size());
    if ((token == 0 || is_parted) && !snippet.add(snippet.sentences_, token)) return SQLITE_NOMEM;
    if (!snippet.add(snippet.spans_, {.begin = begin, .end = end})) return SQLITE_NOMEM;
    return snippet.work_.spend(1 + before.size() - std::min(mark, before.size()))
               ? SQLITE_OK
               : SQLITE_INTERRUPT;
  };
  return api_.xTokenize(row_, text_.data(), size, this, on_token);
}

// A snippet either has a match in its middle or starts at the beginning of a sentence.
void Snippet::choose_in(int column) {
  const auto phrases = static_cast<std::size_t>(api_.xPhraseCount(row_));
  const auto size = static_cast<std::int64_t>(spans_.size());
  Window from_match(matches_, phrases);
  Window from_sentence(matches_, phrases);
  std::size_t next_sentence = 0;
  for (const Match& match : matches_) {
    from_match.move_to(match.begin, match.begin + tokens_);
    const std::int64_t around = (tokens_ - (from_match.end() - from_match.begin())) / 2;
    const std::int64_t begin = std::min(match.begin - around, size - tokens_);
    consider(
        {.column = column, .begin = std::max<std::int64_t>(begin, 0), .score = from_match.score()});
    while (next_sentence < sentences_.size() && sentences_[next_sentence] <= match.begin)
      ++next_sentence;
    if (next_sentence == 0 || size <= tokens_) continue;
    const std::int64_t sentence = sentences_[next_sentence - 1];
    if (sentence == match.begin) continue;
    from_sentence.move_to(sentence, sentence + tokens_);
    consider({.column = column,
              .begin = sentence,
              .score = from_sentence.score() + (sentence == 0 ? 120 : 100)});
  }
}

int Snippet::choose(int wanted_column) {
  best_.column = std::max(wanted_column, 0);
  const int columns = api_.xColumnCount(row_);
  for (int column = 0; column < columns; ++column) {
    if (wanted_column >= 0 && column != wanted_column) continue;
    int code = find_tokens(column);
    if (code == SQLITE_OK) code = find_matches(column);
    if (code != SQLITE_OK) return code;
    choose_in(column);
  }
  return SQLITE_OK;
}

int Snippet::write(std::string_view open, std::string_view close, std::string_view ellipsis,
                   std::string& out) {
  int code = find_tokens(best_.column);
  if (code == SQLITE_OK) code = find_matches(best_.column);
  if (code != SQLITE_OK || is_null_) return code;
  if (best_.begin > 0) out += ellipsis;
  code = write_tokens(open, close, out);
  if (best_.begin + tokens_ < static_cast<std::int64_t>(spans_.size())) out += ellipsis;
  return out.size() > most_bytes_ ? SQLITE_TOOBIG : code;
}

// Matches that overlap or touch, as trigrams can, are marked as one.
int Snippet::write_tokens(std::string_view open, std::string_view close, std::string& out) const {
  const auto size = static_cast<std::int64_t>(spans_.size());
  const std::int64_t end = std::min(best_.begin + tokens_, size);
  const auto begin_of = [&](std::int64_t token) {
    return static_cast<std::size_t>(spans_[static_cast<std::size_t>(token)].begin);
  };
  const auto end_of = [&](std::int64_t token) {
    return static_cast<std::size_t>(spans_[static_cast<std::size_t>(token) - 1].end);
  };
  std::size_t written = best_.begin == 0 ? 0 : begin_of(best_.begin);
  const auto write_to = [&](std::size_t place) {
    if (place > written) out += text_.substr(written, place - written);
    written = std::max(written, place);
  };
  for (std::size_t i = 0; i < matches_.size();) {
    Match marked = matches_[i++];
    for (; i < matches_.size() && matches_[i].begin < marked.end; ++i)
      marked.end = std::max(marked.end, matches_[i].end);
    if (marked.begin < best_.begin) continue;
    if (marked.begin >= end) break;
    const auto joins = [&](const Match& next) {
      return next.begin < marked.end ||
             (next.begin < end && begin_of(next.begin) <= end_of(marked.end));
    };
    for (; i < matches_.size() && joins(matches_[i]); ++i)
      marked.end = std::max(marked.end, matches_[i].end);
    write_to(begin_of(marked.begin));
    out += open;
    write_to(end_of(std::min<std::int64_t>(marked.end, end)));
    out += close;
    if (out.size() > most_bytes_) return SQLITE_TOOBIG;
  }
  write_to(end == size ? text_.size() : end_of(end));
  return SQLITE_OK;
}

std::string_view text_before_zero(sqlite3_value* value) {
  const auto* text = reinterpret_cast<const char*>(sqlite3_value_text(value));
  return text == nullptr ? "" : text;
}

}  // namespace

void bounded_snippet(const Fts5ExtensionApi* api, Fts5Context* row, sqlite3_context* call,
                     int count, sqlite3_value** arguments) {
  if (count != 5)
    return sqlite3_result_error(call, "wrong number of arguments to function snippet()", -1);
  RequestGuard& guard = *static_cast<RequestGuard*>(api->xUserData(row));
  const int longest = sqlite3_limit(sqlite3_context_db_handle(call), SQLITE_LIMIT_LENGTH, -1);
  Snippet snippet(*api, row, guard,
                  std::clamp<std::int64_t>(sqlite3_value_int64(arguments[4]), 1, kMaxTokens),
                  static_cast<std::size_t>(longest));
  std::string out;
  int code = snippet.choose(sqlite3_value_int(arguments[0]));
  if (code == SQLITE_OK)
    code = snippet.write(text_before_zero(arguments[1]), text_before_zero(arguments[2]),
                         text_before_zero(arguments[3]), out);
  if (code != SQLITE_OK) return sqlite3_result_error_code(call, code);
  if (snippet.is_null()) return;
  sqlite3_result_text64(call, out.data(), out.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
}

}  // namespace quorate
