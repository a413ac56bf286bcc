#include "clients/cpp/known_members.hpp"

#include <sys/stat.h>

#include "base/files/file.hpp"
#include "base/files/small_files.hpp"
#include "base/json/json_tree.hpp"
#include "base/util/digest.hpp"
#include "clients/cpp/user_cache.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxMembersFileBytes = 64UL * 1024;

}  // namespace

std::string identity_in(const FetchedResponse& response) {
  const JsonTree json = JsonTree::parse(response.body, nullptr, false);
  if (response.status != 200 || !json.is_object()) return {};
  const JsonTree id = json.value("cluster_id", JsonTree());
  const JsonTree branch = json.value("branch", JsonTree());
  return id.is_string() && branch.is_number() ? id.get<std::string>() + "/" + to_text(branch) : "";
}

std::filesystem::path usual_members_file(const std::vector<std::string>& given) {
  const std::filesystem::path cache = user_cache_directory();
  return cache.empty() ? cache : cache / "members" / to_string(digest_of(to_text(JsonTree(given))));
}

std::optional<KnownMembers> read_known_members(const std::filesystem::path& file) {
  const File opened(file, O_RDONLY | O_NONBLOCK);
  struct stat status = {};
  std::string text;
  // The file decides which servers get the login.
  if (!opened.is_open() || ::fstat(opened.descriptor(), &status) != 0 ||
      status.st_uid != ::geteuid() || !read_at(opened, 0, kMaxMembersFileBytes, text))
    return std::nullopt;
  try {
    const JsonTree json = JsonTree::parse(text);
    KnownMembers members;
    json.at("given").get_to(members.given);
    json.at("identity").get_to(members.identity);
    json.at("urls").get_to(members.urls);
    json.at("leads_to_main").get_to(members.leads_to_main);
    json.at("silent_at_ms").get_to(members.silent_at_ms);
    return members;
  } catch (const JsonTree::exception&) {
    return std::nullopt;
  }
}

void write_known_members(const std::filesystem::path& file, const KnownMembers& members) {
  namespace fs = std::filesystem;
  const std::string text = to_text({{"given", members.given},
                                    {"identity", members.identity},
                                    {"urls", members.urls},
                                    {"leads_to_main", members.leads_to_main},
                                    {"silent_at_ms", members.silent_at_ms}});
  std::error_code ignored;
  if (fs::create_directories(file.parent_path(), ignored))
    fs::permissions(file.parent_path(), fs::perms::owner_all, ignored);
  const bool is_plain_file = fs::is_regular_file(fs::symlink_status(file, ignored));
  [[maybe_unused]] const Result<void> written =
      is_plain_file ? replace_small_file(file, text) : write_new_file(file, text);
}

}  // namespace quorate
