#include "clients/cli/status/mount_table.hpp"

#include <cstdint>

#include "clients/cli/terminal/text_table.hpp"

namespace quorate {

std::string draw_mounts(ApiClient& server, std::size_t width) {
  const Result<JsonTree> listed = server.send("GET", "/v1/mounts");
  if (!listed || listed->value("mounts", JsonTree()).empty()) return {};
  TextTable table{
      .columns = {"mount", "mode", "databases", "lag", "heard from", "has the write lock of"}};
  for (const JsonTree& mount : (*listed)["mounts"]) {
    const auto number = [&mount](const char* name, const char* unit) {
      return TextCell{.text = std::to_string(mount.value(name, std::int64_t{0})) + unit,
                      .is_number = true};
    };
    const bool is_silent = mount.value("is_silent", false);
    std::string locks;
    for (const JsonTree& name : mount.value("locks", JsonTree::array()))
      locks += (locks.empty() ? "" : ", ") + name.get<std::string>();
    table.rows.push_back(
        {{.text = on_one_line(mount.value("host", "") + ":" + mount.value("directory", ""))},
         {.text = on_one_line(mount.value("mode", "")) + (is_silent ? ", silent" : "")},
         number("databases", ""),
         number("lag_ms", " ms"),
         number("silent_ms", " ms ago"),
         {.text = on_one_line(locks)}});
  }
  return draw(table, width);
}

}  // namespace quorate
