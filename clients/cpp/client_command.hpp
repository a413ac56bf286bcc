// What all commands have in common that talk to a running server.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "clients/cpp/api_client.hpp"

namespace CLI {
class App;
}

namespace quorate {

struct ServerFlags {
  ApiClient server;
  // The user whose password is asked for.
  std::string login = {};
  // Whether the command works on the data of one database, which is then in `server.options`.
  bool has_database = false;
  // Whether the command line has named that database.
  bool is_database_explicit = false;
};

// Asks for it, or reads one line from a pipe. Error: the line is not text.
Result<std::string> read_password(const std::string& user);

// Prints what went wrong, and returns the exit code.
int report_failure(const std::string& message);

// Adds a command with the options for reaching the server. It sets `chosen` to `run`, after logging
// in. `flags` must be the ones that `run` uses.
CLI::App& add_client_command(CLI::App& parent, const std::string& name,
                             const std::string& description, std::function<int()>& chosen,
                             std::function<int()> run, std::shared_ptr<ServerFlags> flags);

// The same for a command that works on the data of one database. It also has --database.
CLI::App& add_data_command(CLI::App& parent, const std::string& name,
                           const std::string& description, std::function<int()>& chosen,
                           std::function<int()> run, std::shared_ptr<ServerFlags> flags);

}  // namespace quorate
