#include "clients/cli/commands/database_requests.hpp"

#include <array>
#include <iostream>
#include <utility>

#include "base/text/line_ends.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "config/setting_values.hpp"

namespace quorate {

JsonTree point_in_time(const std::string& text) {
  const auto index = parse_number(text, 0, INT64_MAX);
  return index ? JsonTree(*index) : JsonTree(text);
}

// Each term has a character that the name of a database cannot have.
std::string in_terms_of_commands(const Error& error) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 12> kTerms{
      {{"GET /v1/databases", "`quorate db list`"},
       {"\"at\":", "--at"},
       {"\"at\"", "--at"},
       {"\"from\"", "--from"},
       {"\"to\"", "--to"},
       {"\"table\"", "--table"},
       {"\"file\"", "--file"},
       {"\"limit\"", "--limit"},
       {"\"undo_sql\"", "--undo-sql"},
       {"\"skip_conflicts\"", "--skip-conflicts"},
       {"/at must", "--at must"},
       {"the database's max_bytes", "the --max-size"}}};
  std::string message = error.message;
  for (const auto& [of_http, of_command] : kTerms) {
    for (std::size_t at = message.find(of_http); at != std::string::npos;
         at = message.find(of_http, at + of_command.size()))
      message.replace(at, of_http.size(), of_command);
  }
  return on_one_line(message);
}

std::string emptiness_problem(const std::string& text) {
  return text.empty() ? "It is empty." : "";
}

bool confirm_by_name(const std::string& effect, const std::string& name) {
  std::cerr << effect << " Type its name to confirm: " << std::flush;
  std::string line;
  std::getline(std::cin, line);
  std::string_view typed = line;
  return take_line(typed).text == name;
}

}  // namespace quorate
