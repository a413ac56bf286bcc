#include "clients/volume/compose/definition_watch.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <utility>

#include "base/util/digest.hpp"

namespace quorate::volume {
namespace {

// The change may be in a file that the definition includes.
constexpr std::chrono::minutes kValidDefinitionPause{4};
constexpr std::chrono::seconds kInvalidDefinitionPause{10};

}  // namespace

std::string stamp_of_file(CopyReader& files, const std::filesystem::path& path) {
  const OrErrno<struct stat> file = files.status_at(path);
  if (!file || !S_ISREG(file->st_mode)) return {};
  return fmt::format("{} {} {}.{};", file->st_ino, file->st_size, file->st_ctim.tv_sec,
                     file->st_ctim.tv_nsec);
}

std::string stamp_of_definition(CopyReader& files, const std::filesystem::path& project) {
  const OrErrno<struct stat> directory = files.status_at(project);
  if (!directory) return {};
  auto names = files.names(directory->st_ino).value_or(std::vector<std::string>());
  std::erase_if(names, [](const std::string& name) {
    return !name.ends_with(".env") && ::fnmatch("*compose*.y*ml", name.c_str(), 0) != 0;
  });
  std::ranges::sort(names);
  std::string stamps;
  for (const std::string& name : names) stamps += name + stamp_of_file(files, project / name);
  return stamps.empty() ? "" : to_string(digest_of(stamps));
}

DefinitionWatch::Look DefinitionWatch::look(bool is_up) {
  const std::string stamp = stamp_of_definition(files_, directory_.relative());
  const bool differs = std::exchange(stamp_, stamp) != stamp;
  const bool is_due = due_ == SteadyTime() || (is_up && SteadyTime::clock::now() >= due_);
  if (!differs && !is_due) return {};
  Result<ProjectDefinition> loaded = directory_.load_definition();
  validity_ = loaded ? Result<void>() : fail(loaded);
  if (loaded) definition_ = std::move(*loaded);
  due_ = SteadyTime::clock::now() + (loaded ? kValidDefinitionPause : kInvalidDefinitionPause);
  return {.is_loaded = true, .is_edited = std::exchange(has_looked_, true) && differs};
}

}  // namespace quorate::volume
