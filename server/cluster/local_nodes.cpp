#include "server/cluster/local_nodes.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>

#include "base/util/waiting.hpp"
#include "server/cluster/local_nodes_impl.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kLogUs = 100'000;
// Equal failures within this time are logged together.
constexpr std::chrono::minutes kFailureTime{1};
// How long a stop waits for databases that lack committed entries. The log keeps them anyway.
constexpr std::chrono::seconds kApplyTime{2};
constexpr std::chrono::milliseconds kApplyPause{2};
// Lanes wait for the disk, so there are several threads even on one core.
constexpr std::size_t kFewestLaneThreads = 4;

// Each open database may be busy with a long task. None is asked to end, as a query would be: it
// may be applying the log.
GrowingPool::Options lane_pool(const NodeId& node, const CoreLimits& limits) {
  GrowingPool::Options options{.name = node + "-lane",
                               .threads = std::max(kFewestLaneThreads, usual_threads()),
                               .ended_at_once = 0};
  // LaneTable opens up to four times as many, and some for repairs, while none can be closed.
  options.most_replaced = std::max(options.most_replaced, 5 * limits.open_databases);
  return options;
}

// Logs a call served for another process: as a debug line, or as a warning if this side failed. A
// stream of transactions may fail thousands of times for the same reason.
void log_served_call(const ServedCall& call, RepeatedEvents& failures) {
  // Nodes retry the calls that they make on their own behalf.
  const bool is_for_client = !call.context.id.empty();
  const bool is_bad =
      is_for_client && call.error != nullptr && !is_out_of_order(*call.error) &&
      (is_server_failure(call.error->code) || call.error->outcome == Outcome::unknown);
  if (!is_bad && !spdlog::should_log(spdlog::level::debug)) return;
  const std::string result = call.error == nullptr ? "done" : call.error->message;
  const unsigned times = is_bad ? failures.note(call.context.id + result, kFailureTime) : 1;
  if (times == 0) return;
  spdlog::log(is_bad ? spdlog::level::warn : spdlog::level::debug,
              "request {}: {} for node {}: {}{}", ids_of(call.context), call.what, call.from,
              result, times == 1 ? "" : " (" + std::to_string(times) + " times within a minute)");
}

void log_database_down(const NodeId& node, const DatabaseInfo& database, NodeState state,
                       const Error& why) {
  // Nobody knows it yet: it is being filled.
  if (database.name.empty() && state == NodeState::installing) return;
  const std::string name = database.name + " (" + database_id_text(database.id) + ")";
  if (state == NodeState::installing) return spdlog::info("database {}: {}", name, why.message);
  spdlog::error("database {} on node {} {}: {}", name, node,
                state == NodeState::quarantined ? "is quarantined" : "is down", why.message);
}

}  // namespace

LocalNodes::Impl::Impl(ClusterConfig given, LocalTransport& given_transport)
    : config(std::move(given)), transport(given_transport), executor("quorate") {
  coordinator = std::make_unique<MultiDbCoordinator>(MultiDbCoordinator::Options{
      .executor = executor,
      .limits = config.limits,
      .on_node_down =
          [this](const NodeId& id, NodeState state, const Error& why) {
            executor.post([this, id, state, why] { replace(id, state, why); });
          },
      .on_call_served = [this](const ServedCall& call) { log_served_call(call, failures); },
      .on_database_down = log_database_down});
  for (const NodeConfig& node : config.nodes)
    coordinator->detach(node.id, "stopped", "It has not been started yet.");
  log_changes();
}

void LocalNodes::Impl::log_changes() {
  log.note(coordinator->known_status());
  executor.post_at(executor.now_us() + kLogUs, [this] { log_changes(); });
}

