#include "clients/volume/compose/path_facts.hpp"

#include <algorithm>
#include <sstream>

#include "clients/child/child_program.hpp"
#include "clients/fuse/kernel_mounts.hpp"
#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kMaxExaminationTime{10};
// For each path, it prints the real one and a NUL; then the number of its kind, its file system,
// its size, its first bytes and another NUL.
constexpr const char* kExaminePaths = R"sh(
for given; do
  realpath -z -m -- "$given" || exit
  if [ -f "$given" ]; then kind=1
  elif [ -d "$given" ]; then kind=3; [ -n "$(find "$given/" -maxdepth 0 -empty)" ] && kind=2
  elif [ -e "$given" ]; then kind=4
  else kind=0; fi
  above=$given
  while [ ! -e "$above" ]; do above=$(dirname -- "$above"); done
  system=$(findmnt -n -f -d backward -o FSTYPE -T "$above")
  echo "$kind ${system:-unknown}"
  if [ $kind = 1 ] && [ -s "$given" ]; then stat -L -c %s -- "$given"; od -An -v -tu1 -N100 -- "$given"; fi
  printf '\0'
done)sh";

PathFacts path_facts_in(const std::string& path, const std::string& text) {
  PathFacts facts{.path = path};
  std::istringstream words(text);
  int number = 0;
  words >> number >> facts.file_system >> facts.bytes;
  facts.kind = static_cast<PathFacts::Kind>(number);
  while (words >> number) facts.start += static_cast<char>(number);
  return facts;
}

}  // namespace

bool is_on_mount_below(const std::filesystem::path& path, const std::filesystem::path& top) {
  return is_within(path, top) && std::ranges::any_of(fuse::list_mounted(), [&](const auto& each) {
           return each.directory != top && is_within(each.directory, top) &&
                  is_within(path, each.directory);
         });
}

Result<std::vector<PathFacts>> examine_paths(const std::vector<std::string>& paths,
                                             const std::filesystem::path& top) {
  std::vector<PathFacts> all;
  if (paths.empty()) return all;
  std::vector<std::string> words{"sh", "-c", kExaminePaths, "sh"};
  words.insert(words.end(), paths.begin(), paths.end());
  const Result<std::string> printed =
      child::run_program({.words = std::move(words), .time = kMaxExaminationTime});
  std::istringstream fields(printed.value_or(""));
  for (std::string path, text;
       std::getline(fields, path, '\0') && std::getline(fields, text, '\0');)
    all.emplace_back(path_facts_in(path, text)).is_on_mount_below = is_on_mount_below(path, top);
  if (all.size() == paths.size()) return all;
  return fail(ErrorCode::io_error, "Cannot examine the paths that the project mounts. " +
                                       (printed ? "" : printed.error().message));
}

}  // namespace quorate::volume
