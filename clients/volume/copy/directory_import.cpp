#include "clients/volume/copy/directory_import.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include "base/util/error_reason.hpp"
#include "clients/volume/copy/copy_shipper.hpp"
#include "clients/volume/copy/import_check.hpp"
#include "clients/volume/copy/newer_files.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/copy/outside_links.hpp"
#include "clients/volume/copy/tree_filling.hpp"
#include "clients/volume/copy/volume_hold.hpp"
#include "clients/volume/sync/follower.hpp"

namespace quorate::volume {
namespace {

constexpr fuse::Millis kImportTakePause{200};

// Waits out the lease of an import that was killed.
Result<void> take_for_import(VolumeHold& hold, const FoundVolume& volume) {
  Result<VolumeState> state;
  const PageOwner& former = volume.state.owner;
  if (former.mount != 0) spdlog::info("Waiting for the earlier import on {} to end.", former.host);
  poll_until(end_of_patience() + fuse::Millis(former.lease_ms), kImportTakePause, [&] {
    state = hold.try_take();
    return !state || !state->is_importing || hold.owns(*state);
  });
  if (!state) return fail(state);
  if (state->is_importing && hold.owns(*state)) return {};
  return fail(ErrorCode::precondition_failed,
              "Another import of " + volume.address.name + " came first. Nothing was changed.");
}

Result<void> copy_and_verify(const ClusterClient& cluster, const FoundVolume& volume,
                             const SourceTree& source, const ImportOptions& options) {
  const Result<VolumeCache> cache = VolumeCache::open(options.cache, options.directory);
  if (!cache) return fail(cache);
  const HostNote note(*cache, options.name, ask_cluster_id(cluster));
  if (auto kept = keep_newer_files(note, cluster, volume, false); !kept) return kept;
  VolumeHold hold(cluster, volume.address, options.lease);
  if (auto started = hold.start(options.directory); !started) return started;
  if (auto taken = take_for_import(hold, volume); !taken) return taken;
  PatientLink link(cluster, volume.address);
  const std::unique_ptr<Follower> follower = create_follower(*cache, link.direct());
  const Result<VolumeState> state = follower->catch_up();
  if (!state) return fail(state);
  if (!state->is_importing)
    return fail(ErrorCode::precondition_failed, "The volume was replaced during the import.");
  const auto tree = follower->into_tree({.user = ::geteuid(), .group = ::getegid()});
  CopyShipper shipper(*tree, link.direct(), hold.id());
  spdlog::info("Importing {} files with {} bytes.", source.files.size() - 1, source.bytes);
  if (auto filled = fill_tree(*tree, source); !filled) return shipper.cause(filled.error());
  if (!shipper->wait_for_all()) return shipper.cause();
  spdlog::info("Verifying the import.");
  const Result<void> same = check_import(link, source);
  // A change explains a difference, so it is reported first.
  if (auto resting = source.check_at_rest(); !resting) return resting;
  if (!same) return shipper.cause(same.error());
  if (!shipper->end_import()) return shipper.cause();
  return {};
}

// An import that was killed right after its last commit has left an equal volume.
Result<void> check_imported_before(const ClusterClient& cluster, const FoundVolume& volume,
                                   const SourceTree& source) {
  PatientLink link(cluster, volume.address);
  const Result<void> same = check_import(link, source);
  if (same) return source.check_at_rest();
  if (same.error().code != ErrorCode::precondition_failed) return fail(same);
  return fail(ErrorCode::precondition_failed,
              "The volume " + volume.address.name +
                  " exists, and an import never overwrites one. " + same.error().message +
                  " To use that volume, move the directory's files away. To import them, choose "
                  "another name, or first delete the volume with `quorate db delete`.");
}

Result<void> claim_import(const ClusterClient& cluster, const ImportOptions& options) {
  const Result<FoundVolume> volume =
      find_or_create_volume(cluster, options.name, {.is_importing = true}, end_of_patience());
  if (!volume) return fail(volume);
  VolumeHold hold(cluster, volume->address, options.lease);
  if (auto started = hold.start(options.directory); !started) return started;
  return take_for_import(hold, *volume);
}

Result<void> gather_if_new(const ClusterClient& cluster, const ImportOptions& options) {
  if (!options.gather) return {};
  const auto gather = [&] {
    return options.gather([&] { return claim_import(cluster, options); });
  };
  const Result<FoundVolume> volume = find_volume(cluster, options.name, end_of_patience());
  if (volume) return volume->state.is_importing ? gather() : Result<void>();
  const ErrorReason reason = volume.error().reason;
  const bool is_new =
      reason == ErrorReason::unknown_database || reason == ErrorReason::not_a_volume;
  return is_new ? gather() : fail(volume);
}

Result<void> store_originals(const ClusterClient& cluster, const ImportOptions& options) {
  if (auto movable = check_can_set_aside(options.directory); !movable) return movable;
  if (auto gathered = gather_if_new(cluster, options); !gathered) return gathered;
  const Result<SourceTree> source = SourceTree::scan(options.directory);
  if (!source) return fail(source);
  if (!options.gather) {
    const LinkRules rules{.local_patterns = options.local_patterns};
    if (auto inside = check_outside_links(*source, rules); !inside) return inside;
  }
  if (auto resting = source->check_at_rest(); !resting) return resting;
  const Result<FoundVolume> volume =
      find_or_create_volume(cluster, options.name, {.is_importing = true}, end_of_patience());
  if (!volume) return fail(volume);
  return volume->state.is_importing ? copy_and_verify(cluster, *volume, *source, options)
                                    : check_imported_before(cluster, *volume, *source);
}

// Only a verified import begins to set the originals aside.
Result<void> check_import_has_ended(const ClusterClient& cluster, const ImportOptions& options) {
  const Result<FoundVolume> volume = find_volume(cluster, options.name, end_of_patience());
  if (volume && !volume->state.is_importing) return {};
  return fail(ErrorCode::precondition_failed,
              (volume ? "The volume is incomplete." : volume.error().message) +
                  " An earlier import was setting the files of " + options.directory.native() +
                  " aside. Repeat that command, or move them back out of " + kGatheringName +
                  " and remove that.");
}

}  // namespace

Result<void> import_directory(ApiClient& server, const ImportOptions& options) {
  if (auto known = server.nodes(); !known) return fail(known);
  const Result<void> stored = is_partly_set_aside(options.directory)
                                  ? check_import_has_ended(server.cluster(), options)
                                  : store_originals(server.cluster(), options);
  if (!stored) return fail(stored);
  Result<std::filesystem::path> aside = set_aside(options.directory);
  if (!aside) {
    aside.error().message +=
        ". The volume is complete. Move the remaining originals away, and repeat the command.";
    return fail(aside);
  }
  spdlog::info("The import is verified. The originals are in {}", aside->native());
  return {};
}

}  // namespace quorate::volume
