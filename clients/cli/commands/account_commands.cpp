#include "clients/cli/commands/account_commands.hpp"

#include <CLI/CLI.hpp>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <iomanip>
#include <iostream>
#include <limits>
#include <map>
#include <memory>

#include "base/secrets/secrets.hpp"
#include "base/util/ascii.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/duration_option.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

struct AccountFlags : ServerFlags {
  std::string name;
  std::string role;
  std::vector<std::string> tables;
  bool has_password = false;
  // By name in the API.
  std::map<std::string, std::uint32_t> limits;
  std::string note;
  std::int64_t expires_in_s = 0;
};
using FlagsPtr = std::shared_ptr<AccountFlags>;

int finish(const Result<JsonTree>& answer, const std::function<void(const JsonTree&)>& print) {
  if (!answer) return report_failure(answer.error().message);
  print(*answer);
  return EXIT_SUCCESS;
}

// The database that a command is about; empty for `main`.
std::string further_database(const AccountFlags& flags) {
  const std::string& name = flags.server.options.database;
  return name == kMainName ? "" : name;
}

// Returns the user's role and tables in a database, or null.
JsonTree permissions_in(const JsonTree& user, const std::string& database) {
  if (database.empty()) return user;
  const auto all = user.find("databases");
  return all == user.end() ? JsonTree() : all->value(database, JsonTree());
}

void print_permissions(const JsonTree& permissions) {
  std::cout << permissions.value("role", "");
  for (const auto& [table, access] : permissions["tables"].items())
    std::cout << ", " << on_one_line(table) << "=" << access.get<std::string>();
}

void print_grant(const std::string& user, const std::string& database, const JsonTree& grant) {
  std::cout << on_one_line(user) << " in " << on_one_line(database) << ": ";
  print_permissions(grant);
  std::cout << "\n";
}

void print_user(const JsonTree& user) {
  std::cout << on_one_line(user.value("name", "")) << ": ";
  print_permissions(user);
  for (const auto& [name, limit] : user["limits"].items()) {
    if (limit != 0) std::cout << ", " << name << " " << limit;
  }
  std::cout << (user.value("has_password", false) ? "\n" : ", no password\n");
  if (!user.contains("databases")) return;
  for (const auto& [database, grant] : user["databases"].items())
    print_grant(user.value("name", ""), database, grant);
}

std::string path_of(const std::string& collection, const std::string& name) {
  return "/v1/" + collection + "/" + url_encoded(name);
}

std::string path_of_grant(const AccountFlags& flags) {
  return path_of("users", flags.name) + "/databases/" + url_encoded(further_database(flags));
}

// A right may be given before there is a table. More often, the name is wrong.
void warn_of_names(AccountFlags& flags, const JsonTree& tables) {
  for (const auto& [name, access] : tables.items()) {
    const Result<JsonTree> table = flags.server.send("GET", path_of("tables", name));
    if (!table && table.error().code == ErrorCode::not_found)
      std::cerr << "quorate: there is no table " << name << " yet\n";
    if (table && table->value("kind", "") == "view")
      std::cerr << "quorate: " << name
                << " is a view, and has no permissions of its own: those on its tables apply\n";
  }
}

bool names_table(const JsonTree& tables, const std::string& table) {
  for (const auto& each : tables.items()) {
    if (equal_ignoring_case(each.key(), table)) return true;
  }
  return false;
}

int set_password(AccountFlags& flags) {
  const Result<std::string> password = read_password(flags.name + " (new)");
  if (!password) return report_failure(password.error().message);
  return finish(flags.server.send("PUT", path_of("users", flags.name) + "/password",
                                  JsonTree{{"password", *password}}),
                print_user);
}

