// The list of values in the filter `in`, such as (1,Elm,"Ash, Upper").
#pragma once

#include <string_view>

#include "base/data/value.hpp"
#include "base/util/error.hpp"

namespace quorate {

// The parentheses are optional. A value that starts with a double quote is text, and ends at the
// closing one; blanks around it do not count. Inside, \" and "" are a quote, and \\ is a backslash.
// Any other value ends at the next comma, and is read by value_in_url() for a column of this type.
// Returns at least one value. Error: malformed_request, if a quote is not closed or more than a
// comma follows it.
Result<Row> read_value_list(std::string_view list, std::string_view type);

}  // namespace quorate
