#include "tests/mount/sim/sim_cluster.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include <fstream>
#include <iterator>

#include "core/coordinator/coordinator.hpp"
#include "core/node/db_node.hpp"
#include "core/storage/snapshot_files.hpp"
#include "engines/memory/memory_engine.hpp"
#include "engines/registry.hpp"
#include "protocol/pages/page_step.hpp"
#include "server/api/served_database.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/http/overdue_results.hpp"
#include "server/http/problem.hpp"
#include "server/http/request_target.hpp"
#include "server/mounts/mount_handlers.hpp"
#include "server/mounts/report_decoding.hpp"
#include "server/volumes/volume_handlers.hpp"
#include "tests/sim/sim_log.hpp"

namespace quorate::mount_sim {
namespace {

using Respond = std::function<void(const Result<HttpResponse>&)>;

constexpr std::int64_t kNoClockOffset = 0;

std::int64_t travel_us() {
  return random().between(20, random().chance(10) ? 50 * kMs : 500);
}

HandlerResult route(const ServedDatabase& served, const HttpRequest& request) {
  if (request.path.ends_with("/volume"))
    return request.body.empty() ? get_volume(served, request) : post_volume(served, request);
  if (request.path.ends_with("/volume/query")) return post_volume_query(served, request);
  if (request.path.ends_with("/pages")) return post_pages(served, request);
  if (request.path.ends_with("/query")) return post_pages_query(served, request);
  return put_lease(served, request);
}

WriteOptions within(std::int64_t time_us) {
  return {.deadline = deadline_at(now_us() + time_us)};
}

template <typename T>
Result<T> wait_for_call(const std::function<void(Database::Callback<T>)>& call) {
  const auto awaited = std::make_shared<Awaited<Result<T>>>();
  call([awaited](Result<T> result) { awaited->set(std::move(result)); });
  return awaited->wait(60 * kSecond).value_or(fail(no_response(true)));
}

template <typename T>
T insist(const char* what, const std::function<void(Database::Callback<T>)>& call) {
  Result<T> result = wait_for_call(call);
  if (!result) violate(std::string("cannot ") + what + ": " + result.error().message);
  return std::move(*result);
}

}  // namespace

struct SimCluster::Handlers {
  boost::asio::io_context context{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{
      context.get_executor()};
  boost::asio::io_context stalled{1};
  ApiLimits limits;
  AuditLog audit{""};
  DatabaseActivity activity;
};

struct SimCluster::Node {
  Node(NodeConfig given, Executor& executor, Handlers& shared)
      : config(std::move(given)),
        handlers(shared),
        coordinator(
            {.executor = executor,
             .limits = {},
             .on_node_down = [](const NodeId& id, NodeState,
                                const Error& why) { violate(id + ": " + why.message); },
             .on_database_down =
                 [](const NodeId& id, const DatabaseInfo&, NodeState state, const Error& why) {
                   if (state != NodeState::installing)
                     violate("the replica of " + id + " fails: " + why.message);
                 }}) {}

  void handle(const FetchRequest& sent, bool is_stalled, const Respond& respond) {
    const auto request = std::make_shared<HttpRequest>();
    parse_target(sent.url.substr(config.id.size()), *request).value();
    request->body = sent.body;
    const std::string& path = request->path;
    // Without an identity, mounts use only the nodes that they are given.
    if (path == kIdentityPath) return respond(HttpResponse{.body = "{}"});
    if (path.starts_with("/v1/mounts/")) {
      request->path_arguments = {path.substr(path.rfind('/') + 1)};
      return report(decode_mount_report(*request).value(), respond);
    }
    boost::asio::co_spawn(
        is_stalled ? handlers.stalled : handlers.context, route(served, *request),
        [request, respond](const std::exception_ptr& thrown, const Result<HttpResponse>& response) {
          if (thrown) std::rethrow_exception(thrown);
          respond(response);
        });
  }

  void report(const MountReport& mount, const Respond& respond) {
    coordinator.call_mounts({.report = mount}, within(10 * kSecond),
                            [this, respond](const Result<MountList>& recorded) {
                              if (!recorded) return respond(fail(recorded));
                              respond(HttpResponse{.body = leads() ? R"({"is_leader":true})" : ""});
                            });
  }

  bool leads() const { return node && coordinator.known_status().leader == config.id; }

