// `quorate volume restore` with paths. See clients/volume/compose/restore_plan.hpp.
#include <fmt/chrono.h>
#include <fmt/ranges.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <ranges>

#include "base/files/file.hpp"
#include "clients/cli/commands/database_requests.hpp"
#include "clients/fuse/kernel_mounts.hpp"
#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/cli/interruption.hpp"
#include "clients/volume/cli/running_owner.hpp"
#include "clients/volume/cli/volume_fork.hpp"
#include "clients/volume/compose/record_keeper.hpp"
#include "clients/volume/compose/restore_plan.hpp"
#include "clients/volume/copy/path_kinds.hpp"
#include "clients/volume/copy/volume_export.hpp"
#include "clients/volume/host/path_checks.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// The owner first stops the projects.
constexpr std::chrono::minutes kExchangePatience{10};
constexpr std::chrono::milliseconds kExchangePollPause{100};
constexpr const char* kStageFiles = R"(
rm -rf "$1" && mkdir -m 700 "$1" && mkdir "$2" && cp -a "$0/." "$2" && sync "$1")";

std::unexpected<Error> refuse_restore(const std::string& why) {
  return fail(ErrorCode::precondition_failed, why + " Nothing was restored.");
}

// On this machine's own disk. It is removed with this object.
struct RestoreScratch {
  RestoreScratch() { is_made = ::mkdtemp(path.data()) != nullptr; }
  ~RestoreScratch() {
    if (std::error_code ignored; is_made) std::filesystem::remove_all(path, ignored);
  }

  std::string path = "/var/tmp/quorate-restore-XXXXXX";
  bool is_made = false;
};

Result<ProjectDirectory> directory_of_own_host(VolumeCall& call) {
  const Result<LiveHosts> hosts = find_live_hosts(call);
  if (!hosts) return fail(hosts);
  const LiveHost owner = hosts->owner.value_or(LiveHost());
  if (owner.host.empty())
    return refuse_restore("The volume has no owner. Start one, or omit the paths.");
  if (owner.host != fuse::host_name() || !fuse::is_quorate_mount(owner.directory))
    return refuse_restore("To restore a project, run this on the volume's owner, " +
                          escaped_name(owner.host) + ".");
  if (::geteuid() != 0) return refuse_restore("Restoring a project requires root. Use sudo.");
  if (!owner.has_projects)
    return refuse_restore(
        "The owner lists no Compose projects. To get single files back, use `quorate volume export "
        "--at`.");
  return ProjectDirectory(owner.directory);
}

Result<std::set<std::string>> chosen_projects(const VolumeCall& call, const ProjectDirectory& top) {
  std::set<std::string> projects;
  for (const std::string& given : call.chosen_paths) {
    // A relative one may begin in the working directory, or at the top.
    std::error_code ignored;
    const std::filesystem::path here =
        normal_path_text(std::filesystem::current_path(ignored) / given);
    const std::filesystem::path from_top = normal_path_text(top.top() / given);
    const bool is_here =
        given.starts_with('.') || (leads_into(here, top.top()) && exists(here, ignored));
    if (is_here && !given.starts_with('.') && here != from_top && exists(from_top, ignored))
      return refuse_restore(given + " may mean " + here.string() + " or " + from_top.string() +
                            ". Write the whole path.");
    const std::optional<std::filesystem::path> inside =
        path_within(is_here ? here : from_top, top.top());
    if (!inside) return refuse_restore(given + " is not in " + top.top().string() + ".");
    projects.insert(*inside);
  }
  return projects;
}

// A container that mounts a link has the files to which that leads.
void add_targets_of_links(VolumeRecord& record, const ProjectDirectory& top) {
  for (auto& [path, project] : record.projects) {
    for (auto& [name, service] : project.services) {
      for (const std::string& each : std::set(service.inside_paths)) {
        std::error_code ignored;
        const std::filesystem::path target = weakly_canonical(top.top() / each, ignored);
        if (is_within(target, top.top()))
          service.inside_paths.insert(target.lexically_relative(top.top()));
      }
    }
  }
}

Result<void> check_nothing_is_mounted(const RestorePlan& plan, const ProjectDirectory& top) {
  for (const fuse::MountedFileSystem& each : fuse::list_mounted()) {
    if (std::ranges::any_of(plan.paths, [&](const auto& path) {
          return is_within(each.directory, top.top() / path);
        }))
      return refuse_restore("Another file system is mounted on " + each.directory.string() +
                            ". Unmount it first.");
  }
  return {};
}

