#include "base/util/version.hpp"

namespace quorate {

const char* const kVersion = QUORATE_VERSION;

}  // namespace quorate
