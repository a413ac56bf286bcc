// `quorate completion` and `quorate man`: what a system keeps beside a program, made of its
// options.
#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

void add_help_commands(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
