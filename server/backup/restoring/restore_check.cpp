#include "server/backup/restoring/restore_check.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <fstream>
#include <iostream>
#include <sstream>
#include <utility>
#include <vector>

#include "base/util/digest.hpp"
#include "base/util/unix_time.hpp"
#include "base/util/waiting.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// A server that keeps restarting does not check each time.
constexpr std::chrono::milliseconds kFirstCheckAfter = std::chrono::minutes(10);
constexpr std::chrono::milliseconds kRepeatCheckAfter = std::chrono::hours(1);
constexpr std::chrono::milliseconds kLongestCheck = std::chrono::hours(12);
constexpr std::uintmax_t kCheckLeavesBytes = 512UL * 1024 * 1024;
constexpr std::chrono::milliseconds kSpaceLookTime{20};
constexpr int kCheckNiceness = 10;
constexpr const char* kCheckOutput = "output";
constexpr std::string_view kLossWord = "lost ";

// Several servers may share --backup-check-dir.
fs::path check_directory_of(const BackupOptions& options, const std::string& database) {
  if (options.check_directory.empty()) return database + ".backup-check";
  return fs::path(options.check_directory) /
         ("quorate-check-" + to_string(digest_of(fs::absolute(database).string())));
}

}  // namespace

RestoreCheck::RestoreCheck(BackupOptions options, const std::string& database)
    : options_(std::move(options)),
      directory_(check_directory_of(options_, database)),
      not_before_ms_(unix_ms() + std::min(options_.check_every, kFirstCheckAfter).count()) {
  stop();
}

void RestoreCheck::start_if_due(const std::string& cluster_id, std::int64_t passed_ms) {
  const std::int64_t now_ms = unix_ms();
  if (options_.check_every.count() == 0 || child_ != 0 || result_ || now_ms < not_before_ms_ ||
      now_ms - passed_ms < options_.check_every.count())
    return;
  began_ms_ = now_ms;
  losses_ = {};
  if (auto spawned = spawn(cluster_id); !spawned) result_ = fail(spawned);
}

Result<void> RestoreCheck::spawn(const std::string& cluster_id) {
  std::error_code error;
  fs::create_directories(directory_, error);
  if (!error) fs::permissions(directory_, fs::perms::owner_all, error);
  if (error) {
    return fail(ErrorCode::io_error, "Cannot create " + directory_.string() + ": " +
                                         error.message() + ". See --backup-check-dir.");
  }
  std::vector<std::string> words{"quorate",
                                 "backup",
                                 "verify",
                                 "--for-server",
                                 "--from=" + options_.to,
                                 "--cluster-id=" + cluster_id,
                                 "--directory=" + directory_.string()};
  if (!options_.key_file.empty()) words.push_back("--backup-key-file=" + options_.key_file);
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  const fs::path output = directory_ / kCheckOutput;
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, output.c_str(),
                                   O_WRONLY | O_CREAT | O_TRUNC, S_IRUSR | S_IWUSR);
  posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  // This is the running program, even after an upgrade has replaced its file.
  const int failure =
      ::posix_spawn(&child_, "/proc/self/exe", &files, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&files);
  if (failure == 0) return {};
  child_ = 0;
  return fail(ErrorCode::io_error,
              "Cannot start the check: " + std::generic_category().message(failure) + ".");
}

std::optional<Result<Index>> RestoreCheck::take_result() {
  if (int status = -1; child_ != 0 && ::waitpid(child_, &status, WNOHANG) != 0) {
    child_ = 0;
    result_ = result_of(status);
  } else if (child_ != 0 && unix_ms() - began_ms_ > kLongestCheck.count()) {
    result_ = fail(ErrorCode::deadline_exceeded, "The restore did not end within 12 hours.");
  }
  if (!result_) return std::nullopt;
  stop();
  not_before_ms_ = unix_ms() + std::min(options_.check_every, kRepeatCheckAfter).count();
  return std::exchange(result_, std::nullopt);
}

// The child prints "index N was restored", and its complaints after "quorate: ".
Result<Index> RestoreCheck::result_of(int status) {
  constexpr std::string_view kComplaint = "quorate: ";
  std::ifstream output(directory_ / kCheckOutput);
  std::string complaint;
  Index index = 0;
  for (std::string line, word; std::getline(output, line);) {
    if (line.starts_with("index ")) std::istringstream(line) >> word >> index;
    if (line.starts_with(kLossWord)) {
      const std::optional<DatabaseId> id = parse_database_id(line.substr(kLossWord.size()));
      if (id) losses_.databases.insert(*id);
      losses_.has_log |= !id;
    }
    if (line.starts_with(kComplaint) && complaint.empty())
      complaint = line.substr(kComplaint.size());
  }
  if (status == 0) return index;
  if (complaint.empty() && WIFSIGNALED(status))
    complaint = "The restore was ended by signal " + std::to_string(WTERMSIG(status)) + ".";
  return fail(ErrorCode::io_error, complaint.empty() ? "The restore gave no reason." : complaint);
}

void RestoreCheck::stop() {
  if (child_ != 0) {
    ::kill(child_, SIGKILL);
    ::waitpid(std::exchange(child_, 0), nullptr, 0);
  }
  std::error_code ignored;
  fs::remove_all(directory_, ignored);
}

void print_restore_losses(const RestoreLosses& losses) {
  for (const DatabaseId id : losses.databases)
    std::cout << kLossWord << database_id_text(id) << "\n";
  if (losses.has_log) std::cout << kLossWord << "log\n";
  std::cout.flush();
}

std::jthread run_as_restore_check(const fs::path& directory) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::setpriority(PRIO_PROCESS, 0, kCheckNiceness);
  const auto end_if_full = [directory] {
    std::error_code ignored;
    if (fs::space(directory, ignored).available >= kCheckLeavesBytes) return;
    for (const fs::directory_entry& each : fs::directory_iterator(directory, ignored)) {
      if (each.is_directory(ignored)) fs::remove_all(each.path(), ignored);
    }
    std::cerr << "quorate: The disk of " << directory.parent_path().string()
              << " has no room for a restore. Name another with --backup-check-dir.\n";
    std::_Exit(EXIT_FAILURE);
  };
  end_if_full();
  return std::jthread([end_if_full](const std::stop_token& stop) {
    for (; !stop.stop_requested(); sleep_unless_stopped(stop, kSpaceLookTime)) end_if_full();
  });
}

}  // namespace quorate
