#include "server/api/transactions/line_pattern.hpp"

#include <utility>

#include "server/json/json_reader.hpp"
#include "server/json/parameters_json.hpp"

namespace quorate {

// In a valid line, these bytes can only be the end of a string. The member's own name comes before
// those of its parameters, unless it is spelled with an escape.
std::optional<LinePattern> LinePattern::of(std::string_view line) {
  constexpr std::string_view kName = R"("params")";
  const std::size_t name = line.find(kName);
  if (name == std::string_view::npos || line.substr(0, name).contains("\\u")) return std::nullopt;
  const std::size_t colon = line.find_first_not_of(" \t\r", name + kName.size());
  if (line.at(colon) != ':') return std::nullopt;
  const std::size_t begin = line.find_first_of("[{", colon);
  const std::size_t bytes = leading_json_bytes(line.substr(begin));
  return LinePattern(line.substr(0, begin), line.substr(begin + bytes));
}

std::optional<Parameters> LinePattern::parameters_in(std::string_view line,
                                                     const CoreLimits& limits) const {
  if (!line.starts_with(before_)) return std::nullopt;
  line.remove_prefix(before_.size());
  // read_json() would skip a byte order mark.
  if (!line.ends_with(after_) || !(line.starts_with('[') || line.starts_with('{')))
    return std::nullopt;
  line.remove_suffix(after_.size());
  Result<JsonValue> value = read_json(line, {});
  if (!value) return std::nullopt;
  Result<Parameters> parameters = decode_parameters({}, *value, limits);
  if (!parameters) return std::nullopt;
  return std::move(*parameters);
}

}  // namespace quorate
