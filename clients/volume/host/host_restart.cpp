#include "clients/volume/host/host_restart.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include <array>
#include <bitset>
#include <cstdlib>

#include "base/files/file.hpp"
#include "base/process/logging.hpp"
#include "base/util/whole_number.hpp"
#include "clients/child/exec_arguments.hpp"
#include "clients/child/signal_relay.hpp"

namespace quorate::volume {
namespace {

// Later ones do not survive a restart.
constexpr std::size_t kMaxInheritedDescriptors = 1'024;
using Descriptors = std::bitset<kMaxInheritedDescriptors>;

// Those of the host's first start. An option may name one, as /dev/fd/3.
Descriptors& inherited_descriptors() {
  static Descriptors descriptors;
  return descriptors;
}

// Those that would survive an exec.
std::vector<int> lasting_descriptors() {
  std::vector<int> descriptors;
  std::error_code error;
  for (std::filesystem::directory_iterator each("/proc/self/fd", error), end; !error && each != end;
       each.increment(error)) {
    const int descriptor = whole_number<int>(each->path().filename().native()).value_or(-1);
    if (::fcntl(descriptor, F_GETFD) == 0) descriptors.push_back(descriptor);
  }
  return descriptors;
}

void note_inherited_descriptors() {
  for (const int descriptor : lasting_descriptors()) {
    const auto index = static_cast<std::size_t>(descriptor);
    if (index < kMaxInheritedDescriptors) inherited_descriptors().set(index);
  }
}

// Libraries such as libcurl open theirs without O_CLOEXEC.
void close_own_descriptors_at_exec() {
  for (const int descriptor : lasting_descriptors()) {
    const auto index = static_cast<std::size_t>(descriptor);
    if (index >= kMaxInheritedDescriptors || !inherited_descriptors().test(index))
      ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  }
}

// The file has this, and then the texts, each with a NUL.
struct RestartHead {
  sigset_t first_blocked = {};
  std::array<char, 16> process_name = {};
  bool yields = false;
  bool is_of_root = false;
  bool keeps_members = false;
  child::FailureStreak failures = {};
  fuse::Millis stays_stuck_until{0};
  Descriptors inherited = {};
};

// Each exit follows the texts, as its time, its code, a space, its cause and a NUL.
std::string texts_of_exits(const child::ExitLog& exits) {
  std::string bytes;
  for (const auto& [at_ms, exit_code, cause] : exits.list()) {
    bytes += std::to_string(at_ms) + ' ' + std::to_string(exit_code) + ' ' +
             cause.substr(0, cause.find('\0')) + '\0';
  }
  return bytes;
}

void read_exits(std::istream& file, child::ExitLog& exits) {
  std::int64_t at_ms = 0;
  int exit_code = 0;
  for (std::string cause; std::getline((file >> at_ms >> exit_code).ignore(), cause, '\0');)
    exits.add(static_cast<std::uint8_t>(exit_code), cause, at_ms);
}

}  // namespace

Result<void> restart_host(const HostOptions& options, const HostState& state,
                          const ClientOptions& client) {
  flush_log();
  const child::SignalRelay& signals = child::SignalRelay::of_process();
  RestartHead head{.first_blocked = signals.hold_for_exec(),
                   .yields = state.yields,
                   .is_of_root = client.is_of_root,
                   .keeps_members = client.keeps_members,
                   .failures = state.failures,
                   .stays_stuck_until = state.stays_stuck_until,
                   .inherited = inherited_descriptors()};
  if (signals.is_stop_requested() || signals.has_relayed_stop()) return {};
  ::prctl(PR_GET_NAME, head.process_name.data());
  std::string bytes(reinterpret_cast<const char*>(&head), sizeof(head));
  for (const std::string& text :
       {client.url, client.authorities, client.authorization, state.failed_project,
        options.directory.native(), options.cache.native(), options.working_directory.native()})
    bytes += text + '\0';
  bytes += texts_of_exits(state.exits);
  close_own_descriptors_at_exec();
  const OwnedDescriptor file(::memfd_create("restart", 0));
  if (::write(file.get(), bytes.data(), bytes.size()) != std::ssize(bytes))
    return file_error("write", "the state for standing by again");
  std::vector<std::string> variables = child::first_environment();
  variables.push_back(child::kRestartVariable + ("=" + std::to_string(file.get())));
  const child::ExecArguments arguments(child::read_terminated_texts("/proc/self/cmdline"),
                                       std::move(variables));
  arguments.execute("/proc/self/exe");
  return file_error("execute", "/proc/self/exe");
}

bool is_restarted_host() {
  return std::getenv(child::kRestartVariable) != nullptr;
}

Result<void> resume_host(HostOptions& options, HostState& state, ClientOptions& client) {
  const char* const number = std::getenv(child::kRestartVariable);
  if (number == nullptr) {
    note_inherited_descriptors();
    return {};
  }
  const OwnedDescriptor descriptor(whole_number<int>(number).value_or(-1));
  std::ifstream file("/proc/self/fd/" + std::to_string(descriptor.get()));
  RestartHead head;
  file.read(reinterpret_cast<char*>(&head), sizeof(head));
  // The login must go to the server that it is for, whatever the defaults lead to by now.
  for (std::string* const text :
       {&client.url, &client.authorities, &client.authorization, &state.failed_project})
    std::getline(file, *text, '\0');
  client.is_of_root = head.is_of_root;
  client.keeps_members = head.keeps_members;
  for (auto* const path : {&options.directory, &options.cache, &options.working_directory}) {
    std::string text;
    std::getline(file, text, '\0');
    *path = text;
  }
  if (!file) return fail(ErrorCode::io_error, "Cannot read the state for standing by again.");
  read_exits(file, state.exits);
  inherited_descriptors() = head.inherited;
  state.yields = head.yields;
  state.failures = head.failures;
  state.stays_stuck_until = head.stays_stuck_until;
  ::prctl(PR_SET_NAME, head.process_name.data());
  child::SignalRelay::of_process().set_first_blocked(head.first_blocked);
  return {};
}

}  // namespace quorate::volume
