#include "clients/child/child_program.hpp"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>

#include "base/files/file.hpp"
#include "base/files/owned_descriptor.hpp"
#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/child/exec_arguments.hpp"

namespace quorate::child {
namespace {

constexpr std::chrono::milliseconds kProgramPause{5};
constexpr std::size_t kMaxOutputBytes = 64UL * 1024 * 1024;
constexpr std::size_t kQuotedErrorBytes = 400;
constexpr int kCannotRunCode = 127;
constexpr int kFirstOwnDescriptor = 3;
constexpr int kMaxPassedDescriptors = 8;

// A program is listed before anybody can reap it.
struct ProgramList {
  Mutex mutex;
  std::set<pid_t> running GUARDED_BY(mutex);
};

ProgramList& program_list() {
  static ProgramList list;
  return list;
}

// Other threads were running at the fork, so this only makes system calls.
[[noreturn]] void become_program(const ExecArguments& arguments, const char* program, int first,
                                 const std::vector<int>& descriptors) {
  ::setpgid(0, 0);
  for (int number = 1; number < NSIG; ++number) std::signal(number, SIG_DFL);
  const sigset_t none{};
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  // A descriptor may have the number that another one is to get.
  std::array<int, kMaxPassedDescriptors> copies{};
  int count = 0;
  for (const int each : descriptors)
    copies.at(count++) = ::fcntl(each, F_DUPFD, first + kMaxPassedDescriptors);
  for (int index = 0; index < count; ++index) ::dup2(copies.at(index), first + index);
  ::closefrom(first + count);
  arguments.execute(program);
  ::_exit(kCannotRunCode);
}

std::size_t size_of_capture(const OwnedDescriptor& file) {
  struct stat status = {};
  return ::fstat(file.get(), &status) == 0 ? static_cast<std::size_t>(status.st_size) : 0;
}

std::string end_of_capture(const OwnedDescriptor& file, std::size_t max_bytes) {
  const std::size_t size = size_of_capture(file);
  std::string text(std::min(size, max_bytes), '\0');
  const ssize_t count =
      ::pread(file.get(), text.data(), text.size(), static_cast<off_t>(size - text.size()));
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  return text;
}

std::string complaint_of(const std::string& program, int status, const OwnedDescriptor& errors) {
  std::string text = end_of_capture(errors, kQuotedErrorBytes);
  text.erase(text.find_last_not_of(" \r\n") + 1);
  if (size_of_capture(errors) > kQuotedErrorBytes) text.erase(0, text.find('\n') + 1);
  if (!text.empty()) return text;
  if (WIFSIGNALED(status)) return program + " was killed.";
  if (WEXITSTATUS(status) == kCannotRunCode) return "Cannot run " + program + ".";
  return program + " has exited with " + std::to_string(WEXITSTATUS(status)) + ".";
}

}  // namespace

// Files take the place of pipes, so that a daemon which the program leaves holds nobody up.
Result<std::string> run_program(const ProgramCall& call) {
  const std::string& program = call.words.front();
  const OwnedDescriptor input(::memfd_create("input", MFD_CLOEXEC));
  const OwnedDescriptor output(::memfd_create("output", MFD_CLOEXEC));
  const OwnedDescriptor errors(::memfd_create("errors", MFD_CLOEXEC));
  if (!output.is_open() || !errors.is_open() ||
      ::pwrite(input.get(), call.input.data(), call.input.size(), 0) != std::ssize(call.input))
    return file_error("run", program);
  const ExecArguments arguments(call.words);
  const std::vector<int> descriptors{input.get(), output.get(), errors.get()};
  ProgramList& list = program_list();
  MutexLock lock(list.mutex);
  const pid_t process = ::fork();
  if (process < 0) return file_error("run", program);
  if (process == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    become_program(arguments, program.c_str(), STDIN_FILENO, descriptors);
  }
  list.running.insert(process);
  lock.unlock();
  ::setpgid(process, process);
  int status = 0;
  pid_t reaped = 0;
  poll_until(SteadyTime::clock::now() + call.time, kProgramPause, [&] {
    reaped = ::waitpid(process, &status, WNOHANG);
    return reaped != 0 || (call.is_unwanted && call.is_unwanted()) ||
           size_of_capture(output) + size_of_capture(errors) > kMaxOutputBytes;
  });
  // A process in a FUSE request ends only with that request, so it is reaped later.
  if (reaped == 0) ::kill(-process, SIGKILL);
  const MutexLock last_lock(list.mutex);
  list.running.erase(process);
  if (reaped != process) return fail(ErrorCode::io_error, program + " has not ended in time.");
  if (status != 0) return fail(ErrorCode::io_error, complaint_of(program, status, errors));
  return end_of_capture(output, kMaxOutputBytes);
}

Result<std::string> run_systemctl(std::vector<std::string> words) {
  words.insert(words.begin(), "systemctl");
  // systemd has its own limits for a start and a stop.
  return run_program({.words = std::move(words), .time = std::chrono::hours(2)});
}

Result<void> start_own_helper(std::vector<std::string> words, const std::vector<int>& descriptors) {
  const ExecArguments arguments(std::move(words));
  const pid_t process = ::fork();
  if (process < 0) return file_error("run", "/proc/self/exe");
  if (process == 0) become_program(arguments, "/proc/self/exe", kFirstOwnDescriptor, descriptors);
  return {};
}

std::set<pid_t> running_programs() {
  ProgramList& list = program_list();
  const MutexLock lock(list.mutex);
  return list.running;
}

void reap_other_children(pid_t awaited) {
  ProgramList& list = program_list();
  const MutexLock lock(list.mutex);
  for (siginfo_t end{}; ::waitid(P_ALL, 0, &end, WEXITED | WNOHANG | WNOWAIT) == 0; end = {}) {
    if (end.si_pid == 0 || end.si_pid == awaited || list.running.contains(end.si_pid)) return;
    ::waitpid(end.si_pid, nullptr, WNOHANG);
  }
}

}  // namespace quorate::child
