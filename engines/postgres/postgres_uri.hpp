// Reads a connection URI of PostgreSQL. Messages never quote it, because it may hold a password.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

class PostgresUri {
 public:
  // Hosts and ports that the URI leaves out come from its service file or the environment, as in
  // libpq. Error: malformed_request.
  static Result<PostgresUri> parse(const std::string& uri);

  std::size_t hosts() const;
  // The server's command-line options: those of the URI, or else PGOPTIONS.
  std::string options() const;
  // The same in libpq's keyword form, with these options. With `place`, only that host is left.
  std::string with(const std::string& options, std::optional<std::size_t> place) const;

 private:
  std::optional<std::string> find(std::string_view keyword) const;

  std::vector<std::pair<std::string, std::string>> values_;
};

struct PostgresSettings {
  // Names and values, in order.
  std::vector<std::pair<std::string, std::string>> values;
  // Whether there were options that are no settings.
  bool has_others = false;
};

// Reads `-c NAME=VALUE` and `--NAME=VALUE`. A backslash escapes the next character.
PostgresSettings settings_in(std::string_view options);

}  // namespace quorate
