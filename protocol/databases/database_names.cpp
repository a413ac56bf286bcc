#include "protocol/databases/database_names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "base/util/ascii.hpp"

namespace quorate {

Result<void> check_database_name(std::string_view name) {
  constexpr std::size_t kLongestName = 128;
  const auto is_allowed = [](char each) {
    return is_letter_or_digit(each) || each == '.' || each == '_' || each == '-';
  };
  if (name.empty() || name.size() > kLongestName || !std::ranges::all_of(name, is_allowed)) {
    return fail(ErrorCode::malformed_request,
                "The name of a database has 1 to 128 letters, digits, '.', '_' and '-'.");
  }
  if (name == "." || name == "..")
    return fail(ErrorCode::malformed_request, "A database cannot be named \".\" or \"..\".");
  for (const std::string_view suffix : {"-wal", "-shm", "-journal"}) {
    if (!name.ends_with(suffix)) continue;
    return fail(ErrorCode::malformed_request, "The name of a database cannot end in \"" +
                                                  std::string(suffix) +
                                                  "\": SQLite uses such names for its own files.");
  }
  return {};
}

Result<void> check_name_is_mountable(std::string_view name) {
  if (name != kMainName) return {};
  return fail(ErrorCode::not_supported,
              "The database main cannot be mounted, because it has a table of the cluster. Fork "
              "it: quorate db create NAME --from main");
}

std::string database_suffix(std::string_view separator, DatabaseId id) {
  return id == kMainDatabase ? "" : std::string(separator) + database_id_text(id);
}

std::string database_id_text(DatabaseId id) {
  return fmt::format("{:016x}", id);
}

std::optional<DatabaseId> parse_database_id(std::string_view text) {
  constexpr int kHexadecimal = 16;
  DatabaseId id = 0;
  std::from_chars(text.data(), text.data() + text.size(), id, kHexadecimal);
  return database_id_text(id) == text ? std::optional(id) : std::nullopt;
}

}  // namespace quorate
