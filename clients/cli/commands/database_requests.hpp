// What the commands for databases and for volumes share.
#pragma once

#include <chrono>
#include <string>

#include "base/json/json_tree.hpp"
#include "base/util/error.hpp"

namespace quorate {

// A fork or an import sends the whole database through the log.
inline constexpr std::chrono::hours kCopyPatience{12};

// Returns the field "at" of a fork, for the value of --at.
JsonTree point_in_time(const std::string& text);

// Returns the server's message with options and commands in place of fields and routes.
std::string in_terms_of_commands(const Error& error);

// Checks an option, whose value may come from a variable that is not set.
std::string emptiness_problem(const std::string& text);

// Prints the effect, and returns whether the user then types the name.
bool confirm_by_name(const std::string& effect, const std::string& name);

}  // namespace quorate
