#include "server/access/audit_log.hpp"

#include <fcntl.h>
#include <spdlog/fmt/chrono.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <boost/url/parse.hpp>
#include <cerrno>
#include <chrono>
#include <cstring>

#include "base/json/json_tree.hpp"
#include "base/process/logging.hpp"

namespace quorate {
namespace {

// Opened for each line, so that a rotated file is left alone. Returns false if errno says why.
bool append(const std::string& path, const std::string& line) {
  const int file = ::open(path.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return false;
  const bool is_written = ::write(file, line.data(), line.size()) == std::ssize(line);
  ::close(file);
  return is_written;
}

}  // namespace

void AuditLog::record(const AuditEvent& event) const {
  const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  JsonTree json{{"time", fmt::format("{:%FT%TZ}", now)},
                {"what", event.what},
                {"user", event.user},
                {"address", event.address},
                {"request_id", event.request_id}};
  if (!event.rights_of.empty()) json["rights_of"] = event.rights_of;
  if (event.status != 0) json["status"] = event.status;
  if (event.times > 1) json["times"] = event.times;
  if (JsonTree answer = JsonTree::parse(event.answer, nullptr, false); answer.is_object()) {
    answer.erase("token");
    answer.erase("secret");
    // The path and the query of a webhook's URL are often its secret.
    if (const auto url = answer.find("url"); url != answer.end() && url->is_string()) {
      const auto parsed = boost::urls::parse_uri(url->get_ref<const std::string&>());
      *url = parsed ? std::string(parsed->scheme()) + "://" +
                          std::string(parsed->encoded_host_and_port())
                    : "";
    }
    // An undo lists rows, which do not belong in a log.
    answer.erase("changes");
    answer.erase("conflicts");
    if (answer.contains("scope"))
      answer = JsonTree{{"name", answer.value("name", "")},
                        {"value", answer.value("value", JsonTree())}};
    json["answer"] = std::move(answer);
  }
  const std::string line = to_text(json);
  if (path_.empty()) return audit_logger()->info("audit {}", line);
  if (append(path_, line + "\n")) return;
  const std::string cause = std::strerror(errno);
  audit_logger()->error("cannot write to the audit log {}: {}; the line is: {}", path_, cause,
                        line);
}

}  // namespace quorate