Result<Runtime> LocalNodes::Impl::open_data_node(const NodeConfig& node, NodeFiles files) {
  Runtime runtime{.last_log = files.stored.last()};
  runtime.consensus = std::make_unique<ThreadExecutor>(node.id + "-raft");
  runtime.writer = std::make_unique<ThreadExecutor>(node.id + "-writer");
  runtime.readers =
      std::make_unique<GrowingPool>(GrowingPool::Options{.name = node.id + "-reader",
                                                         .threads = config.reader_threads,
                                                         .spare_threads = 1,
                                                         .slices = &process_time_slices()});
  runtime.lanes = std::make_unique<GrowingPool>(lane_pool(node.id, config.limits));
  runtime.lane_timers = std::make_unique<ThreadExecutor>(node.id + "-control");
  const bool installs = files.snapshots->completed().has_value();
  if (!files.meta) {
    if (auto done = replace_lost_database(node, files, config.mode); !done) return fail(done);
  }
  const bool repairs = files.quarantined && !installs;
  if (files.is_altered)
    spdlog::warn(
        "the database of node {} was changed while the node was stopped; all copies will be "
        "compared",
        node.id);
  MainFiles main_files = main_files_of(config.engine, node, files, config.mode);
  auto opened = DbNode::open({.node = node,
                              .limits = config.limits,
                              .timing = config.timing,
                              .dual_write_degrade = config.dual_write_degrade,
                              .api_url = config.member.api_url,
                              .repair = repairs,
                              .is_altered = files.is_altered,
                              .engine_name = config.engine,
                              .engine_version = files.engine->version(),
                              .engine = std::move(files.engine),
                              .log = std::move(files.log),
                              .snapshots = std::move(files.snapshots),
                              .main_files = std::move(main_files),
                              .space = std::move(files.space),
                              .databases = open_node_databases(config.engine, node),
                              .consensus = *runtime.consensus,
                              .writer = *runtime.writer,
                              .readers = *runtime.readers,
                              .lanes = *runtime.lanes,
                              .lane_timers = *runtime.lane_timers,
                              .transport = transport,
                              .observer = coordinator->observer()});
  if (!opened) {
    // The content that the snapshot was to replace may not be trustworthy.
    if (installs && opened.error().code == ErrorCode::corrupt)
      write_quarantine_marker(node, opened.error().message);
    return fail(opened);
  }
  if (!repairs) remove_quarantine_marker(node);
  forget_closed(node);
  runtime.node = std::move(*opened);
  transport.attach(node.id, *runtime.node);
  coordinator->attach(*runtime.node);
  return runtime;
}

Result<Runtime> LocalNodes::Impl::open_witness(const NodeConfig& node, NodeFiles files) {
  Runtime runtime;
  runtime.consensus = std::make_unique<ThreadExecutor>(node.id + "-raft");
  auto opened = WitnessNode::open({.id = node.id,
                                   .cluster_id = config.cluster_id,
                                   .limits = config.limits,
                                   .timing = config.timing,
                                   .log = std::move(files.log),
                                   .space = std::move(files.space),
                                   .consensus = *runtime.consensus,
                                   .transport = transport,
                                   .observer = coordinator->observer()});
  if (!opened) return fail(opened);
  runtime.witness = std::move(*opened);
  transport.attach(node.id, *runtime.witness);
  coordinator->attach(*runtime.witness);
  return runtime;
}

// Gives a node whose damaged log was moved aside a new one, without ending its process. That is a
// new instance, which the leader readmits as a learner when it hears from it.
Result<void> LocalNodes::Impl::replace_damaged_log(const NodeConfig& node, NodeFiles& files) {
  const ClusterAssignment cluster{
      .cluster_id = config.cluster_id, .mode = config.mode, .membership = last_members.at(node.id)};
  if (auto done = initialize_node_files(node, files, cluster, {}); !done) return done;
  // Closes the files.
  files = {};
  auto reopened = open_node_files(config.engine, node);
  if (!reopened) return fail(reopened);
  files = std::move(*reopened);
  return {};
}

// Opens a node without starting it.
Result<void> LocalNodes::Impl::open_node(const std::string& id) {
  if (stopped) return fail(ErrorCode::shutting_down, "The server is stopping.");
  if (runtimes.contains(id)) return fail(ErrorCode::internal, "node " + id + " is up already");
  const NodeConfig& node = node_config(id);
  auto files = open_node_files(config.engine, node);
  if (!files) return fail(files);
  if (auto checked = check_identity(node, *files, config.cluster_id); !checked) return checked;
  if (!files->belongs_to_cluster() && !has_whole_cluster() && last_members.contains(id) &&
      std::filesystem::exists(damaged_log_of(node))) {
    if (auto replaced = replace_damaged_log(node, *files); !replaced) return replaced;
  }
  if (!files->belongs_to_cluster())
    return fail(ErrorCode::not_found, "The files of node " + id +
                                          " are gone, or were never a member's. It joins the "
                                          "cluster when this process is started again.");
  const Result<const SegmentGuard*> guard = files->log->guard();
  if (!guard) return fail(guard);
  auto runtime = node.witness ? open_witness(node, std::move(*files))
                              : open_data_node(node, std::move(*files));
  if (!runtime) return fail(runtime);
  runtime->watch = std::make_unique<NodeFileWatch>(
      node, **guard, runtime->node.get(), *runtime->consensus, [this, id](const Error& why) {
        executor.post([this, id, why] { replace(id, NodeState::failed, why); });
      });
  runtimes.emplace(id, std::move(*runtime));
  return {};
}

