// The program that shows openapi.yaml in a browser. The build fetches it (server/CMakeLists.txt).
#pragma once

#include <string_view>

namespace quorate {

// JavaScript, compressed by gzip.
std::string_view docs_script();

}  // namespace quorate
