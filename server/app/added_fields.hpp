// Hides added fields from the Go clients that openapi-generator makes by default, which reject a
// response with a field that their openapi.yaml lacks. All other clients get every field.
#pragma once

#include <string_view>

#include "core/cluster/compatibility.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// added_fields.json, embedded at build time. tools/added_fields.py writes it.
extern const std::string_view kAddedFieldsText;

// If the request comes from such a client, removes the fields that `release` did not document.
void hide_added_fields(HttpResponse& response, const HttpRequest& request, Compatibility release);

}  // namespace quorate
