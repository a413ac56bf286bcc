#include "clients/volume/service/host_unit.hpp"

#include <fstream>

#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"
#include "base/files/small_files.hpp"
#include "clients/child/child_program.hpp"

namespace quorate::volume {
namespace {

// The directory follows. Only a drop-in that begins so is replaced or removed.
constexpr std::string_view kDropInHeading = "# Written by `quorate run --service` for ";
constexpr std::chrono::seconds kFirstReportTime{20};
constexpr std::chrono::milliseconds kFirstReportPause{200};

// `doubled` has the characters that systemd would expand there. See systemd.syntax(7).
std::string unit_text(std::string_view text, std::string_view doubled) {
  std::string escaped;
  for (const char each : text) escaped.append(doubled.contains(each) ? 2 : 1, each);
  return escaped;
}

std::string unit_word(std::string_view text, std::string_view doubled) {
  std::string word = "\"";
  for (const char each : unit_text(text, doubled)) {
    if (each == '\\' || each == '"' || each == '\n' || each == '\r') word += '\\';
    word += each == '\n' ? 'n' : (each == '\r' ? 'r' : each);
  }
  return word + '"';
}

std::string drop_in_text(const UnitSettings& settings) {
  std::string text = std::string(kDropInHeading) + settings.directory.string() + "\n";
  if (settings.precedes_docker) text += "[Unit]\nBefore=docker.service\n\n";
  text += "[Service]\nExecStart=\nExecStart=/usr/bin/quorate";
  for (const std::string& argument : settings.arguments) text += ' ' + unit_word(argument, "%$");
  // With a user, systemd sets HOME, where Docker finds the logins of registries.
  text += "\nUser=root\n";
  if (!settings.working_directory.empty())
    text += "WorkingDirectory=-" + unit_text(settings.working_directory.native(), "%") + "\n";
  return text;
}

std::string login_text(const ClientOptions& login) {
  std::string text = "QUORATE_URL=" + unit_word(login.url, "") + "\n";
  if (!login.authorities.empty()) text += "QUORATE_CA=" + unit_word(login.authorities, "") + "\n";
  const std::string token = login.authorization.substr(login.authorization.find(' ') + 1);
  return token.empty() ? text : text + "QUORATE_TOKEN=" + unit_word(token, "") + "\n";
}

// The name of the first file makes it private, if it ends in .key.
Result<void> put_unit_file(const std::filesystem::path& path, const char* suffix,
                           std::string_view text) {
  const std::filesystem::path first = with_suffix(path, suffix);
  errno = create_durable_directories(path.parent_path()).value();
  if (errno != 0) return file_error("create", path.parent_path());
  ::unlink(first.c_str());
  if (auto written = write_new_file(first, text); !written) return written;
  if (::rename(first.c_str(), path.c_str()) != 0) return file_error("create", path);
  return sync_directory(path.parent_path());
}

}  // namespace

std::filesystem::path HostUnit::drop_in() const {
  return "/etc/systemd/system/" + name() + ".d/command.conf";
}

Result<void> HostUnit::check_available() const {
  const auto refuse = [](const std::string& why) {
    return fail(ErrorCode::precondition_failed, why);
  };
  if (::geteuid() != 0) return refuse("--service requires root. Use sudo.");
  if (::access("/run/systemd/system", F_OK) != 0)
    return refuse("--service requires systemd, which is not running.");
  if (::access("/usr/lib/systemd/system/quorate-run@.service", F_OK) != 0)
    return refuse("--service requires the unit quorate-run@.service of the Debian package.");
  for (const std::filesystem::path& file : {login_file(), drop_in()}) {
    if (!installed_directory() && ::access(file.c_str(), F_OK) == 0) {
      return refuse(name() + " is set up already, in " + file.string() +
                    ". Edit that file, or stop the unit and move the file away.");
    }
  }
  return {};
}

std::optional<std::filesystem::path> HostUnit::installed_directory() const {
  std::ifstream file(drop_in());
  std::string line;
  if (!std::getline(file, line) || !line.starts_with(kDropInHeading)) return std::nullopt;
  return line.substr(kDropInHeading.size());
}

bool HostUnit::runs_with(const UnitSettings& settings) const {
  std::ifstream file(drop_in());
  return std::string(std::istreambuf_iterator<char>(file), {}) == drop_in_text(settings) &&
         child::run_systemctl({"is-active", "--quiet", name()}) &&
         child::run_systemctl({"is-enabled", "--quiet", name()});
}

// The drop-in comes first, so that an interrupted call can be repeated.
Result<std::string> HostUnit::install(const UnitSettings& settings,
                                      const ClientOptions& login) const {
  if (auto put = put_unit_file(drop_in(), ".new", drop_in_text(settings)); !put) return fail(put);
  if (auto put = put_unit_file(login_file(), ".key", login_text(login)); !put) return fail(put);
  if (auto enabled = child::run_systemctl({"enable", "--quiet", name()}); !enabled) return enabled;
  if (auto stopped = stop(); !stopped) return fail(stopped);
  // A standby without a command is never ready.
  if (auto started = child::run_systemctl({"start", "--no-block", name()}); !started)
    return started;
  return await_report();
}

Result<std::string> HostUnit::await_report() const {
  const auto property = [this](const char* which) {
    const std::string line =
        child::run_systemctl({"show", "--value", "-p", which, name()}).value_or("");
    return line.substr(0, line.find('\n'));
  };
  std::string report;
  bool has_ended = false;
  poll_until(SteadyTime::clock::now() + kFirstReportTime, kFirstReportPause, [&] {
    report = property("StatusText");
    has_ended = property("SubState") == "auto-restart";
    return has_ended || report.starts_with("Mounted") || report.starts_with("Standing by");
  });
  if (!has_ended) return report;
  return fail(ErrorCode::io_error,
              "The service is set up, but its host has ended. See `journalctl -u " + name() + "`.");
}

Result<void> HostUnit::stop() const {
  if (auto stopped = child::run_systemctl({"stop", name()}); !stopped) return fail(stopped);
  return {};
}

Result<void> HostUnit::remove() const {
  if (auto disabled = child::run_systemctl({"disable", "--quiet", name()}); !disabled)
    return fail(disabled);
  for (const std::filesystem::path& file : {login_file(), drop_in()}) {
    if (::unlink(file.c_str()) != 0 && errno != ENOENT) return file_error("remove", file);
  }
  // It stays if it has other drop-ins.
  ::rmdir(drop_in().parent_path().c_str());
  if (auto reloaded = child::run_systemctl({"daemon-reload"}); !reloaded) return fail(reloaded);
  return {};
}

}  // namespace quorate::volume
