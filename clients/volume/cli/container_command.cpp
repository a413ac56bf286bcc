#include "clients/volume/cli/container_command.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <span>
#include <string_view>

namespace quorate::volume {
namespace {

using CommandWords = std::span<const std::string>;

constexpr std::array kContainerPrograms{"docker", "docker-compose", "docker.io",    "nerdctl",
                                        "podman", "podman-compose", "podman-remote"};
constexpr std::array kStartingVerbs{"exec", "kube", "play", "restart", "run", "start", "up"};
// Programs that run their arguments, and the words of a shell that precede a command.
constexpr std::array kCommandWrappers{
    "!",       "ash",    "bash", "busybox", "chrt",      "command", "dash",        "do",
    "doas",    "elif",   "else", "env",     "dumb-init", "eval",    "exec",        "fish",
    "flock",   "gosu",   "if",   "ionice",  "ksh",       "nice",    "nohup",       "runuser",
    "setpriv", "setsid", "sg",   "sh",      "stdbuf",    "su",      "su-exec",     "sudo",
    "taskset", "then",   "time", "timeout", "tini",      "until",   "systemd-run", "while",
    "xargs",   "zsh",    "{"};
constexpr int kMaxScriptDepth = 4;

bool is_program_among(const std::string& word, std::span<const char* const> names) {
  return std::ranges::count(names, std::filesystem::path(word).filename().native()) != 0;
}

// Splits at a shell's operators and spaces, and removes quotes and comments. It expands nothing.
std::vector<std::vector<std::string>> commands_of_script(std::string_view script) {
  std::vector<std::vector<std::string>> commands(1);
  std::string word;
  const auto end_word = [&] {
    if (!word.empty()) commands.back().push_back(word);
    word.clear();
  };
  char quote = 0;
  for (std::size_t at = 0; at < script.size(); ++at) {
    const char each = script[at];
    if (each == '\\' && quote != '\'' && at + 1 < script.size()) {
      if (script[++at] != '\n') word += script[at];
    } else if (quote == 0 ? each == '\'' || each == '"' : each == quote) {
      quote = quote == 0 ? each : '\0';
    } else if (quote == 0 && each == '#' && word.empty()) {
      at = std::min(script.find('\n', at), script.size()) - 1;
    } else if (quote == 0 && std::string_view(" \t\n;&|()`").contains(each)) {
      end_word();
      if (each != ' ' && each != '\t') commands.emplace_back();
    } else {
      word += each;
    }
  }
  end_word();
  return commands;
}

// Wrappers have too many options to parse. So a name counts anywhere after one, but only with a
// verb: in `sudo -u docker app`, it is a user.
std::string starter_among(CommandWords words, int depth) {
  while (!words.empty() && words.front().contains('=')) words = words.subspan(1);
  if (words.empty() || depth > kMaxScriptDepth) return {};
  const bool is_wrapped = is_program_among(words.front(), kCommandWrappers);
  for (std::size_t at = 0; at < (is_wrapped ? words.size() : 1); ++at) {
    const CommandWords rest = words.subspan(at + 1);
    if (is_program_among(words[at], kContainerPrograms) &&
        std::ranges::find_first_of(rest, kStartingVerbs) != rest.end())
      return std::filesystem::path(words[at]).filename();
    if (at == 0 || words[at].find_first_of(" \t\n") == std::string::npos) continue;
    for (const std::vector<std::string>& command : commands_of_script(words[at])) {
      if (std::string found = starter_among(command, depth + 1); !found.empty()) return found;
    }
  }
  return {};
}

}  // namespace

std::string container_program_in(const std::vector<std::string>& command) {
  if (!command.empty() && is_program_among(command.front(), kContainerPrograms))
    return std::filesystem::path(command.front()).filename();
  return starter_among(command, 0);
}

}  // namespace quorate::volume
