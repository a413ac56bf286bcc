// `quorate cluster init`, `join` and `token`
#pragma once

#include <functional>
#include <map>
#include <string>

namespace CLI {
class App;
}

namespace quorate {

struct BackupPlace;
struct SetupFlags;

// Sets `chosen` if the command line names one of them. `environment` is as in ConfigSources.
void add_cluster_commands(CLI::App& app, std::function<int()>& chosen,
                          std::map<std::string, std::string> environment);

// Both return the exit code, and serve like run_serve() unless they start a service.
int run_cluster_init(SetupFlags flags, const BackupPlace& backup);
int run_cluster_join(SetupFlags flags, const std::string& urls, const std::string& token);

}  // namespace quorate
