#include "clients/volume/host/link_watch.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "base/util/waiting.hpp"
#include "clients/volume/copy/outside_links.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kLinkSearchPause{3};
// A volume with very many links is searched less often.
constexpr int kLinkSearchRestFactor = 500;
constexpr std::chrono::seconds kLongestLinkSearchPause{60};

}  // namespace

void LinkWatch::start(VolumeTree& tree, const std::filesystem::path& directory,
                      const std::vector<std::string>& local_patterns) {
  thread_ = repeat_in_background([this, &tree, directory, local_patterns](const std::stop_token&) {
    const SteadyTime began = SteadyTime::clock::now();
    note(describe_outside_link(directory, tree.links(), local_patterns));
    const SteadyTime now = SteadyTime::clock::now();
    return now + std::clamp<SteadyTime::duration>(kLinkSearchRestFactor * (now - began),
                                                  kLinkSearchPause, kLongestLinkSearchPause);
  });
}

void LinkWatch::note(const std::string& problem) {
  const MutexLock lock(mutex_);
  if (std::exchange(problem_, problem) != problem && !problem.empty()) spdlog::warn("{}", problem);
}

std::string LinkWatch::problem() const {
  const MutexLock lock(mutex_);
  return problem_;
}

}  // namespace quorate::volume
