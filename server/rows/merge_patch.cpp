#include "server/rows/merge_patch.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "base/json/json_writer.hpp"
#include "server/http/accepted_media.hpp"
#include "server/json/json_document.hpp"

namespace quorate {
namespace {

// nlohmann's merge_patch() would round the numbers that a double does not have.
void apply_patch(JsonValue& target, const JsonValue& patch) {
  const auto* const changes = std::get_if<JsonValue::Object>(&patch.data);
  if (changes == nullptr) {
    target = patch;
    return;
  }
  if (target.as<JsonValue::Object>() == nullptr) target = {JsonValue::Object()};
  std::unordered_map<std::string_view, const JsonValue*> unused;
  for (const JsonMember& change : *changes) unused.emplace(change.name, &change.value);
  JsonValue::Object merged;
  const auto add = [&](JsonMember member) {
    if (const auto change = unused.extract(member.name)) {
      if (std::holds_alternative<JsonValue::Null>(change.mapped()->data)) return;
      apply_patch(member.value, *change.mapped());
    }
    merged.push_back(std::move(member));
  };
  for (JsonMember& member : *target.as<JsonValue::Object>()) add(std::move(member));
  for (const JsonMember& change : *changes) {
    if (unused.contains(change.name)) add({.name = change.name, .value = {}});
  }
  target = {std::move(merged)};
}

}  // namespace

bool is_merge_patch(const HttpRequest& request) {
  const std::string_view type = request.headers.find("Content-Type");
  return names_media_type("application/merge-patch+json", type);
}

JsonValue::Object patches_in(JsonValue& body, const RowLayout& layout) {
  JsonValue::Object patches;
  auto* const object = body.as<JsonValue::Object>();
  if (object == nullptr) return patches;
  for (JsonMember& member : *object) {
    if (member.value.as<JsonValue::Object>() != nullptr &&
        std::ranges::count(layout.json_columns, member.name) != 0)
      patches.push_back(member);
  }
  return patches;
}

Result<ColumnValues> with_patches(ColumnValues values, const JsonValue::Object& patches,
                                  const RowLayout& layout, const Row& row, JsonLimits limits) {
  limits.keeps_digits = true;
  for (auto& [column, value] : values) {
    const auto patch = std::ranges::find(patches, column, &JsonMember::name);
    if (patch == patches.end()) continue;
    const auto place = std::ranges::find(layout.columns, column) - layout.columns.begin();
    const auto* const stored = std::get_if<std::string>(&row[static_cast<std::size_t>(place)]);
    Result<JsonValue> document =
        stored != nullptr && is_json_document(*stored) ? read_json(*stored, limits) : JsonValue();
    if (!document) {
      return fail(ErrorCode::limit_exceeded, "The document in the column " + column +
                                                 " cannot be patched. " + document.error().message);
    }
    apply_patch(*document, patch->value);
    append_json(value.emplace<std::string>(), *document);
  }
  return values;
}

}  // namespace quorate