// Saves those of the paths that the volume has.
Result<void> export_present_paths(VolumeCall& call, const FoundVolume& volume,
                                  const std::set<std::string>& paths,
                                  const std::filesystem::path& directory) {
  PatientLink link(call.server.cluster(), volume.address);
  std::vector<std::string> present;
  for (const std::string& path : paths) {
    const Result<InodeRow> found = link.find(path);
    if (!found) return fail(found);
    if (found->id != 0) present.push_back(path);
  }
  if (present.empty())
    return ::mkdir(directory.c_str(), S_IRWXU) == 0 ? Result<void>()
                                                    : file_error("create", directory);
  const Result<VolumeState> state =
      export_volume(link, PathChoice(present), directory, call.server.is_cancelled);
  return state ? Result<void>() : fail(state);
}

Result<RestorePlan> stage_restore(VolumeCall& call, const ProjectDirectory& top,
                                  const std::set<std::string>& projects) {
  const Interruption interruption(call.server.is_cancelled);
  const RestoreScratch scratch;
  if (!scratch.is_made) return file_error("create", scratch.path);
  VolumeFork fork(call.server, call.name);
  const Result<FoundVolume> past = fork.create(call.at);
  if (!past) return fail(past);
  const ProjectDirectory saved(scratch.path + "/record");
  if (auto exported = export_present_paths(call, *past, {kProjectRecordName}, saved.path());
      !exported)
    return fail(exported);
  const Result<VolumeRecord> then = read_volume_record(saved);
  Result<VolumeRecord> now = then ? read_volume_record(top) : then;
  if (!now) return fail(now);
  add_targets_of_links(*now, top);
  Result<RestorePlan> plan = RestorePlan::make(projects, *then, *now);
  if (!plan) return refuse_restore(plan.error().message);
  if (auto free = check_nothing_is_mounted(*plan, top); !free) return fail(free);
  const std::string files = scratch.path + "/files";
  if (auto exported = export_present_paths(call, *past, plan->paths, files); !exported)
    return fail(exported);
  const Result<std::string> staged =
      top.unless([&call] { return call.server.is_cancelled.load(); })
          .run({"sh", "-c", kStageFiles, files, kRestoreDirectory, kRestoredFiles});
  if (staged) return plan;
  std::ignore = top.run({"rm", "-rf", kRestoreDirectory});
  return refuse_restore(staged.error().message);
}

}  // namespace

Result<void> restore_projects(VolumeCall& call) {
  const Result<ProjectDirectory> top = directory_of_own_host(call);
  const Result<std::set<std::string>> projects = top ? chosen_projects(call, *top) : fail(top);
  if (!projects) return fail(projects);
  const std::string names = fmt::format("{}", fmt::join(*projects, ", "));
  if (auto confirmed =
          confirm_restore(call, names,
                          "This restarts " + names + " with the files and images of " + call.at +
                              ", and keeps the present files in " + kBeforeRestoreDirectory + ".");
      !confirmed)
    return confirmed;
  const File lock(top->top(), O_RDONLY | O_DIRECTORY);
  const std::filesystem::path plan_file = top->top() / kRestorePlanName;
  if (::flock(lock.descriptor(), LOCK_EX | LOCK_NB) != 0 || ::access(plan_file.c_str(), F_OK) == 0)
    return refuse_restore("Another restore is under way.");
  Result<RestorePlan> plan = stage_restore(call, *top, *projects);
  if (!plan) return fail(plan);
  plan->aside =
      fmt::format("{}/{:%Y%m%dT%H%M%SZ}", kBeforeRestoreDirectory, fmt::gmtime(std::time(nullptr)));
  while (::access((top->top() / plan->aside).c_str(), F_OK) == 0) plan->aside += '+';
  if (auto written = top->replace_file(kRestorePlanName, plan->text()); !written) return written;
  std::cout << "restoring " << names << "; an interruption does not cancel that" << std::endl;
  poll_until(SteadyTime::clock::now() + kExchangePatience, kExchangePollPause,
             [&] { return ::access(plan_file.c_str(), F_OK) != 0; });
  if (::access(plan_file.c_str(), F_OK) == 0 ||
      ::access((top->top() / kProjectRecordName).c_str(), F_OK) != 0)
    return fail(
        ErrorCode::io_error,
        "The restore has not ended here. The volume's owner completes it. See `quorate status`.");
  if (const std::filesystem::path aside = top->top() / plan->aside;
      ::access(aside.c_str(), F_OK) == 0)
    std::cout << "kept the present files in " << aside.string() << "\n";
  std::cout << "restored " << names << " to " << call.at << "\n";
  return {};
}

}  // namespace quorate::volume
