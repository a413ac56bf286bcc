// The text of openapi.yaml, embedded at build time.
#pragma once

#include <string_view>

namespace quorate {

extern const std::string_view kOpenApiText;

}  // namespace quorate
