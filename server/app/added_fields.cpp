#include "server/app/added_fields.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "common/json/json_tree.hpp"
#include "server/api/router.hpp"

namespace quorate {

namespace {

// The version in between is that of the user's package, and says nothing about the release.
bool is_strict_client(const HttpRequest& request) {
  const std::string_view agent = request.headers.find("User-Agent");
  return agent.starts_with("OpenAPI-Generator/") && agent.ends_with("/go");
}

const JsonTree* find_member(const JsonTree* object, std::string_view name) {
  if (object == nullptr) return nullptr;
  const auto found = object->find(name);
  return found == object->end() ? nullptr : &*found;
}

// Returns the length of the JSON string that `text` begins with.
std::size_t string_bytes(std::string_view text) {
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2U : 1U;
  return std::min(end + 1, text.size());
}

// Returns the length of the array's item or object's member that `text` begins with.
std::size_t item_bytes(std::string_view text) {
  std::size_t depth = 0;
  std::size_t end = 0;
  while (end < text.size()) {
    const char next = text[end];
    const bool closes = next == '}' || next == ']';
    if (depth == 0 && (closes || next == ',')) break;
    if (next == '{' || next == '[') ++depth;
    if (closes) --depth;
    end += next == '"' ? string_bytes(text.substr(end)) : 1;
  }
  return end;
}

// Copies the text instead of parsing it, so that users' values stay as they are, whatever their
// digits or depth. On the paths of `added`, our JSON has no white space.
void append_without(std::string& out, std::string_view json, const JsonTree* added) {
  const bool is_object = json.starts_with('{');
  if (added == nullptr || (!is_object && !json.starts_with('['))) {
    out += json;
    return;
  }
  out += json.front();
  json.remove_prefix(1);
  std::string_view separator;
  while (const std::size_t bytes = item_bytes(json)) {
    std::string_view item = json.substr(0, bytes);
    json.remove_prefix(json.substr(bytes).starts_with(',') ? bytes + 1 : bytes);
    const std::string_view label = item.substr(0, is_object ? string_bytes(item) + 1 : 0);
    item.remove_prefix(label.size());
    const JsonTree* inner = added;
    if (is_object) inner = find_member(added, label.substr(1, label.size() - 3));
    if (inner == nullptr) inner = find_member(added, "*");
    if (inner != nullptr && inner->is_null()) continue;
    out += std::exchange(separator, ",");
    out += label;
    append_without(out, item, inner);
  }
  out += json;
}

// Returns the response's name in added_fields.json, or an empty one.
std::string name_of(const HttpResponse& response, const HttpRequest& request) {
  if (response.content_type == "application/problem+json") return "problem";
  if (response.content_type != "application/json" || request.route == nullptr) return {};
  return std::string(to_string(request.route->method)) + " " + std::string(request.route->path);
}

}  // namespace

void hide_added_fields(HttpResponse& response, const HttpRequest& request, Compatibility release) {
  if (release == kNewestCompatibility || !is_strict_client(request)) return;
  static const JsonTree table = JsonTree::parse(kAddedFieldsText);
  const JsonTree* const added =
      find_member(find_member(&table, to_string(release)), name_of(response, request));
  if (added == nullptr) return;
  std::string body;
  body.reserve(response.body.size());
  append_without(body, response.body, added);
  response.body = std::move(body);
}

}  // namespace quorate
