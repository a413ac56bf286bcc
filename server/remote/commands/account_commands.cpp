#include "server/remote/commands/account_commands.hpp"

#include <CLI/CLI.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <iomanip>
#include <iostream>
#include <limits>
#include <map>
#include <memory>

#include "core/util/ascii.hpp"
#include "server/access/secrets.hpp"
#include "server/remote/client/client_command.hpp"
#include "server/remote/shell/text_table.hpp"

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

void print_user(const JsonTree& user) {
  std::cout << on_one_line(user.value("name", "")) << ": " << user.value("role", "");
  for (const auto& [table, access] : user["tables"].items())
    std::cout << ", " << on_one_line(table) << "=" << access.get<std::string>();
  for (const auto& [name, limit] : user["limits"].items()) {
    if (limit != 0) std::cout << ", " << name << " " << limit;
  }
  std::cout << (user.value("has_password", false) ? "\n" : ", no password\n");
}

std::string path_of(const std::string& collection, const std::string& name) {
  return "/v1/" + collection + "/" + boost::urls::encode(name, boost::urls::unreserved_chars);
}

// A right may be given before there is a table. More often, the name is wrong.
void warn_of_names(AccountFlags& flags, const JsonTree& tables) {
  for (const auto& [name, access] : tables.items()) {
    const Result<JsonTree> table = flags.server.send("GET", path_of("tables", name));
    if (!table && table.error().code == ErrorCode::not_found)
      std::cerr << "quorate: there is no table " << name << " yet\n";
    if (table && table->value("kind", "") == "view")
      std::cerr << "quorate: " << name
                << " is a view, and has no rights of its own: those to its tables count\n";
  }
}

bool names_table(const JsonTree& tables, const std::string& table) {
  for (const auto& each : tables.items()) {
    if (equal_ignoring_case(each.key(), table)) return true;
  }
  return false;
}

// --role replaces the exceptions too, which may open a table that was closed.
void warn_of_lifted(const JsonTree& former, const JsonTree& tables) {
  for (const auto& [name, access] : former.items()) {
    if (names_table(tables, name)) continue;
    std::cerr << "quorate: " << on_one_line(name) << "=" << access.get<std::string>()
              << " no longer holds: --role replaces all permissions\n";
  }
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
      return fail(ErrorCode::malformed_request, "--table needs NAME=none, read or write.");
    tables[table.substr(0, equals)] = table.substr(equals + 1);
  }
  for (const auto& [name, access] : kept.items()) {
    if (!names_table(tables, name)) tables[name] = access;
  }
  return tables;
}

int set_user(AccountFlags& flags) {
  const bool keeps_rights = flags.role.empty();
  if (keeps_rights && flags.tables.empty() && flags.limits.empty()) {
    if (flags.has_password) return set_password(flags);
    return report_failure("Give --role, --table, --password or a limit.");
  }
  const std::string path = path_of("users", flags.name);
  const Result<JsonTree> former = flags.server.send("GET", path);
  if (!former && former.error().code != ErrorCode::not_found)
    return report_failure(former.error().message);
  if (!former && keeps_rights)
    return report_failure(former.error().message + " A new user needs --role.");
  const Result<JsonTree> tables =
      tables_after(flags, keeps_rights ? (*former)["tables"] : JsonTree::object());
  if (!tables) return report_failure(tables.error().message);
  JsonTree body{{"role", keeps_rights ? former->value("role", "") : flags.role}};
  body["tables"] = *tables;
  body["limits"] = former ? (*former)["limits"] : JsonTree::object();
  for (const auto& [name, limit] : flags.limits) body["limits"][name] = limit;
  if (flags.has_password) {
    const Result<std::string> password = read_password(flags.name);
    if (!password) return report_failure(password.error().message);
    body["password"] = *password;
  }
  const int status = finish(flags.server.send("PUT", path, body), print_user);
  if (status != EXIT_SUCCESS) return status;
  if (former) warn_of_lifted((*former)["tables"], *tables);
  warn_of_names(flags, *tables);
  return status;
}

int list_users(AccountFlags& flags) {
  return finish(flags.server.send("GET", "/v1/users"), [](const JsonTree& answer) {
    for (const JsonTree& user : answer["users"]) print_user(user);
  });
}

