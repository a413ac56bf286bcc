#include "clients/volume/compose/creation_proof.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "clients/volume/compose/same_arguments.hpp"
#include "clients/volume/compose/same_settings.hpp"

namespace quorate::volume {

void CreationProof::add(const std::string& container, const std::string& stamp) {
  unproven_.insert(container);
  stamp_ = stamp;
  is_due_ = true;
}

void CreationProof::look(const std::vector<Container>& containers, const DefinitionWatch& watch) {
  const bool is_edited = std::exchange(stamp_, watch.stamp()) != watch.stamp();
  // A later edit takes effect at a takeover on purpose, unless it is to cure a difference.
  if (is_edited && problem_.empty()) unproven_.clear();
  is_due_ |= is_edited;
  if (const std::optional<Result<void>> proved = job_.take_result(); proved && !is_due_) {
    const bool differs = !*proved && proved->error().code == ErrorCode::precondition_failed;
    problem_ = differs ? proved->error().message : "";
    if (differs) spdlog::warn("{}", problem_);
    if (!differs) unproven_.clear();
  }
  const ProjectDefinition& definition = watch.definition();
  std::vector<Container> open;
  ContainerIds ids;
  for (const Container& each : containers) {
    if (!unproven_.contains(each.id) || !definition.services.contains(each.service)) continue;
    open.push_back(each);
    ids.insert(each.id);
  }
  is_due_ |= ids != checked_;
  if (open.empty()) problem_.clear();
  if (open.empty() || !is_due_ || job_.is_running() || !watch.validity()) return;
  is_due_ = false;
  checked_ = std::move(ids);
  job_.start([this, open, definition](const BackgroundJob::IsUnwanted& is_unwanted) {
    const ProjectDirectory directory = directory_.unless(is_unwanted);
    if (auto same = check_same_arguments(directory, &definition, open); !same) return same;
    return check_same_settings(directory, definition, open);
  });
}

}  // namespace quorate::volume
