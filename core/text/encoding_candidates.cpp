#include "core/text/encoding_candidates.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

#include "core/text/text_decoder.hpp"
#include "core/text/utf8.hpp"
#include "core/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxCandidates = 5;
constexpr std::size_t kMaxSearchedBytes = 64UL * 1024;
constexpr std::size_t kEnoughWords = 4;
constexpr std::size_t kMaxWordBytes = 400;
constexpr std::size_t kMaxShownBytes = 40;
// Words in Latin letters seldom have more accented ones in a row.
constexpr std::size_t kMaxAccentsInRow = 3;

struct KnownEncoding {
  std::string_view name;
  // For Latin letters: those of each language beyond ASCII, with spaces between the languages.
  std::string_view alphabets = {};
  // For another script: its first and last character.
  std::string_view first = {};
  std::string_view last = {};
};

constexpr std::string_view kWestern =
    "àâçèéêëîïôùûüœÀÇÉ äöüßéÄÖÜ áéíñóúü¿¡ªºÁÉÑÓ áàâãçéêíóôõúªºÁÃÇÉ àèéìòùÈ åäöæøéÅÄÖÆØ "
    "áðéíóúýþæöÁÍÓÞ";
constexpr std::string_view kCentral =
    "áčďéěíňóřšťúůýžäľĺôŕÁČĎÉĚÍŇŘŠŤÚŮÝŽĽ ąćęłńóśźżĄĆĘŁŃÓŚŹŻ áéíóöőúüűÁÉÓÖŐÚÜ ăâîşţÎŞŢ čćđšžČĆĐŠŽ";
constexpr std::string_view kCommonSigns = "€£°§–—‘’“”„…«»\u00A0";

// The more common ones come first.
constexpr auto kKnownEncodings = std::to_array<KnownEncoding>({
    {.name = "Windows-1252", .alphabets = kWestern},
    {.name = "Windows-1250", .alphabets = kCentral},
    {.name = "Windows-1251", .first = "\u0400", .last = "\u0491"},
    {.name = "Windows-1254", .alphabets = "çğıöşüâÇĞİÖŞÜ"},
    {.name = "Windows-1257", .alphabets = "ąčęėįšųūžČŠŽ āčēģīķļņšūžĀČĒŠŽ äõöüšžÄÕÖÜ"},
    {.name = "ISO-8859-2", .alphabets = kCentral},
    {.name = "Macintosh", .alphabets = kWestern},
    {.name = "CP850", .alphabets = kWestern},
    {.name = "CP852", .alphabets = kCentral},
    {.name = "Windows-1253", .first = "\u0386", .last = "\u03CE"},
    {.name = "Windows-1255", .first = "\u05D0", .last = "\u05EA"},
    {.name = "Windows-1256", .first = "\u060C", .last = "\u06D2"},
    {.name = "KOI8-R", .first = "\u0400", .last = "\u0491"},
    {.name = "Shift_JIS", .first = "\u3000", .last = "\u9FFF"},
    {.name = "GBK", .first = "\u3000", .last = "\u9FFF"},
    {.name = "EUC-KR", .first = "\uAC00", .last = "\uD7A3"},
    {.name = "Big5", .first = "\u3000", .last = "\u9FFF"},
    {.name = "EUC-JP", .first = "\u3000", .last = "\u9FFF"},
    {.name = "CP866", .first = "\u0400", .last = "\u0491"},
});

// Returns nothing if the bytes are invalid.
std::string read_as(std::string_view encoding, const std::string& bytes) {
  // After a space, no bytes are taken for a byte order mark.
  return decode_text(" " + bytes, {.encoding = std::string(encoding)}).value_or(" ").substr(1);
}

