#include "clients/volume/host/volume_opening.hpp"

#include <cstdlib>
#include <fstream>

#include "base/files/small_files.hpp"
#include "base/process/logging.hpp"
#include "base/util/error_reason.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/fuse/mount_point.hpp"
#include "clients/volume/address/floating_address.hpp"
#include "clients/volume/copy/newer_files.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/host/host_restart.hpp"

namespace quorate::volume {
namespace {

constexpr fuse::Millis kOpeningPause{250};
constexpr std::chrono::seconds kOpeningAttemptTime{2};
// Another host may have made the database a volume between two requests.
constexpr std::chrono::seconds kMaxCreationTime{10};
// In the cache: the name of the volume that it has held.
constexpr const char* kHeldVolumeFile = "held-volume";

}  // namespace

Result<bool> hides_files(const std::filesystem::path& directory) {
  return fuse::has_dead_mount(directory) ? false : has_files(directory);
}

ImportOptions import_options_of(const HostOptions& options) {
  ImportOptions result{.name = options.name,
                       .directory = options.directory,
                       .cache = options.cache,
                       .lease = options.lease,
                       .local_patterns = options.local_patterns};
  if (options.gather) result.gather = std::bind_front(options.gather, options);
  return result;
}

Result<void> check_hides_no_files(const std::filesystem::path& directory) {
  const Result<bool> hides = hides_files(directory);
  if (!hides) return fail(hides);
  if (!*hides) return {};
  return fail(ErrorCode::precondition_failed,
              directory.string() +
                  " is not empty, and the volume would hide its files. Move them away. If the "
                  "volume does not exist yet, --import creates it from them.");
}

Result<void> VolumeOpening::check_address() const {
  if (!options_.floating_address || is_restarted_host()) return {};
  return persist([this] {
    return check_address_is_free(*options_.floating_address, cluster_, options_.name,
                                 options_.lease);
  });
}

Result<void> VolumeOpening::import_files(ApiClient& server) const {
  const Result<bool> hides = hides_files(options_.directory);
  if (!hides) return fail(hides);
  if (!*hides) return {};
  // This only waits for the cluster. The import has its own errors.
  if (auto found = find(false); !found && application_.poll_stop_request()) return fail(found);
  application_.announce("Importing " + options_.directory.string());
  const std::jthread watch = repeat_in_background([this](const std::stop_token&) {
    if (application_.poll_stop_request())
      exit_at_once(
          report_failure("The import was interrupted. Run the same command to repeat it."));
    return fuse::Clock::now() + kOpeningPause;
  });
  return import_directory(server, import_options_of(options_));
}

Result<FoundVolume> VolumeOpening::find_or_create() const {
  const std::filesystem::path note = options_.cache / kHeldVolumeFile;
  std::string held;
  std::ifstream(note) >> held;
  if (held == options_.name) {
    Result<FoundVolume> found = find(false);
    if (found || found.error().reason != ErrorReason::unknown_database) return found;
    return fail(ErrorCode::not_found,
                "The volume " + held +
                    " was deleted, this login has no access to it, or this is another cluster. If "
                    "it was deleted, restore it with `quorate db create " +
                    held + " --from " + held +
                    " --at TIME`. To start with an empty volume, name another --cache: " +
                    options_.cache.string() + " may have the only copy of the files.");
  }
  Result<FoundVolume> found = options_.imports ? wait_for_import() : find(true);
  if (!found) return found;
  ::unlink(note.c_str());
  if (auto noted = write_new_file(note, options_.name + '\n'); !noted) return fail(noted);
  return found;
}

Result<void> VolumeOpening::keep_newer_files(const HostNote& note,
                                             const FoundVolume& volume) const {
  std::atomic<bool> is_cancelled = false;
  const std::jthread watch = repeat_in_background([&](const std::stop_token&) {
    is_cancelled = application_.poll_stop_request();
    return fuse::Clock::now() + kOpeningPause;
  });
  return volume::keep_newer_files(note, cluster_, volume, is_cancelled);
}

Result<void> VolumeOpening::persist(const std::function<Result<void>()>& attempt) const {
  bool is_told = false;
  return retry_until(SteadyTime::max(), kOpeningPause, attempt, [&](const Error& error) {
    if (is_final(error) || application_.poll_stop_request()) return false;
    if (!std::exchange(is_told, true))
      application_.announce("Waiting for the cluster. " + error.message);
    return true;
  });
}

Result<FoundVolume> VolumeOpening::find(bool may_create) const {
  FoundVolume volume;
  const Result<void> found = persist([&]() -> Result<void> {
    const SteadyTime deadline = fuse::Clock::now() + kOpeningAttemptTime;
    Result<FoundVolume> attempt = may_create
                                      ? find_or_create_volume(cluster_, options_.name, {}, deadline)
                                      : find_volume(cluster_, options_.name, deadline);
    if (!attempt) return fail(attempt);
    volume = std::move(*attempt);
    return {};
  });
  if (!found) return fail(found);
  return volume;
}

// Returns false if it cannot tell.
bool VolumeOpening::has_tables() const {
  const Result<std::string> response =
      cluster_.try_for_body({.method = "GET",
                             .path = "/db/" + url_encoded(options_.name) + "/v1/tables",
                             .resending = Resending::safe});
  const JsonTree listed = JsonTree::parse(response.value_or(""), nullptr, false);
  return listed.is_object() && !listed.value("tables", JsonTree::array()).empty();
}

// An application that started on an empty volume would keep the host with the files from importing.
Result<FoundVolume> VolumeOpening::wait_for_import() const {
  SteadyTime missing_at = fuse::Clock::now();
  const auto may_appear = [&](const Error& error) {
    if (application_.poll_stop_request()) return false;
    if (error.reason == ErrorReason::not_a_volume) {
      if (has_tables()) return fuse::Clock::now() < missing_at + kMaxCreationTime;
    } else if (error.reason != ErrorReason::unknown_database) {
      return false;
    }
    missing_at = fuse::Clock::now();
    application_.announce(
        "Standing by. There are no files to import here, so another host must create the volume. "
        "To start with an empty one, omit --import.");
    return true;
  };
  return retry_until(SteadyTime::max(), kOpeningPause, [this] { return find(false); }, may_appear);
}

}  // namespace quorate::volume
