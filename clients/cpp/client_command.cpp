#include "clients/cpp/client_command.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>

#include "base/json/base64.hpp"
#include "base/text/line_ends.hpp"
#include "base/text/text_decoder.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/login_of_root.hpp"
#include "clients/cpp/variable_text.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxPasswordBytes = 64UL * 1024;

// Reads byte by byte, because the rest of the input is the command's.
Result<std::string> read_first_line() {
  std::string bytes;
  for (char byte = 0; ::read(STDIN_FILENO, &byte, 1) == 1 && byte != '\n'; bytes += byte) {
    if (bytes.size() == kMaxPasswordBytes)
      return fail(ErrorCode::limit_exceeded, "It is too long.");
  }
  const Result<std::string> text = decode_text(bytes);
  if (!text) return fail(text);
  std::string_view rest = *text;
  return std::string(take_line(rest).text);
}

}  // namespace

Result<std::string> read_password(const std::string& user) {
  if (::isatty(STDIN_FILENO) != 0) return ::getpass(("Password of " + user + ": ").c_str());
  Result<std::string> password = read_first_line();
  if (!password) password.error().message.insert(0, "Cannot read the password: ");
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
      ->transform(variable_text)
      ->type_name("URL")
      ->default_str(flags->server.options.url);
  command
      .add_option("--ca", flags->server.options.authorities,
                  "The certificate of the CA that has signed the server's (PEM).")
      ->envname("QUORATE_CA")
      ->transform(variable_text)
      ->type_name("FILE");
  command
      .add_option("--login", flags->login,
                  "Log in as this user, whose password is asked for or read from a pipe.")
      ->type_name("NAME");
  command.footer(
      "Log in with --login, or with a token in the environment variable QUORATE_TOKEN.\n"
      "QUORATE_URL and QUORATE_CA can replace --url and --ca.\n"
      "Root needs none of these on a machine whose node runs as a service.");
  command.callback([&chosen, &command, run = std::move(run), flags = std::move(flags)] {
    // Their variables count too.
    const bool names_server = command.count("--url") + command.count("--ca") > 0;
    chosen = [run, flags, names_server] {
      flags->server.options.keeps_members = true;
      if (flags->has_database) {
        ClientOptions& options = flags->server.options;
        flags->is_database_explicit = !options.database.empty();
        const Result<std::string> database = choose_database(options.database);
        if (!database) return report_failure(database.error().message);
        options.database = *database;
      }
      if (const char* token = std::getenv("QUORATE_TOKEN"); token != nullptr)
        flags->server.options.authorization = "Bearer " + variable_text(token);
      if (!flags->login.empty()) {
        const Result<std::string> password = read_password(flags->login);
        if (!password) return report_failure(password.error().message);
        flags->server.options.authorization = "Basic ";
        append_base64(flags->server.options.authorization, flags->login + ":" + *password);
      }
      if (!names_server && flags->server.options.authorization.empty())
        take_login_of_root(flags->server.options);
      return run();
    };
  });
  return command;
}

CLI::App& add_data_command(CLI::App& parent, const std::string& name,
                           const std::string& description, std::function<int()>& chosen,
                           std::function<int()> run, std::shared_ptr<ServerFlags> flags) {
  CLI::App& command = add_client_command(parent, name, description, chosen, std::move(run), flags);
  flags->has_database = true;
  command
      .add_option("--database", flags->server.options.database,
                  "The database. By default, QUORATE_DATABASE, or else main.")
      ->type_name("NAME")
      ->check(database_name_problem);
  return command;
}

}  // namespace quorate