  const NodeConfig config;
  Handlers& handlers;
  sim::SimDisk files{random()};
  sim::ExpectedLog log;
  const std::shared_ptr<MemoryDisk> main = std::make_shared<MemoryDisk>();
  MultiDbCoordinator coordinator;
  Authenticator authenticator{coordinator, handlers.audit, {}};
  ServerProcess process{.cluster = coordinator, .authenticator = authenticator, .uploads = {}};
  InteractiveTransactions transactions{handlers.limits.core};
  const std::shared_ptr<Database> database =
      coordinator.database({.id = kDatabaseId, .name = kDatabaseName});
  const ServedDatabase served{.owned = {},
                              .name = kDatabaseName,
                              .access = {.database = *database,
                                         .limits = handlers.limits.core,
                                         .cluster = coordinator,
                                         .id = kDatabaseId},
                              .entry = CatalogEntry(coordinator, &coordinator, kDatabaseId),
                              .limits = handlers.limits,
                              .process = process,
                              .transactions = transactions,
                              .file = {},
                              .activity = handlers.activity,
                              .deletion = {}};
  // These are empty while it is down.
  std::unique_ptr<DbNode> node;
  std::vector<std::unique_ptr<sim::SimExecutor>> threads;
  std::vector<std::weak_ptr<Awaited<Result<FetchedResponse>>>> connections;
  std::uint64_t life = 0;
  std::int64_t paused_until_us = 0;
};

SimCluster::SimCluster(const std::filesystem::path& directory)
    : directory_(directory),
      network_(scheduler(), world_.executor()),
      handlers_(std::make_unique<Handlers>()) {
  network_.max_delay_us = 500;
  // Its thread must not belong to a mount.
  overdue_results();
  Membership membership;
  for (const std::string& name : names_) {
    const NodeConfig config{
        .id = name, .preferred_leader = nodes_.empty(), .database = directory / name, .log = {}};
    Node& node = *nodes_.emplace_back(new Node(config, world_.executor(), *handlers_));
    // This draws its instance.
    sim::SimLogStore::open(node.files, node.log, {}).value();
    membership.put(
        {.id = name, .instance = node.log.instance, .preferred = config.preferred_leader});
  }
  for (const auto& node : nodes_) {
    sim::SimLogStore::open(node->files, node->log, {})
        .value()
        ->begin(node->config.id, membership)
        .value();
    MemoryEngine(node->main)
        .write_meta({.cluster_id = "simulated",
                     .node_id = node->config.id,
                     .role = node->config.preferred_leader ? "master" : "backup",
                     .mode = ConsistencyMode::quorum,
                     .membership = membership})
        .value();
    start(*node);
  }
}

SimCluster::~SimCluster() = default;

void SimCluster::run_handlers() {
  handlers_->context.poll();
}

void SimCluster::run_stalled_handlers() {
  handlers_->stalled.restart();
  handlers_->stalled.poll();
}

SimCluster::Node& SimCluster::node_of(const std::string& name) const {
  return *nodes_.at(std::ranges::find(names_, name) - names_.begin());
}

std::string SimCluster::leader() const {
  const auto found = std::ranges::find_if(nodes_, &Node::leads);
  return found == nodes_.end() ? names_.at(random().next() % names_.size()) : (*found)->config.id;
}

bool SimCluster::is_whole() const {
  return std::ranges::all_of(nodes_, [](const auto& node) {
    return node->node && node->coordinator.check_ready().has_value();
  });
}

void SimCluster::start(Node& node) {
  const auto thread = [&node]() -> Executor& {
    return *node.threads.emplace_back(new sim::SimExecutor(scheduler(), kNoClockOffset));
  };
  auto opened = DbNode::open({.node = node.config,
                              .limits = {},
                              .timing = {},
                              .engine_name = "sqlite",
                              .engine = std::make_unique<MemoryEngine>(node.main),
                              .log = sim::SimLogStore::open(node.files, node.log, {}).value(),
                              .snapshots = open_snapshot_files("main", node.files),
                              .databases = open_node_databases("sqlite", node.config),
                              .consensus = thread(),
                              .writer = thread(),
                              .readers = thread(),
                              .lanes = thread(),
                              .lane_timers = thread(),
                              .transport = network_,
                              .observer = node.coordinator.observer(),
                              .writer_cpu_us = [] { return 0; }});
  if (!opened) violate(node.config.id + " does not start: " + opened.error().message);
  node.node = std::move(*opened);
  network_.attach(node.config.id, *node.node);
  node.coordinator.attach(*node.node);
  node.node->start();
}

void SimCluster::kill(const std::string& name, std::int64_t down_us) {
  Node& node = node_of(name);
  if (!node.node) return;
  ++node.life;
  node.node->stop();
  network_.detach(name);
  if (random().chance(500)) network_.lose_in_flight_from(name);
  node.coordinator.detach(name, "failed", "crashed");
  for (const auto& thread : node.threads) thread->drop_tasks();
  node.threads.clear();
  node.node.reset();
  node.files.cut_power();
  for (const auto& connection : std::exchange(node.connections, {})) {
    if (const auto open = connection.lock())
      open->set(fail(ErrorCode::io_error, "reset", Outcome::unknown));
  }
  world_.executor().post_at(now_us() + down_us, [this, &node] { start(node); });
}

void SimCluster::pause(const std::string& name, std::int64_t time_us) {
  Node& node = node_of(name);
  node.paused_until_us = std::max(node.paused_until_us, now_us() + time_us);
  for (const auto& thread : node.threads) thread->block_until(node.paused_until_us);
}

void SimCluster::isolate(const std::string& name) {
  for (const std::string& other : names_) {
    network_.cut(name, other);
    network_.cut(other, name);
  }
}

std::shared_ptr<ClusterNodes> SimCluster::nodes_behind(LinkFaults& link) {
  return std::make_shared<ClusterNodes>(
      names_, NodeAccess{.fetch = std::bind_front(&SimCluster::fetch, this, std::ref(link))});
}

Result<FetchedResponse> SimCluster::fetch(LinkFaults& link, const FetchRequest& request,
                                          const FetchWatch& watch) {
  Node& node = node_of(request.url.substr(0, request.url.find('/')));
  const auto awaited = std::make_shared<Awaited<Result<FetchedResponse>>>();
  const auto has = [&link, &node](std::int64_t until_us) {
    return now_us() < until_us && (link.only_node.empty() || link.only_node == node.config.id);
  };
  const bool is_commit = request.url.contains("/pages?") &&
                         static_cast<PageAction>(request.body.front()) == PageAction::commit;
  if (is_commit && link.hold_at_commit_us != 0)
    link.holds_requests_us = now_us() + std::exchange(link.hold_at_commit_us, 0);
  const auto arrive = [this, &node, &link, has, awaited, request] {
    if (!node.node || (link.refuses && link.refuses(request)))
      return awaited->set(fail(ErrorCode::node_unavailable, "refused"));
    std::erase_if(node.connections, [](const auto& each) { return each.expired(); });
    node.connections.push_back(awaited);
    const std::uint64_t life = node.life;
    node.handle(request, link.stalls && link.stalls(request),
                [this, &node, &link, has, awaited, life](const Result<HttpResponse>& made) {
                  if (life != node.life || has(link.loses_responses_us)) return;
                  const HttpResponse problem =
                      made ? HttpResponse() : problem_response(made.error(), "");
                  const HttpResponse& response = made ? *made : problem;
                  const FetchedResponse fetched{.status = response.status, .body = response.body};
                  world_.executor().post_at(std::max(now_us(), node.paused_until_us) + travel_us(),
                                            [awaited, fetched] { awaited->set(fetched); });
                });
  };
  std::int64_t when_us = std::max(now_us(), node.paused_until_us) + travel_us();
  if (has(link.holds_requests_us))
    when_us = link.holds_requests_us + random().between(0, 4 * kSecond);
  const bool is_lost = has(link.loses_requests_us) || (link.drops && link.drops(request));
  if (!is_lost) world_.executor().post_at(when_us, arrive);
  if (has(link.repeats_requests_us))
    world_.executor().post_at(when_us + random().between(0, 2 * kSecond), arrive);
  const FetchProgress progress{.moved_at = SteadyTime::clock::now(), .is_sent = true};
  const std::int64_t end_us = now_us() + request.time.count() * kMs;
  while (now_us() < end_us && watch.keeps_waiting(progress)) {
    if (auto response = awaited->wait(std::min(end_us - now_us(), kFetchWatchPause.count() * kMs)))
      return std::move(*response);
  }
  return fail(ErrorCode::io_error, "timed out", Outcome::unknown);
}

void SimCluster::create_database(std::optional<std::uint64_t> max_bytes) {
  if (!poll_until([this] { return is_whole(); }, 10 * kSecond)) violate("no leader is elected");
  insist<DatabaseInfo>("create the database", [&](auto done) {
    node_of(leader()).coordinator.change_catalog(
        {.id = kDatabaseId, .name = kDatabaseName, .max_bytes = max_bytes}, within(10 * kSecond),
        std::move(done));
  });
}

void SimCluster::back_up(const std::filesystem::path& file) {
  insist<Position>("back up", [&](auto done) {
    node_of(leader()).database->backup(file, CopyKind::plain, std::move(done));
  });
}

void SimCluster::restore(const std::filesystem::path& file) {
  open_engine("sqlite", {.uri = directory_ / "importer", .policy = kPlainPolicy})
      .value()
      ->accept(file)
      .value();
  std::ifstream stream(file, std::ios::binary);
  const std::string base(std::istreambuf_iterator<char>(stream), {});
  const RestoreEnd end{.token = {random().next(), random().next()},
                       .total_bytes = base.size(),
                       .digest = digest_of(base),
                       .is_base = true};
  for (const RestoreRecord& record : {RestoreRecord{.bytes = base}, RestoreRecord{.end = end}}) {
    insist<std::uint64_t>("restore", [&](auto done) {
      node_of(leader()).database->restore(record, within(10 * kSecond), std::move(done));
    });
  }
}

void SimCluster::check_replicas_are_equal() {
  const auto report = insist<VerifyReport>("compare the replicas", [this](auto done) {
    node_of(leader()).coordinator.verify(kDatabaseId, within(30 * kSecond), std::move(done));
  });
  if (!report.equal) violate("the replicas differ");
}

Result<void> SimCluster::write(const std::vector<std::string>& statements) {
  Transaction transaction;
  for (const std::string& sql : statements) transaction.statements.push_back({.sql = sql});
  const Result<WriteReceipt> receipt = wait_for_call<WriteReceipt>([&](auto done) {
    node_of(leader()).database->write(transaction, within(2 * kSecond), std::move(done));
  });
  return receipt ? Result<void>() : fail(receipt);
}

}  // namespace quorate::mount_sim
