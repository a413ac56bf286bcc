#include "clients/volume/copy/outside_links.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cctype>
#include <optional>

#include "clients/volume/copy/path_kinds.hpp"
#include "clients/volume/tree/local_patterns.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// The kernel's limit.
constexpr int kMaxLinksInChain = 40;
constexpr std::size_t kMaxLinkWarnings = 100;

// Returns an empty path for what is no link.
using LinkReader = std::function<std::filesystem::path(const std::filesystem::path&)>;

// Returns nullopt if the chain stays within `top`, or is a loop. A link outside ends the search
// even if it leads back, because another host may lack it.
std::optional<std::filesystem::path> outside_target_of(std::filesystem::path path,
                                                       const std::filesystem::path& top,
                                                       const LinkReader& read_link) {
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
      const std::filesystem::path target = read_link(reached);
      if (target.empty()) continue;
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

bool is_harmless_link(const std::filesystem::path& below, const std::filesystem::path& target,
                      const LocalPatterns& local) {
  return is_system_path(target) || local.covers(TreePath(below.begin(), below.end()));
}

std::string where_link_points(const std::filesystem::path& target) {
  return "points outside the volume, to " + escaped_name(target.native());
}

std::string fault_of_link(const std::filesystem::path& below, const std::filesystem::path& target) {
  return where_link_points(target) +
         ", which a takeover would lose. Replace the link with its target. Or, if each host may "
         "have its own, add `--local " +
         pattern_for_shell(escaped_name(below.native())) + "`.";
}

}  // namespace

Result<void> check_outside_links(const SourceTree& source, const LinkRules& rules) {
  const std::filesystem::path top = source.files.front().path;
  const LocalPatterns local(rules.local_patterns);
  const LinkReader read_link = [](const std::filesystem::path& path) {
    std::error_code no_link;
    return std::filesystem::read_symlink(path, no_link);
  };
  std::size_t warnings = 0;
  for (const SourceFile& link : source.files) {
    if (!S_ISLNK(link.status.st_mode)) continue;
    const std::optional<std::filesystem::path> target =
        outside_target_of(link.path, top, read_link);
    if (!target) continue;
    const std::filesystem::path below = std::filesystem::path(link.path).lexically_relative(top);
    if (!is_harmless_link(below, *target, local) &&
        !(rules.allows && rules.allows(link.path, *target)))
      return link.refusal(fault_of_link(below, *target));
    if (++warnings <= kMaxLinkWarnings) {
      spdlog::warn("{} {}. Only the link is replicated.", escaped_name(link.path),
                   where_link_points(*target));
    }
  }
  return {};
}

std::string describe_outside_link(
    const std::filesystem::path& top,
    const std::map<std::filesystem::path, std::filesystem::path>& links,
    const std::vector<std::string>& local_patterns) {
  const LocalPatterns local(local_patterns);
  const LinkReader read_link = [&](const std::filesystem::path& path) {
    const auto found = links.find(path.lexically_relative(top));
    return found == links.end() ? std::filesystem::path() : found->second;
  };
  for (const auto& [below, written] : links) {
    const std::optional<std::filesystem::path> target =
        outside_target_of(top / below, top, read_link);
    if (target && !is_harmless_link(below, *target, local))
      return "The link " + escaped_name(below.native()) + " " + fault_of_link(below, *target);
  }
  return {};
}

}  // namespace quorate::volume
