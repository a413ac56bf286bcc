// Matches a client's parameters to a statement's placeholders, by the same rules for every engine.
#pragma once

#include <string>
#include <vector>

#include "base/data/parameter_rows.hpp"
#include "base/data/value.hpp"
#include "base/util/error.hpp"

namespace quorate {

// A statement's placeholders in order: each name without its prefix character, or "" for `?` and
// `?NNN`.
using Placeholders = std::vector<std::string>;

// Returns the value for each placeholder. The pointers are valid as long as `parameters`. Errors:
// parameter_mismatch, with the counts or the name that does not match.
Result<std::vector<const Value*>> match_parameters(const Placeholders& placeholders,
                                                   const Parameters& parameters);

// Does the same for many rows: returns, for each placeholder, the index of its value within a row.
Result<std::vector<std::size_t>> match_rows(const Placeholders& placeholders,
                                            const ParameterRows& rows);

// Returns the error for many rows of parameters on a statement that neither reads nor changes rows.
std::unexpected<Error> takes_no_rows();

}  // namespace quorate
