#include "clients/volume/compose/image_stock.hpp"

#include <spdlog/spdlog.h>

#include "clients/volume/compose/machine_checks.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "protocol/reports/standby_problems.hpp"

namespace quorate::volume {
namespace {

// Registries limit the rate of pulls.
constexpr std::chrono::seconds kFailedPullPause{60};

}  // namespace

Result<void> ImageStock::check(const ImageRecord& image) {
  if (image.is_built || image.name.empty()) return {};
  const Result<JsonTree> present = inspect_image(image.digest.empty() ? image.name : image.digest);
  if (present) return {};
  if (present.error().code != ErrorCode::not_found) return fail(present);
  if (image.digest.empty())
    return machine_lacks("the image " + image.name + ", which is from no registry.");
  const auto failure = failures_.find(image.digest);
  const bool has_failed = failure != failures_.end();
  if (!pull_.is_running() &&
      (!has_failed || SteadyTime::clock::now() >= failure->second.retry_at)) {
    spdlog::info("Pulling {}", image.digest);
    pulled_ = image.digest;
    pull_.start([image](const BackgroundJob::IsUnwanted& is_unwanted) {
      return ProjectDirectory("/").unless(is_unwanted).pull(image.digest, image.platform);
    });
  }
  return machine_lacks("the owner's image " + image.name + ". " +
                       (has_failed ? failure->second.problem : kImageIsPulled));
}

bool ImageStock::take_news() {
  const std::optional<Result<void>> result = pull_.take_result();
  if (!result) return false;
  const SteadyTime now = SteadyTime::clock::now();
  std::erase_if(failures_, [&](const auto& each) {
    return each.first == pulled_ || now > each.second.retry_at + kFailedPullPause;
  });
  if (!*result)
    failures_[pulled_] = {.problem = result->error().message, .retry_at = now + kFailedPullPause};
  return true;
}

}  // namespace quorate::volume
