#include "base/process/service_manager.hpp"

#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <span>
#include <system_error>

#include "base/text/utf8.hpp"

namespace quorate {
namespace {

constexpr std::array kManagerVariables{"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"};
constexpr timeval kReportTime{.tv_sec = 1, .tv_usec = 0};
// systemd drops a whole datagram of more than 4 KiB.
constexpr std::size_t kMostStatusBytes = 1'000;

// systemd ignores a status that is not UTF-8, and would take a second line for another report.
std::string status_line(std::string_view status) {
  status = status.substr(0, kMostStatusBytes);
  std::string line(status.substr(0, utf8_prefix_length(status)));
  std::ranges::replace_if(line, [](unsigned char byte) { return byte < ' '; }, ' ');
  return "STATUS=" + line;
}

// Returns 0, or the errno.
int send_datagram(const std::string& name, const std::string& bytes) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  const std::span path(address.sun_path);
  if (!name.starts_with('/') && !name.starts_with('@')) return EAFNOSUPPORT;
  if (name.size() >= path.size()) return ENAMETOOLONG;
  std::ranges::copy(name, path.begin());
  if (name.starts_with('@')) path.front() = '\0';
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0) return errno;
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &kReportTime, sizeof(kReportTime));
  const ssize_t sent = ::sendto(
      socket, bytes.data(), bytes.size(), MSG_NOSIGNAL, reinterpret_cast<sockaddr*>(&address),
      static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size()));
  const int error = sent < 0 ? errno : 0;
  ::close(socket);
  return error;
}

}  // namespace

ServiceManager ServiceManager::take_from_environment() {
  const char* const given = std::getenv(kManagerVariables.front());
  std::string socket = given == nullptr ? "" : given;
  for (const char* const name : kManagerVariables) ::unsetenv(name);
  return ServiceManager(std::move(socket));
}

bool ServiceManager::is_own_variable(std::string_view assignment) {
  const std::string_view name = assignment.substr(0, assignment.find('='));
  return std::ranges::find(kManagerVariables, name) != kManagerVariables.end();
}

bool ServiceManager::report_status(std::string_view status) const {
  return send("WATCHDOG=1\n" + status_line(status));
}

bool ServiceManager::report_ready(std::string_view status) const {
  return send("READY=1\nWATCHDOG=1\n" + status_line(status));
}

void ServiceManager::report_stopping() const {
  send("STOPPING=1\nSTATUS=Stopping.");
}

void ServiceManager::ask_for_time(std::chrono::microseconds time) const {
  send("EXTEND_TIMEOUT_USEC=" + std::to_string(time.count()));
}

// With the time, Type=notify-reload can tell this reload from an earlier one.
void ServiceManager::report_reloading() const {
  const auto now = std::chrono::duration_cast<std::chrono::microseconds>(
      std::chrono::steady_clock::now().time_since_epoch());
  send("RELOADING=1\nMONOTONIC_USEC=" + std::to_string(now.count()));
}

void ServiceManager::report_reloaded() const {
  send("READY=1");
}

bool ServiceManager::send(const std::string& lines) const {
  if (!is_present()) return false;
  const int error = send_datagram(socket_, lines);
  if (error != 0 && !has_warned_.exchange(true)) {
    spdlog::warn("cannot notify the service manager at NOTIFY_SOCKET={}: {}", socket_,
                 std::generic_category().message(error));
  }
  return error == 0;
}

}  // namespace quorate