// Returns the user's exceptions after the command.
Result<JsonTree> tables_after(const AccountFlags& flags, const JsonTree& kept) {
  JsonTree tables = JsonTree::object();
  for (const std::string& table : flags.tables) {
    const std::size_t equals = table.rfind('=');
    if (equals == std::string::npos)
      return fail(ErrorCode::malformed_request, "--table needs NAME=none, read, write or role.");
    tables[table.substr(0, equals)] = table.substr(equals + 1);
  }
  for (const auto& [name, access] : kept.items()) {
    const bool is_revoked = flags.role == "none" && access != "none";
    if (!names_table(tables, name) && !is_revoked) tables[name] = access;
  }
  JsonTree exceptions = JsonTree::object();
  for (const auto& [name, access] : tables.items()) {
    if (access != "role") exceptions[name] = access;
  }
  return exceptions;
}

// Sends the user with these permissions in `main`, and with the limits and password of the command.
Result<JsonTree> send_user(AccountFlags& flags, JsonTree body) {
  for (const auto& [name, limit] : flags.limits) body["limits"][name] = limit;
  if (flags.has_password) {
    const Result<std::string> password = read_password(flags.name);
    if (!password) return fail(password);
    body["password"] = *password;
  }
  return flags.server.send("PUT", path_of("users", flags.name), body);
}

// A new user gets the grant in the same change, and so is never one of the cluster.
int set_grant(AccountFlags& flags, const JsonTree& grant, const Result<JsonTree>& former) {
  const std::string database = further_database(flags);
  if (!former) {
    JsonTree body{{"role", "none"}};
    body["databases"][database] = grant;
    return finish(send_user(flags, std::move(body)), print_user);
  }
  const int status = finish(flags.server.send("PUT", path_of_grant(flags), grant),
                            [&](const JsonTree& set) { print_grant(flags.name, database, set); });
  if (status != EXIT_SUCCESS || (flags.limits.empty() && !flags.has_password)) return status;
  return finish(send_user(flags, JsonTree::object()), [](const JsonTree&) {});
}

int set_user(AccountFlags& flags) {
  const bool keeps_rights = flags.role.empty();
  // Limits and the password belong to no database.
  const bool keeps_all = keeps_rights && flags.tables.empty();
  if (keeps_all && flags.limits.empty()) {
    if (flags.has_password) return set_password(flags);
    return report_failure("Give --role, --table, --password or a limit.");
  }
  if (keeps_all) flags.server.options.database.clear();
  const Result<JsonTree> former = flags.server.send("GET", path_of("users", flags.name));
  if (!former && former.error().code != ErrorCode::not_found)
    return report_failure(former.error().message);
  if (!former && keeps_rights)
    return report_failure(former.error().message + " A new user needs --role.");
  const std::string database = further_database(flags);
  JsonTree before = former ? permissions_in(*former, database) : JsonTree();
  if (before.is_null()) before = {{"role", "none"}, {"tables", JsonTree::object()}};
  const Result<JsonTree> tables = tables_after(flags, before["tables"]);
  if (!tables) return report_failure(tables.error().message);
  JsonTree after = JsonTree::object();
  if (!keeps_rights) after["role"] = flags.role;
  if (!flags.tables.empty()) after["tables"] = *tables;
  const int status = database.empty() ? finish(send_user(flags, after), print_user)
                                      : set_grant(flags, after, former);
  if (status != EXIT_SUCCESS) return status;
  if (database.empty() && flags.role == "admin" && !flags.server.options.database.empty()) {
    std::cerr << "quorate: " << flags.name
              << " is now an admin of the cluster, who can change users and delete any database. "
                 "For main alone, use --role database_admin\n";
  }
  if (!flags.tables.empty()) warn_of_names(flags, *tables);
  return status;
}

int list_users(AccountFlags& flags) {
  const std::string database = flags.is_database_explicit ? further_database(flags) : "";
  return finish(flags.server.send("GET", "/v1/users"), [&database](const JsonTree& answer) {
    for (const JsonTree& user : answer["users"]) {
      if (database.empty()) {
        print_user(user);
      } else if (const JsonTree grant = permissions_in(user, database); !grant.is_null()) {
        print_grant(user.value("name", ""), database, grant);
      }
    }
  });
}

