// `quorate sql`: a shell, or one statement.
#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

void add_sql_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
