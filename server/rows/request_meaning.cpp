#include "server/rows/request_meaning.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "base/json/json_writer.hpp"
#include "server/http/request_target.hpp"
#include "server/rows/merge_patch.hpp"

namespace quorate {
namespace {

void append_sorted_json(std::string& out, const JsonValue& value) {
  if (const auto* const object = std::get_if<JsonValue::Object>(&value.data)) {
    std::vector<const JsonMember*> members;
    for (const JsonMember& member : *object) members.push_back(&member);
    std::ranges::sort(members, {}, &JsonMember::name);
    out += '{';
    for (const JsonMember* member : members) {
      append_json_string(out, member->name);
      append_sorted_json(out, member->value);
    }
    out += '}';
  } else if (const auto* const array = std::get_if<JsonValue::Array>(&value.data)) {
    out += '[';
    for (const JsonValue& each : *array) append_sorted_json(out, each);
    out += ']';
  } else {
    append_json(out, value);
    // JavaScript writes 1.0 as 1.
    if (std::holds_alternative<double>(value.data) && out.ends_with(".0"))
      out.resize(out.size() - 2);
    out += ',';
  }
}

}  // namespace

std::optional<Digest> identify_request(const HttpRequest& request, const JsonValue& body) {
  if (request.headers.count("Idempotency-Key") == 0) return std::nullopt;
  std::string text(to_string(request.method));
  for (const std::string& part : request.path_arguments)
    append_json_string(text, percent_decoded(part));
  std::string_view tag = request.headers.find("If-Match");
  if (tag.starts_with("W/")) tag.remove_prefix(2);
  append_json_string(text, tag);
  const std::string* const mode = request.find_query("mode");
  append_json_string(text, mode == nullptr ? "" : *mode);
  text += is_merge_patch(request) ? 'm' : 'r';
  append_sorted_json(text, body);
  return digest_of(text);
}

}  // namespace quorate