int create_token(AccountFlags& flags) {
  JsonTree body{{"user", flags.name}, {"note", flags.note}};
  if (flags.expires_in_s != 0) body["expires_in_s"] = flags.expires_in_s;
  return finish(flags.server.send("POST", "/v1/tokens", body),
                [](const JsonTree& token) { std::cout << token.value("token", "") << "\n"; });
}

int list_tokens(AccountFlags& flags) {
  return finish(flags.server.send("GET", "/v1/tokens"), [](const JsonTree& answer) {
    for (const JsonTree& token : answer["tokens"]) {
      std::cout << token.value("id", "") << " " << on_one_line(token.value("user", "")) << " "
                << on_one_line(token.value("note", ""));
      if (token["expires_ms"].is_number()) {
        const std::time_t expires = token["expires_ms"].get<std::int64_t>() / 1'000;
        std::cout << " (until " << std::put_time(std::gmtime(&expires), "%F %T UTC") << ")";
      }
      std::cout << "\n";
    }
  });
}

int remove(AccountFlags& flags, const std::string& collection, const std::string& name) {
  return finish(flags.server.send("DELETE", path_of(collection, name)), [](const JsonTree& answer) {
    std::cout << "removed " << answer.value("removed", "") << "\n";
  });
}

CLI::App& add_account_command(CLI::App& parent, const std::string& name,
                              const std::string& description, std::function<int()>& chosen,
                              std::function<int(AccountFlags&)> run, FlagsPtr flags) {
  return add_client_command(
      parent, name, description, chosen, [run = std::move(run), flags] { return run(*flags); },
      flags);
}

}  // namespace

void add_account_commands(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& user = *app.add_subcommand("user", "Decide who may use a cluster, and for what");
  user.require_subcommand(1);
  add_account_command(user, "list", "List the users", chosen, list_users,
                      std::make_shared<AccountFlags>());
  const auto set_flags = std::make_shared<AccountFlags>();
  CLI::App& set =
      add_account_command(user, "set", "Create or change a user", chosen, set_user, set_flags);
  set.add_option("name", set_flags->name, "The user's name.")->type_name("NAME")->required();
  set.add_option("--role", set_flags->role,
                 "What they may do with all tables: none, read or write; an admin may do "
                 "everything. It replaces all their permissions, also those of an earlier --table. "
                 "Required for a new user.")
      ->type_name("ROLE");
  set.add_option("--table", set_flags->tables,
                 "Another right to one table: none, read or write. Give it once for each.")
      ->type_name("NAME=RIGHT")
      ->allow_extra_args(false);
  set.add_flag(
      "--password", set_flags->has_password,
      "Ask for a new password, or read it from a pipe. With --login, users can change their own.");
  const auto add_limit = [&](const std::string& option, const std::string& name,
                             const std::string& description) {
    set.add_option_function<std::uint32_t>(
           option, [set_flags, name](std::uint32_t limit) { set_flags->limits[name] = limit; },
           description + " 0: no limit. Without this, it stays as it is.")
        ->type_name("N");
  };
  add_limit("--requests-per-second", "requests_per_second", "How many requests they may send.");
  add_limit("--concurrent-requests", "concurrent_requests", "How many may run at once.");
  add_limit("--statement-time-ms", "statement_time_ms", "How long each statement may run.");
  const auto removed = std::make_shared<AccountFlags>();
  add_account_command(
      user, "remove", "Remove a user and their tokens", chosen,
      [](AccountFlags& flags) { return remove(flags, "users", flags.name); }, removed)
      .add_option("name", removed->name, "The user's name.")
      ->type_name("NAME")
      ->required();

  CLI::App& token =
      *app.add_subcommand("token", "Create, list and revoke tokens that act for a user");
  token.require_subcommand(1);
  add_account_command(token, "list", "List the tokens", chosen, list_tokens,
                      std::make_shared<AccountFlags>());
  const auto created = std::make_shared<AccountFlags>();
  CLI::App& create = add_account_command(token, "create", "Create a token, and print it once",
                                         chosen, create_token, created);
  create.add_option("user", created->name, "The user for whom it acts.")
      ->type_name("USER")
      ->required();
  create.add_option("--note", created->note, "What it is for.")->type_name("TEXT");
  create
      .add_option("--expires-in-s", created->expires_in_s,
                  "The token's lifetime. By default, it does not expire.")
      ->type_name("SECONDS")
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
