// Recognises a command that starts containers. They descend from their daemon and not from the
// host, so the end of a lease would not stop them.
#pragma once

#include <string>
#include <vector>

namespace quorate::volume {

// Returns the program that would start them, such as "docker", or an empty text. It sees through
// wrappers such as sudo, env and `sh -c`, but reads no file.
std::string container_program_in(const std::vector<std::string>& command);

}  // namespace quorate::volume
