// Converts text between a database's encoding and UTF-8. A lone surrogate survives both ways.
#pragma once

#include <string>
#include <string_view>

#include "engines/sqlite/diff/database_image.hpp"

namespace quorate::diff {

std::string text_from_stored(std::string stored, StoredEncoding encoding);
// Precondition: text_from_stored() has returned the text, or it is valid UTF-8.
std::string text_to_stored(std::string_view text, StoredEncoding encoding);

}  // namespace quorate::diff