int create_token(AccountFlags& flags) {
  JsonTree body{{"user", flags.name}, {"note", flags.note}};
  if (flags.expires_in_s != 0) body["expires_in_s"] = flags.expires_in_s;
  if (flags.is_database_explicit || !further_database(flags).empty())
    body["database"] = flags.server.options.database;
  return finish(flags.server.send("POST", "/v1/tokens", body), [&flags](const JsonTree& token) {
    if (token.contains("database") && !flags.is_database_explicit)
      std::cerr << "quorate: the token is good only for " << further_database(flags) << "\n";
    std::cout << token.value("token", "") << "\n";
  });
}

void end_line_with_expiry(const JsonTree& token) {
  if (token["expires_ms"].is_number()) {
    const std::time_t expires = token["expires_ms"].get<std::int64_t>() / 1'000;
    std::cout << " (until " << std::put_time(std::gmtime(&expires), "%F %T UTC") << ")";
  }
  std::cout << "\n";
}

int list_tokens(AccountFlags& flags) {
  return finish(flags.server.send("GET", "/v1/tokens"), [&flags](const JsonTree& answer) {
    for (const JsonTree& token : answer["tokens"]) {
      const std::string database = token.value("database", "");
      if (flags.is_database_explicit && database != flags.server.options.database) continue;
      std::cout << token.value("id", "") << " " << on_one_line(token.value("user", "")) << " "
                << on_one_line(token.value("note", ""));
      if (!database.empty()) std::cout << " (only " << on_one_line(database) << ")";
      end_line_with_expiry(token);
    }
    if (flags.is_database_explicit) return;
    for (const JsonTree& token : answer.value("join_tokens", JsonTree::array())) {
      const std::string replaced = token.value("replaces", "");
      std::cout << token.value("id", "") << " (join token) "
                << (replaced.empty() ? "adds a node" : "replaces " + on_one_line(replaced));
      end_line_with_expiry(token);
    }
  });
}

int remove(AccountFlags& flags, const std::string& collection, const std::string& name) {
  return finish(flags.server.send("DELETE", path_of(collection, name)), [](const JsonTree& answer) {
    std::cout << "removed " << answer.value("removed", "") << "\n";
  });
}

// The environment must not decide whether a user goes, or only one of their grants.
int remove_user(AccountFlags& flags) {
  const std::string database = further_database(flags);
  if (database.empty() && !flags.is_database_explicit) return remove(flags, "users", flags.name);
  if (database.empty()) {
    return report_failure("To take away the permissions in main, use: quorate user set " +
                          flags.name + " --role none");
  }
  if (!flags.is_database_explicit) {
    return report_failure("The environment or the URL names the database " + database +
                          ". Give --database " + database +
                          " to take away the permissions there, or name no database " +
                          "to remove the user.");
  }
  return finish(flags.server.send("DELETE", path_of_grant(flags)), [&](const JsonTree&) {
    std::cout << "removed " << flags.name << " from " << database << "\n";
  });
}

// A role that is meant for one database must not become one in `main`, and so in the cluster.
int run_in_database(AccountFlags& flags, const std::function<int(AccountFlags&)>& run) {
  if (auto taken = take_database_from_urls(flags.server.options); !taken)
    return report_failure(taken.error().message);
  if (!flags.server.options.database.empty()) return run(flags);
  // It finds a node that responds.
  if (auto seen = flags.server.send("GET", "/v1/cluster"); !seen)
    return report_failure(seen.error().message);
  const Result<std::string> choice = flags.server.choice_in_url();
  if (!choice) return report_failure(choice.error().message);
  if (choice->empty()) return run(flags);
  return report_failure("The URL leads to another database than main. Name it with --database.");
}

// `database_help` is that of --database. Empty: the command has no such option.
CLI::App& add_account_command(CLI::App& parent, const std::string& name,
                              const std::string& description, std::function<int()>& chosen,
                              std::function<int(AccountFlags&)> run, FlagsPtr flags,
                              const std::string& database_help = "") {
  const auto add = database_help.empty() ? add_client_command : add_data_command;
  CLI::App& command = add(
      parent, name, description, chosen,
      [run = std::move(run), flags] {
        return flags->has_database ? run_in_database(*flags, run) : run(*flags);
      },
      flags);
  if (!database_help.empty()) command.get_option("--database")->description(database_help);
  return command;
}

}  // namespace