// Returns the words that have a byte beyond ASCII which no earlier word has.
std::vector<std::string> telling_words(std::string_view bytes) {
  // The second byte of an East Asian character may be as low as this.
  const auto is_part = [](char c) { return !is_ascii(c) || (c >= '@' && c <= '~'); };
  std::vector<std::string> words;
  std::string seen;
  while (!bytes.empty()) {
    const std::string_view word(bytes.begin(), std::ranges::find_if_not(bytes, is_part));
    // The last word may end within a character.
    if (word.size() == bytes.size() && words.size() >= kEnoughWords) break;
    bytes.remove_prefix(std::min(word.size() + 1, bytes.size()));
    const std::size_t known = seen.size();
    for (const char c : word) {
      if (!is_ascii(c) && !seen.contains(c)) seen += c;
    }
    if (seen.size() > known) words.emplace_back(word.substr(0, kMaxWordBytes));
  }
  return words;
}

// Returns the share of the characters beyond ASCII that are out of place, in percent.
std::size_t odd_percent(std::string_view text, const KnownEncoding& encoding,
                        std::string_view alphabet) {
  std::size_t all = 0;
  std::size_t odd = 0;
  std::size_t in_row = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view letter = text.substr(at, utf8_sequence_length(text.substr(at)));
    const bool follows_latin = at != 0 && is_letter(text[at - 1]);
    at += letter.size();
    const bool precedes_latin = at < text.size() && is_letter(text[at]);
    in_row = letter.size() == 1 ? 0 : in_row + 1;
    if (in_row == 0) continue;
    ++all;
    const bool is_sign = kCommonSigns.contains(letter) && in_row == 1 &&
                         (!follows_latin || !precedes_latin || letter == "’");
    const bool fits = alphabet.empty() ? letter >= encoding.first && letter <= encoding.last &&
                                             !follows_latin && !precedes_latin
                                       : alphabet.contains(letter) && in_row <= kMaxAccentsInRow;
    // A list of names mixes languages, so a letter of another one is only a little odd.
    if (!fits && !is_sign) odd += in_row == 1 && encoding.alphabets.contains(letter) ? 25 : 100;
  }
  return all == 0 ? 100 : odd / all;
}

std::size_t least_odd_percent(std::string_view text, const KnownEncoding& encoding) {
  std::size_t least = odd_percent(text, encoding, "");
  for (const auto alphabet : std::views::split(encoding.alphabets, ' '))
    least = std::min(least, odd_percent(text, encoding, std::string_view(alphabet)));
  return least;
}

}  // namespace

std::vector<EncodingCandidate> encoding_candidates(std::string_view bytes) {
  // The samples begin with the words that tell the two most common encodings apart.
  std::string differing;
  std::string others;
  for (const std::string& word : telling_words(bytes.substr(0, kMaxSearchedBytes))) {
    const bool differs = read_as("Windows-1252", word) != read_as("Windows-1250", word);
    (differs ? differing : others).append(word) += ' ';
  }
  std::multimap<std::size_t, EncodingCandidate> ranked;
  for (const KnownEncoding& encoding : kKnownEncodings) {
    const std::string text = read_as(encoding.name, differing + others);
    if (text.empty()) continue;
    std::string sample = text.substr(0, std::min(text.rfind(' ', kMaxShownBytes), kMaxShownBytes));
    sample.resize(utf8_prefix_length(sample));
    ranked.emplace(least_odd_percent(text, encoding),
                   EncodingCandidate{.name = encoding.name, .sample = std::move(sample)});
  }
  std::vector<EncodingCandidate> candidates;
  for (const auto& [odd, candidate] : ranked) {
    if (candidates.size() < kMaxCandidates) candidates.push_back(candidate);
  }
  return candidates;
}

std::string describe_candidates(const std::vector<EncodingCandidate>& candidates) {
  std::string text;
  for (const EncodingCandidate& candidate : candidates) {
    text += text.empty() ? "It may be " : &candidate == &candidates.back() ? " or " : ", ";
    text.append(candidate.name).append(" (\"").append(candidate.sample) += "\")";
  }
  return text + ".";
}

}  // namespace quorate
