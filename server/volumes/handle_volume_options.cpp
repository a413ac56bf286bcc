// PUT /v1/volumes/{name}/options
#include "server/api/admin/database_arguments.hpp"
#include "server/api/admin/database_creation.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"
#include "server/json/request_fields.hpp"
#include "server/settings/volume_options.hpp"
#include "server/volumes/volume_handlers.hpp"

namespace quorate {
namespace {

Result<std::vector<std::string>> expect_words(const JsonPointer& place, JsonValue& value) {
  auto* const items = value.as<JsonValue::Array>();
  if (items == nullptr) return wrong_type(place, value, "an array of strings");
  std::vector<std::string> words;
  for (JsonValue& item : *items) {
    const auto* const word = item.as<std::string>();
    if (word == nullptr || word->contains('\0'))
      return malformed(place, "must hold only strings without NUL.");
    words.push_back(*word);
  }
  return words;
}

Result<JsonTree> decode_volume_options(const HttpRequest& request, const JsonLimits& limits) {
  std::vector<std::string> arguments;
  std::vector<std::string> essentials;
  std::string directory;
  const Result<void> decoded = decode_body(request.body, limits,
                                           {{"arguments", arguments, expect_words},
                                            {"essentials", essentials, expect_words},
                                            {"working_directory", directory, expect_string}});
  if (!decoded) return fail(decoded);
  const JsonPointer root;
  if (arguments.empty()) return malformed(root.at("arguments"), "is required.");
  return JsonTree{
      {"arguments", arguments}, {"essentials", essentials}, {"working_directory", directory}};
}

}  // namespace

HandlerResult put_volume_options(const ClusterServices& services, const HttpRequest& request) {
  const Result<std::string> name = database_in_path(services, request);
  if (!name) co_return fail(name);
  const Result<JsonTree> options = decode_volume_options(request, services.limits.json);
  if (!options) co_return fail(options);
  if (auto found = co_await find_in_catalog(services, request, *name); !found)
    co_return fail(found);
  Result<SettingsChange> change =
      change_of_volume_options(services.process.cluster, *name, *options);
  if (!change) co_return fail(change);
  const Result<std::uint64_t> index =
      co_await await_call(services.process.cluster, &Cluster::change_settings, std::move(*change),
                          default_options(services.limits.core, request));
  if (!index) co_return fail(index);
  co_return HttpResponse{.index = *index, .body = to_text(*options)};
}

}  // namespace quorate
