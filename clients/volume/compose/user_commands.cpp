#include "clients/volume/compose/user_commands.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "clients/child/exec_arguments.hpp"
#include "clients/child/process_tree.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {
namespace {

constexpr std::size_t kMaxUserCommands = 1'000;
constexpr std::chrono::seconds kUnclaimedCommandTime{10};
// Those of Docker and Compose that precede the verb, and have their value in the next word.
constexpr std::array kOptionsWithValue{"-f",
                                       "--file",
                                       "-p",
                                       "--project-name",
                                       "--profile",
                                       "--env-file",
                                       "--project-directory",
                                       "--progress",
                                       "--ansi",
                                       "--parallel",
                                       "-H",
                                       "--host",
                                       "-c",
                                       "--context",
                                       "--config",
                                       "-l",
                                       "--log-level"};
constexpr auto kChangingVerbs = std::to_array<std::pair<std::string_view, UserCommand::Kind>>(
    {{"up", UserCommand::Kind::starts},
     {"start", UserCommand::Kind::starts},
     {"restart", UserCommand::Kind::starts},
     {"scale", UserCommand::Kind::starts},
     {"watch", UserCommand::Kind::starts},
     {"stop", UserCommand::Kind::stops},
     {"kill", UserCommand::Kind::stops},
     {"down", UserCommand::Kind::stops},
     {"rm", UserCommand::Kind::stops},
     {"create", UserCommand::Kind::creates},
     {"run", UserCommand::Kind::creates}});

bool is_process_alive(pid_t process) {
  return std::ranges::any_of(child::threads_of(process),
                             [](const auto& thread) { return thread.state != 'Z'; });
}

std::optional<std::string> path_of_directory(VolumeTree& tree, InodeId directory) {
  std::string path;
  while (directory != kRootInode) {
    const std::optional<FileName> name = tree.name_of(directory);
    if (!name || path.size() > PATH_MAX) return std::nullopt;
    path.insert(0, path.empty() ? name->name : name->name + "/");
    directory = name->directory;
  }
  return path.empty() ? kTopPath : path;
}

}  // namespace

std::optional<UserCommand> UserCommand::parse(const std::vector<std::string>& words) {
  if (std::ranges::count(words, "--dry-run") != 0) return std::nullopt;
  for (std::size_t at = 1; at < words.size(); ++at) {
    if (std::ranges::count(kOptionsWithValue, words[at]) != 0) {
      ++at;
    } else if (!words[at].starts_with('-') && words[at] != "compose") {
      const auto* const verb = std::ranges::find_if(
          kChangingVerbs, [&](const auto& each) { return each.first == words[at]; });
      if (verb == kChangingVerbs.end()) break;
      UserCommand command{
          .kind = verb->second,
          .arguments = {words.begin() + static_cast<std::ptrdiff_t>(at) + 1, words.end()}};
      if (command.arguments.contains("--no-start")) command.kind = Kind::creates;
      return command;
    }
  }
  return std::nullopt;
}

std::optional<std::string> UserCommands::note_reader(VolumeTree& tree, InodeId inode,
                                                     pid_t thread) {
  const std::optional<FileName> file = tree.name_of(inode);
  if (!file || (!file->name.ends_with(".yaml") && !file->name.ends_with(".yml")))
    return std::nullopt;
  const std::string about = "/proc/" + std::to_string(thread);
  if (child::line_after(about + "/comm", "") != "docker-compose" ||
      child::descends_from(::getpid(), thread))
    return std::nullopt;
  const auto process = static_cast<pid_t>(
      std::strtol(child::line_after(about + "/status", "Tgid:").c_str(), nullptr, 10));
  const std::optional<UserCommand> command =
      UserCommand::parse(child::read_terminated_texts((about + "/cmdline").c_str()));
  std::optional<std::string> path =
      command ? path_of_directory(tree, file->directory) : std::nullopt;
  const MutexLock lock(mutex_);
  if (!command || !path || calls_.size() == kMaxUserCommands ||
      std::ranges::count(calls_, process, &Call::process) != 0)
    return std::nullopt;
  calls_.push_back({.process = process, .path = *path, .command = *command});
  return command->kind == UserCommand::Kind::stops ? std::nullopt : path;
}

UserActivity UserCommands::take_activity(const std::string& path) {
  UserActivity activity;
  const MutexLock lock(mutex_);
  std::erase_if(calls_, [&](const Call& each) {
    if (each.path != path) return false;
    if (!is_process_alive(each.process)) {
      activity.ended.push_back(each.command);
      return true;
    }
    activity.is_starting |= each.command.kind == UserCommand::Kind::starts;
    activity.is_stopping |= each.command.kind == UserCommand::Kind::stops;
    return false;
  });
  return activity;
}

void UserCommands::forget_unclaimed() {
  const SteadyTime now = SteadyTime::clock::now();
  const MutexLock lock(mutex_);
  for (Call& each : calls_) {
    if (!each.ended_at && !is_process_alive(each.process)) each.ended_at = now;
  }
  std::erase_if(calls_, [now](const Call& each) {
    return now - each.ended_at.value_or(now) > kUnclaimedCommandTime;
  });
}

}  // namespace quorate::volume
