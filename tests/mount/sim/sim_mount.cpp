#include "tests/mount/sim/sim_mount.hpp"

#include "core/cluster/database_info.hpp"

namespace quorate::mount_sim {
namespace {

using mount::MountMode;
using mount::Part;

std::shared_ptr<mount::MountEntry> new_entry(const mount::MountContext& context) {
  const ListedDatabase listed{.name = kDatabaseName, .id = database_id_text(kDatabaseId)};
  return std::make_shared<mount::MountEntry>(context, listed, 1);
}

void close_file(Client& client, Part part) {
  if (!client.inodes) return;
  client.inodes->database->drop_locks_of_owner(part, client.owner, client.handle_of(part), client);
  client.inodes->database->drop_locks_of_handle(part, client.handle_of(part), client);
}

}  // namespace

std::string Client::read_mapped(std::size_t size) {
  return inodes->wal_index.empty() ? "" : std::string(inodes->wal_index.front().data(), size);
}

bool Client::stop() {
  if (!commits_unnoticed && !mount.has_had_disorder) violate("the mount has missed a commit");
  trace("the mount kills a writer");
  end();
  return true;
}

void Client::request(const std::function<void()>& work) {
  is_waiting_ = true;
  mount.serve([&] {
    work();
    is_waiting_ = false;
  });
}

void Client::close(Part part) {
  request([&] { close_file(*this, part); });
}

void Client::end() {
  kill();
  mount.spawn([this] {
    while (is_waiting_) sleep_us(200);
    for (const Part part : {Part::database, Part::shm}) close_file(*this, part);
    has_open_files_ = false;
  });
}

SimMount::SimMount(SimCluster& cluster, LinkFaults& link, const HostPlan& plan,
                   const std::filesystem::path& cache)
    : link_(cluster.nodes_behind(link), "", is_cancelled_),
      lease_(link_, fuse::kDefaultLease),
      bare_directory_(cache),
      context_{.link = link_,
               .lease = lease_,
               .run_helper = [this](const mount::HelperJob& job,
                                    std::uint64_t) { return run_helper(job); },
               .bare_directory = bare_directory_,
               .mode = plan.mode,
               .has_linearizable_reads = plan.has_linearizable_reads,
               .directory = kMountDirectory,
               .cache = cache,
               .on_end = [this] { has_lost_database_ = true; }},
      entry_(new_entry(context_)) {}

Result<void> SimMount::start() {
  if (auto reported = lease_.start([] { return MountReport{.mode = "shared"}; }); !reported)
    return reported;
  while (context_.mode == MountMode::exclusive && !entry_->try_to_own()) {
    if (random().chance(100)) [[maybe_unused]]
      const auto fetched = entry_->prefetch();
    sleep_us(mount::kOwnerPause.count() * kMs);
  }
  return {};
}

bool SimMount::must_stop() {
  return lease_.is_lost() || (has_lost_database_ && context_.mode == MountMode::exclusive);
}

std::shared_ptr<Inodes> SimMount::open(bool is_helper) {
  if (entry_->database() && entry_->database()->has_ended()) {
    if (context_.mode == MountMode::exclusive) return nullptr;
    entry_ = new_entry(context_);
  }
  const auto entry = entry_;
  const auto database = entry->open();
  if (!database || entry != entry_) return nullptr;
  if (!inodes_ || inodes_->database != *database) inodes_ = std::make_shared<Inodes>(*database);
  std::shared_ptr<Inodes> opened = inodes_;
  return is_helper || (*database)->prepare_opening(false) ? opened : nullptr;
}

void SimMount::damage_wal_index() {
  has_had_disorder = true;
  if (inodes_ && !inodes_->wal_index.empty()) inodes_->wal_index.front().front() ^= 1;
}

Client& SimMount::new_client(bool is_helper) {
  return clients_.emplace_back(*this, is_helper);
}

std::vector<Client*> SimMount::clients(bool are_helpers) {
  std::vector<Client*> found;
  for (Client& client : clients_) {
    if (client.is_alive() && client.is_helper() == are_helpers) found.push_back(&client);
  }
  return found;
}

void SimMount::end() {
  kill();
  for (Client& client : clients_) client.kill();
}

Result<void> SimMount::run_helper(const mount::HelperJob& job) {
  Client& helper = new_client(true);
  const auto done = std::make_shared<Awaited<Result<void>>>();
  helper.spawn([done, job] { done->set(mount::run_job(job)); });
  std::optional<Result<void>> result;
  for (int ms = 0; ms < 10'000 && helper.is_alive() && !result; ms += 5)
    result = done->wait(5 * kMs);
  if (result) {
    helper.kill();
    return *result;
  }
  helper.end();
  // Like HelperPool, it waits until the files are closed.
  while (helper.has_open_files()) sleep_us(kMs);
  return fail(ErrorCode::io_error, "A helper process has ended or stalled.");
}

}  // namespace quorate::mount_sim