void add_account_commands(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& user = *app.add_subcommand("user", "Decide who may use a cluster, and for what");
  user.require_subcommand(1);
  add_account_command(user, "list", "List the users", chosen, list_users,
                      std::make_shared<AccountFlags>(),
                      "List only the permissions in this database.");
  const auto set_flags = std::make_shared<AccountFlags>();
  CLI::App& set = add_account_command(
      user, "set", "Create or change a user", chosen, set_user, set_flags,
      "The database that --role and --table are for. By default, QUORATE_DATABASE, or else main, "
      "whose admins are admins of the cluster.");
  set.add_option("name", set_flags->name, "The user's name.")->type_name("NAME")->required();
  set.add_option("--role", set_flags->role,
                 "What they may do with all tables: none, read or write; a database_admin may do "
                 "everything in the database, and an admin of main in the whole cluster. "
                 "Exceptions for tables stay, but none also ends those that allow something. "
                 "Required for a new user.")
      ->type_name("ROLE");
  set.add_option("--table", set_flags->tables,
                 "A different permission for one table: none, read or write, or role to remove the "
                 "exception. May be repeated.")
      ->type_name("NAME=PERMISSION")
      ->allow_extra_args(false);
  set.add_flag(
      "--password", set_flags->has_password,
      "Ask for a new password, or read it from a pipe. With --login, users can change their own.");
  const auto add_limit = [&](const std::string& option, const std::string& name,
                             const std::string& description) {
    return set
        .add_option_function<std::uint32_t>(
            option, [set_flags, name](std::uint32_t limit) { set_flags->limits[name] = limit; },
            description + " 0: no limit. Without this, it stays as it is.")
        ->type_name("N");
  };
  add_limit("--requests-per-second", "requests_per_second", "How many requests they may send.");
  add_limit("--concurrent-requests", "concurrent_requests", "How many may run at once.");
  add_limit("--statement-time-ms", "statement_time_ms",
            "How long each statement may run, such as 500ms or 10s.")
      ->type_name("MS")
      ->transform(duration_in(DurationUnit::milliseconds));
  const auto removed = std::make_shared<AccountFlags>();
  add_account_command(user, "remove", "Remove a user and their tokens", chosen, remove_user,
                      removed, "Revoke only their permissions in this database.")
      .add_option("name", removed->name, "The user's name.")
      ->type_name("NAME")
      ->required();

  CLI::App& token =
      *app.add_subcommand("token", "Create, list and revoke tokens that act for a user");
  token.require_subcommand(1);
  add_account_command(token, "list", "List the tokens", chosen, list_tokens,
                      std::make_shared<AccountFlags>(),
                      "List only the tokens that are limited to this database.");
  const auto created = std::make_shared<AccountFlags>();
  CLI::App& create = add_account_command(token, "create", "Create a token, and print it once",
                                         chosen, create_token, created,
                                         "The only database that it is valid for. By default, "
                                         "QUORATE_DATABASE, or else all of the user's.");
  create.add_option("user", created->name, "The user for whom it acts.")
      ->type_name("USER")
      ->required();
  create.add_option("--note", created->note, "What it is for.")->type_name("TEXT");
  create
      .add_option("--expires-in-s", created->expires_in_s,
                  "The token's lifetime, such as 3600, 12h or 30d. By default, it does not expire.")
      ->type_name("SECONDS")
      ->transform(duration_in(DurationUnit::seconds))
      ->check(CLI::Range(std::int64_t{1}, std::int64_t{std::numeric_limits<std::uint32_t>::max()}));
  const auto revoked = std::make_shared<AccountFlags>();
  add_account_command(
      token, "revoke", "Revoke a token", chosen,
      [](AccountFlags& flags) {
        const std::optional<TokenText> whole = parse_token(flags.name);
        return remove(flags, "tokens", whole ? std::string(whole->id) : flags.name);
      },
      revoked)
      .add_option("id", revoked->name, "Its id, as `quorate token list` shows it, or the token.")
      ->type_name("ID")
      ->required();
}

}  // namespace quorate
