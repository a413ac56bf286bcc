#include "server/cli/help_files.hpp"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>
#include <string>
#include <vector>

#include "base/util/version.hpp"

namespace quorate {
namespace {

// Calls `visit` with the program and each command, and their names, such as "user set".
void for_each_command(const CLI::App& app, const std::string& name,
                      const std::function<void(const CLI::App&, const std::string&)>& visit) {
  visit(app, name);
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    for_each_command(*command,
                     name.empty() ? command->get_name() : name + " " + command->get_name(), visit);
}

std::vector<const CLI::Option*> shown_options(const CLI::App& command) {
  return command.get_options(
      [](const CLI::Option* option) { return !option->get_group().empty(); });
}

bool takes_file(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  return type.starts_with("FILE") || type.starts_with("DIR") || type.starts_with("PATH");
}

// zsh understands it, too.
std::string bash_completion(const CLI::App& app) {
  std::string cases;
  std::string files;
  for_each_command(app, "", [&](const CLI::App& command, const std::string& name) {
    std::string words;
    for (const CLI::App* each : command.get_subcommands([](const CLI::App*) { return true; }))
      words += each->get_name() + " ";
    for (const CLI::Option* option : shown_options(command)) {
      for (const std::string& long_name : option->get_lnames()) {
        words += "--" + long_name + " ";
        if (takes_file(*option)) files += "--" + long_name + "|";
      }
    }
    cases += "    \"" + name + "\") words=\"" + words + "\" ;;\n";
  });
  return "_quorate() {\n"
         "  local current=${COMP_WORDS[COMP_CWORD]} command= words= i\n"
         "  case ${COMP_WORDS[COMP_CWORD-1]} in\n    " +
         files +
         "-f) COMPREPLY=($(compgen -f -- \"$current\")); return ;;\n"
         "  esac\n"
         "  for ((i = 1; i < COMP_CWORD; i++)); do\n"
         "    [[ ${COMP_WORDS[i]} == -* ]] && break\n"
         "    command+=${command:+ }${COMP_WORDS[i]}\n"
         "  done\n"
         "  case $command in\n" +
         cases +
         "  esac\n"
         "  COMPREPLY=($(compgen -W \"$words\" -- \"$current\"))\n"
         "}\n"
         "complete -o default -F _quorate quorate\n";
}

std::string zsh_completion(const CLI::App& app) {
  return "#compdef quorate\nautoload -U +X bashcompinit && bashcompinit\n" + bash_completion(app);
}

// Within single quotes.
std::string escaped(std::string text) {
  for (std::size_t at = 0; (at = text.find_first_of("'\\", at)) != std::string::npos; at += 2)
    text.insert(at, 1, '\\');
  return text;
}

std::string fish_completion(const CLI::App& app) {
  std::string out = "complete -c quorate -f\n";
  for_each_command(app, "", [&](const CLI::App& command, const std::string& name) {
    const std::string last = name.substr(name.rfind(' ') + 1);
    const std::string where =
        name.empty() ? "__fish_use_subcommand" : "__fish_seen_subcommand_from " + last;
    for (const CLI::App* each : command.get_subcommands([](const CLI::App*) { return true; })) {
      out += "complete -c quorate -n '" + where + "' -a " + each->get_name() + " -d '" +
             escaped(each->get_description()) + "'\n";
    }
    for (const CLI::Option* option : shown_options(command)) {
      for (const std::string& long_name : option->get_lnames()) {
        const std::string& text = option->get_description();
        out += "complete -c quorate -n '" + where + "' -l " + long_name +
               (option->get_type_name().empty() ? ""
                : takes_file(*option)           ? " -r -F"
                                                : " -x") +
               " -d '" + escaped(text.substr(0, text.find(". "))) + "'\n";
      }
    }
  });
  return out;
}

// In the language of man pages, a line must not begin with a dot, and hyphens are dashes.
std::string roff(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (out.empty() || out.ends_with('\n')) out += "\\&";
    out += c == '\\' ? "\\e" : c == '-' ? "\\-" : std::string(1, c);
  }
  return out;
}

std::string man_page(const CLI::App& app) {
  std::string out = ".TH QUORATE 1 \"\" \"quorate " + std::string(kVersion) +
                    "\" \"User Commands\"\n.SH NAME\nquorate \\- a replicated SQL database\n"
                    ".SH SYNOPSIS\n.B quorate\n.I COMMAND\n[\\fIOPTION\\fR...]\n.SH DESCRIPTION\n" +
                    roff(app.get_description()) + "\n";
  for_each_command(app, "", [&](const CLI::App& command, const std::string& name) {
    if (name.empty()) return;
    out += ".SH \"quorate " + name + "\"\n" + roff(command.get_description()) + ".\n";
    for (const CLI::Option* option : shown_options(command)) {
      const std::string type = option->get_type_name();
      out += ".TP\n\\fB" + roff(option->get_name()) + "\\fR" +
             (type.empty() ? "" : " \\fI" + roff(type) + "\\fR") + "\n" +
             roff(option->get_description());
      const std::string standard = option->get_default_str();
      out += standard.empty() ? "\n" : " Default: " + roff(standard) + "\n";
    }
    if (const std::string footer = command.get_footer(); !footer.empty())
      out += ".PP\n.nf\n" + roff(footer) + "\n.fi\n";
  });
  return out;
}

}  // namespace

void add_help_commands(CLI::App& app, std::function<int()>& chosen) {
  const auto shell = std::make_shared<std::string>();
  CLI::App& completion = *app.add_subcommand(
      "completion", "Print a script that completes commands and options in your shell");
  completion.add_option("shell", *shell, "bash, zsh or fish.")
      ->type_name("SHELL")
      ->required()
      ->check(CLI::IsMember({"bash", "zsh", "fish"}));
  completion.footer(
      "Examples:\n"
      "  quorate completion bash > /etc/bash_completion.d/quorate\n"
      "  quorate completion zsh > ~/.zfunc/_quorate\n"
      "  quorate completion fish > ~/.config/fish/completions/quorate.fish");
  completion.callback([&app, &chosen, shell] {
    chosen = [&app, shell] {
      std::cout << (*shell == "fish"  ? fish_completion(app)
                    : *shell == "zsh" ? zsh_completion(app)
                                      : bash_completion(app));
      return EXIT_SUCCESS;
    };
  });
  CLI::App& man = *app.add_subcommand("man", "Print the manual page (quorate man | man -l -)");
  man.callback([&app, &chosen] {
    chosen = [&app] {
      std::cout << man_page(app);
      return EXIT_SUCCESS;
    };
  });
}

}  // namespace quorate
