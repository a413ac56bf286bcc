#include "server/client/client_command.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>

#include "server/json/base64.hpp"

namespace quorate {

std::string read_password(const std::string& user) {
  if (::isatty(STDIN_FILENO) != 0) return ::getpass(("Password of " + user + ": ").c_str());
  std::string password;
  std::getline(std::cin, password);
  return password;
}

int report_failure(const std::string& message) {
  std::cerr << "quorate: " << message << "\n";
  return EXIT_FAILURE;
}

CLI::App& add_client_command(CLI::App& parent, const std::string& name,
                             const std::string& description, std::function<int()>& chosen,
                             std::function<int()> run, std::shared_ptr<ServerFlags> flags) {
  CLI::App& command = *parent.add_subcommand(name, description);
  command
      .add_option("--url", flags->server.options.url,
                  "The server, or nodes of the cluster with commas between them.")
      ->envname("QUORATE_URL")
      ->type_name("URL")
      ->default_str(flags->server.options.url);
  command
      .add_option("--ca", flags->server.options.authorities,
                  "The authority that certifies the server.")
      ->envname("QUORATE_CA")
      ->type_name("FILE");
  command
      .add_option("--login", flags->login,
                  "Log in as this user, whose password is asked for or read from a pipe.")
      ->type_name("NAME");
  command.footer(
      "Log in with --login, or with a token in the environment variable QUORATE_TOKEN.\n"
      "QUORATE_URL and QUORATE_CA can take the place of --url and --ca.");
  command.callback([&chosen, run = std::move(run), flags = std::move(flags)] {
    chosen = [run, flags] {
      if (const char* token = std::getenv("QUORATE_TOKEN"); token != nullptr)
        flags->server.options.authorization = std::string("Bearer ") + token;
      if (!flags->login.empty()) {
        flags->server.options.authorization = "Basic ";
        append_base64(flags->server.options.authorization,
                      flags->login + ":" + read_password(flags->login));
      }
      return run();
    };
  });
  return command;
}

}  // namespace quorate
