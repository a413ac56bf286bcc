#pragma once

namespace quorate {

// This release of Quorate, such as "0.2.0".
extern const char* const kVersion;

}  // namespace quorate
