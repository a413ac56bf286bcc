#include "clients/volume/copy/outside_links.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cctype>
#include <optional>

#include "clients/volume/copy/path_kinds.hpp"
#include "clients/volume/tree/local_patterns.hpp"
#include "common/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// The kernel's limit.
constexpr int kMaxLinksInChain = 40;
constexpr std::size_t kMaxLinkWarnings = 100;

// Returns nullopt if the chain stays within `top`, or is a loop. A link outside ends the search
// even if it leads back, because another host may lack it.
std::optional<std::filesystem::path> outside_target_of(std::filesystem::path path,
                                                       const std::filesystem::path& top) {
  for (int links = 0; links <= kMaxLinksInChain; ++links) {
    std::filesystem::path reached;
    // After the first link, this collects its target and the remaining names.
    std::filesystem::path next;
    bool has_left = false;
    for (const std::filesystem::path& name : path) {
      if (!next.empty()) {
        next /= name;
        continue;
      }
      reached = (reached / name).lexically_normal();
      std::error_code error;
      const std::filesystem::path target = std::filesystem::read_symlink(reached, error);
      if (error) continue;
      has_left = !is_within(reached, top);
      next = has_left ? reached : reached.parent_path() / target;
    }
    if (has_left) return next.lexically_normal();
    if (next.empty()) return is_within(reached, top) ? std::nullopt : std::optional(reached);
    path = std::move(next);
  }
  return std::nullopt;
}

// Returns a word of the shell for the pattern that matches only this path.
std::string pattern_for_shell(const std::string& path) {
  const auto is_plain = [](unsigned char each) {
    return std::isalnum(each) != 0 || std::string_view("./_-").contains(static_cast<char>(each));
  };
  if (std::ranges::all_of(path, is_plain)) return "./" + path;
  std::string word = "'./";
  for (const char each : path) {
    if (std::string_view("*?[").contains(each)) word += '\\';
    word += each == '\'' ? "'\\''" : std::string(1, each);
  }
  return word + "'";
}

}  // namespace

Result<void> check_outside_links(const SourceTree& source, const LinkRules& rules) {
  const std::filesystem::path top = source.files.front().path;
  const LocalPatterns local(rules.local_patterns);
  std::size_t warnings = 0;
  for (const SourceFile& link : source.files) {
    if (!S_ISLNK(link.status.st_mode)) continue;
    const std::optional<std::filesystem::path> target = outside_target_of(link.path, top);
    if (!target) continue;
    const std::filesystem::path below = std::filesystem::path(link.path).lexically_relative(top);
    const std::string fact = "points outside the volume, to " + escaped_name(target->native());
    if (!is_system_path(*target) && !local.covers(TreePath(below.begin(), below.end())) &&
        !(rules.allows && rules.allows(link.path, *target))) {
      return link.refusal(fact +
                          ", which a takeover would lose. Replace the link with its target. Or, if "
                          "each host may have its own, add `--local " +
                          pattern_for_shell(escaped_name(below.native())) + "`.");
    }
    if (++warnings <= kMaxLinkWarnings)
      spdlog::warn("{} {}. Only the link is replicated.", escaped_name(link.path), fact);
  }
  return {};
}

}  // namespace quorate::volume
