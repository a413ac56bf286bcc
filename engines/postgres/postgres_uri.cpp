#include "engines/postgres/postgres_uri.hpp"

#include <libpq-fe.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <memory>

namespace quorate {
namespace {

using ConnectionOptions = std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)>;

bool has_item_for_each_host(std::string_view keyword) {
  return keyword == "host" || keyword == "hostaddr" || keyword == "port";
}

// Returns the URI's options, completed by its service file and the environment, or null. libpq
// tells those only of a connection. The invalid option ends this one before it uses the network.
ConnectionOptions effective_options(const std::string& uri) {
  const std::array<const char*, 3> names{"dbname", "sslmode", nullptr};
  const std::array<const char*, 3> values{uri.c_str(), "invalid", nullptr};
  const std::unique_ptr<PGconn, decltype(&PQfinish)> unused(
      PQconnectStartParams(names.data(), values.data(), 1), &PQfinish);
  return {PQconninfo(unused.get()), &PQconninfoFree};
}

// Returns the item at this place of a list with commas; the only one if there are no others.
std::string item_at(const std::string& list, std::size_t place) {
  std::size_t begin = 0;
  for (; place != 0 && list.contains(','); --place) {
    begin = list.find(',', begin) + 1;
    if (begin == 0) return "";
  }
  return list.substr(begin, list.find(',', begin) - begin);
}

void append_keyword(std::string& text, std::string_view keyword, std::string_view value) {
  text.append(keyword).append("='");
  for (const char c : value) {
    if (c == '\'' || c == '\\') text += '\\';
    text += c;
  }
  text += "' ";
}

std::vector<std::string> split_options(std::string_view options) {
  std::vector<std::string> words(1);
  for (std::size_t at = 0; at < options.size(); ++at) {
    if (std::isspace(static_cast<unsigned char>(options[at])) != 0) {
      words.emplace_back();
      continue;
    }
    if (options[at] == '\\' && at + 1 < options.size()) ++at;
    words.back() += options[at];
  }
  std::erase(words, "");
  return words;
}

}  // namespace

Result<PostgresUri> PostgresUri::parse(const std::string& uri) {
  char* problem = nullptr;
  const ConnectionOptions options(PQconninfoParse(uri.c_str(), &problem), &PQconninfoFree);
  if (!options) {
    PQfreemem(problem);
    return fail(
        ErrorCode::malformed_request,
        "The URI of the database is malformed. Write % as %25, and other special characters "
        "in the same way.");
  }
  PostgresUri parsed;
  for (const PQconninfoOption* option = options.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr) parsed.values_.emplace_back(option->keyword, option->val);
  }
  const ConnectionOptions effective = effective_options(uri);
  if (!effective) throw std::bad_alloc();
  for (const PQconninfoOption* option = effective.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr && has_item_for_each_host(option->keyword) &&
        !parsed.find(option->keyword))
      parsed.values_.emplace_back(option->keyword, option->val);
  }
  return parsed;
}

std::optional<std::string> PostgresUri::find(std::string_view keyword) const {
  for (const auto& [name, value] : values_) {
    if (name == keyword) return value;
  }
  return std::nullopt;
}

std::size_t PostgresUri::hosts() const {
  const auto count = [this](std::string_view keyword) {
    return static_cast<std::size_t>(std::ranges::count(find(keyword).value_or(""), ',')) + 1;
  };
  return std::max(count("host"), count("hostaddr"));
}

std::string PostgresUri::options() const {
  const char* const usual = std::getenv("PGOPTIONS");
  return find("options").value_or(usual == nullptr ? "" : usual);
}

std::string PostgresUri::with(const std::string& options, std::optional<std::size_t> place) const {
  std::string text;
  for (const auto& [name, value] : values_) {
    const bool is_list = has_item_for_each_host(name);
    if (name != "options")
      append_keyword(text, name, place && is_list ? item_at(value, *place) : value);
  }
  // Even if they are empty: libpq would fall back on PGOPTIONS.
  append_keyword(text, "options", options);
  return text;
}

PostgresSettings settings_in(std::string_view options) {
  PostgresSettings settings;
  bool follows_c = false;
  for (std::string word : split_options(options)) {
    const bool is_bare = std::exchange(follows_c, word == "-c");
    if (follows_c) continue;
    const bool has_prefix = !is_bare && (word.starts_with("-c") || word.starts_with("--"));
    if (has_prefix) word.erase(0, 2);
    const std::size_t equals = word.find('=');
    if ((!is_bare && !has_prefix) || equals == std::string::npos) {
      settings.has_others = true;
      continue;
    }
    std::string name = word.substr(0, equals);
    std::ranges::replace(name, '-', '_');
    settings.values.emplace_back(std::move(name), word.substr(equals + 1));
  }
  return settings;
}

}  // namespace quorate
