#include "clients/cli/migrations/migration_names.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <string_view>

#include "base/util/ascii.hpp"
#include "clients/cli/migrations/migration_words.hpp"

namespace quorate {
namespace {

std::string_view stem_of(std::string_view name) {
  return name.substr(0, name.rfind('.'));
}

// Returns the first number with all its parts, such as "1_2" of V1_2__users.sql.
std::string_view version_of(std::string_view name) {
  const std::string_view rest(std::ranges::find_if(name, is_digit), name.end());
  const std::string_view number = rest.substr(0, rest.find_first_not_of("0123456789._-"));
  return number.substr(0, number.find_last_of("0123456789") + 1);
}

bool has_flyway_prefix(std::string_view name, char prefix) {
  return name.size() > 1 && upper_char(name[0]) == prefix && is_digit(name[1]) &&
         name.contains("__");
}

bool has_down_extension(std::string_view name) {
  const std::vector<std::string> words = words_of(stem_of(name));
  if (words.size() == 1) return is_down_word(words[0]);
  const auto is_down = [](const auto& part) {
    const std::vector<std::string> inner = words_of(std::string_view(part));
    return inner.size() == 1 && is_down_word(inner[0]);
  };
  return std::ranges::any_of(std::views::split(name, '.') | std::views::drop(1), is_down);
}

// Returns the words that the two files of a pair have in common.
std::vector<std::string> subject_of(std::string_view name) {
  constexpr std::array<std::string_view, 3> kUpWords{"up", "do", "upgrade"};
  std::vector<std::string> words = words_of(stem_of(name));
  std::erase_if(words, [&](const std::string& word) {
    return is_down_word(word) || std::ranges::find(kUpWords, word) != kUpWords.end();
  });
  return words;
}

bool mentions_down(std::string_view name) {
  return std::ranges::any_of(words_of(name), is_down_word);
}

}  // namespace

Result<bool> is_down_file(const std::string& name, const std::vector<std::string>& all) {
  if (has_down_extension(name)) return true;
  const bool is_flyway_undo = has_flyway_prefix(name, 'U');
  if (!is_flyway_undo && !mentions_down(name)) return false;
  const std::string_view version = version_of(name);
  const auto is_its_way_up = [&](const std::string& other) {
    if (is_flyway_undo) return has_flyway_prefix(other, 'V') && version_of(other) == version;
    return !mentions_down(other) && subject_of(other) == subject_of(name);
  };
  if (std::ranges::any_of(all, is_its_way_up)) return true;
  // A migration with a version of its own may well be named 7_revert_prices.sql.
  const auto casts_doubt = [&](const std::string& other) {
    if (other == name || has_down_extension(other)) return false;
    return version_of(other) == version ||
           (stem_of(name).ends_with("down") &&
            (other.ends_with("_up.sql") || other.ends_with("-up.sql")));
  };
  if (!is_flyway_undo && !version.empty() && std::ranges::none_of(all, casts_doubt)) return false;
  return fail(ErrorCode::malformed_request,
              "The name suggests that this file undoes a migration. If it does, end its name with "
              ".down.sql. If it should be applied, give it another name.");
}

}  // namespace quorate