void LocalNodes::Impl::stop_node(const std::string& id, const std::string& state,
                                 const std::string& detail) {
  const std::lock_guard lock(mutex);
  const auto found = runtimes.find(id);
  if (found == runtimes.end()) return;
  Runtime& runtime = found->second;
  runtime.stop();
  transport.detach(id);
  coordinator->detach(id, state, detail);
  runtime.stop_threads();
  if (const std::optional<std::string> advice = runtime.watch->rescue_lost_log()) {
    spdlog::error("node {}: {}", id, *advice);
    coordinator->detach(id, "failed", *advice);
    without_log.insert(id);
  }
  const bool has_database = runtime.node != nullptr;
  const auto view =
      has_database ? runtime.node->consensus_view() : runtime.witness->consensus_view();
  if (view.membership != nullptr && view.membership->members.size() > 1)
    last_members[id] = *view.membership;
  runtimes.erase(found);
  if (has_database) note_closed(node_config(id));
}

// A write is answered before the databases have it, and people copy those after a stop.
void LocalNodes::Impl::wait_until_applied() {
  const auto deadline = std::chrono::steady_clock::now() + kApplyTime;
  std::unique_lock lock(mutex);
  Index commit = 0;
  for (const auto& [id, runtime] : runtimes) {
    if (runtime.node) commit = std::max(commit, runtime.node->consensus_view().commit);
  }
  const auto is_behind = [commit](const auto& each) {
    return each.second.node && !each.second.node->has_applied_all(commit);
  };
  lock.unlock();
  poll_until(deadline, kApplyPause, [&] {
    const std::lock_guard checking(mutex);
    return std::ranges::none_of(runtimes, is_behind);
  });
}

// Stops all nodes at once, so that none is elected leader in the meantime and appends entries that
// the others lack.
void LocalNodes::Impl::stop_all() {
  {
    const std::lock_guard lock(mutex);
    stopped = true;
    for (auto& [id, runtime] : runtimes) runtime.stop();
  }
  for (const NodeConfig& node : config.nodes)
    stop_node(node.id, "stopped", "The server is stopping.");
}

LocalNodes::LocalNodes(ClusterConfig config, LocalTransport& transport)
    : impl_(std::make_unique<Impl>(std::move(config), transport)) {}

LocalNodes::~LocalNodes() {
  stop(std::chrono::seconds(10));
}

MultiDbCoordinator& LocalNodes::coordinator() {
  return *impl_->coordinator;
}
Executor& LocalNodes::executor() {
  return impl_->executor;
}
const ClusterConfig& LocalNodes::config() const {
  return impl_->config;
}
void LocalNodes::belong_to(const std::string& cluster_id, bool is_preferred) {
  const std::lock_guard lock(impl_->mutex);
  impl_->config.cluster_id = cluster_id;
  impl_->config.nodes.front().preferred_leader = is_preferred;
}

Result<void> LocalNodes::start_all(std::size_t needed) {
  const std::lock_guard lock(impl_->mutex);
  Error last;
  for (const NodeConfig& node : impl_->config.nodes) {
    const auto opened = impl_->open_node(node.id);
    if (opened || opened.error().code == ErrorCode::not_found) continue;
    last = opened.error();
    if (last.code == ErrorCode::identity_mismatch) return std::unexpected(last);
    spdlog::error("node {} stays down: {}", node.id, last.message);
    impl_->coordinator->detach(node.id, state_of(last.code), last.message);
    impl_->try_again(node.id, impl_->config.timing.restart_delay);
  }
  if (impl_->runtimes.size() < needed && !last.message.empty()) return std::unexpected(last);
  for (auto& [id, runtime] : impl_->runtimes) runtime.start();
  if (impl_->has_whole_cluster()) impl_->elect_at_once();
  return {};
}

Result<void> LocalNodes::start_node(const std::string& id) {
  return impl_->start_node(id);
}

void LocalNodes::join_node(const std::string& id) {
  const std::lock_guard lock(impl_->mutex);
  impl_->join_once(id);
}

void LocalNodes::stop_node(const std::string& id, const std::string& state,
                           const std::string& detail) {
  impl_->stop_node(id, state, detail);
}

bool LocalNodes::is_up(const std::string& id) const {
  const std::lock_guard lock(impl_->mutex);
  return impl_->runtimes.contains(id);
}

std::optional<Membership> LocalNodes::committed_membership() const {
  return impl_->committed_membership();
}

ConsistencyMode LocalNodes::mode() const {
  return impl_->mode();
}

bool LocalNodes::stop(std::chrono::milliseconds grace) {
  {
    const std::lock_guard lock(impl_->mutex);
    if (impl_->stopped) return true;
  }
  const bool drained = impl_->coordinator->drain(std::chrono::steady_clock::now() + grace);
  impl_->wait_until_applied();
  impl_->stop_all();
  impl_->executor.stop();
  return drained;
}

}  // namespace quorate
