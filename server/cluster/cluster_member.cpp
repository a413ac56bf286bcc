#include "server/cluster/cluster_member.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>

#include "config/setting_values.hpp"
#include "server/cluster/cluster_member_impl.hpp"
#include "server/cluster/member_endpoint.hpp"
#include "server/cluster/recovery.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kTickUs = 100'000;
constexpr std::chrono::seconds kTellingTime{1};

}  // namespace

void ClusterMember::Impl::tick_later() {
  nodes->executor().post_at(nodes->executor().now_us() + kTickUs, [this] { tick(); });
}

void ClusterMember::Impl::tick() {
  ++ticks;
  if (!belongs) try_to_begin();
  update_branch();
  if (belongs && !is_apart) update_peers();
  if (belongs && witness == nullptr) begin_witness();
  tick_later();
}

// Tells members that have not started yet that they belong to the cluster, and connects to members
// that joined through other nodes. Does so whenever the membership has changed, and periodically.
void ClusterMember::Impl::update_peers() {
  auto membership = nodes->committed_membership();
  if (!membership && witness != nullptr) membership = witness->committed_membership();
  if (!membership) return;
  const Membership before = std::exchange(last_membership, *membership);
  const bool is_news = before != *membership;
  for (const Member& member : before.members) {
    if (membership->find(member.id) == nullptr) removed[member.id] = member.instance;
  }
  if (is_news) admission->audit_joins(nodes->coordinator(), before, *membership);
  admission->follow(nodes->coordinator(), *membership);
  for (const NodeId& node : admission->overstayed(present_peers(), removed)) endpoint->forget(node);
  if (!is_news && ticks % kTicksPerRequest != 0) return;
  for (const auto& [node, hello] : present_peers()) {
    const Member* member = membership->find(node);
    if (!hello.cluster_id.empty() || member == nullptr || member->instance != hello.instance)
      continue;
    endpoint->send({.from = id,
                    .to = node,
                    .body = ClusterAssignment{.cluster_id = self.cluster_id,
                                              .mode = nodes->mode(),
                                              .membership = *membership},
                    .instance = self.instance});
  }
  for (const Member& member : membership->members) {
    if (member.id != id && !member.peer.empty() && !endpoint->is_reachable(member.id))
      endpoint->set_address(member.id, next_address(member));
  }
  tell_addresses(*membership);
}

// Where to look for a member that is not connected. It may have moved since it told the cluster its
// address, or since --cluster was written, so both are tried in turn.
std::string ClusterMember::Impl::next_address(const Member& member) const {
  const auto& configured = nodes->config().member.initial;
  const auto found =
      std::ranges::find(configured, member.id, &std::pair<NodeId, std::string>::first);
  const bool is_configured_next = ticks / kTicksPerRequest % 2 != 0;
  return found != configured.end() && is_configured_next ? found->second : member.peer;
}

// Members look for each other where the membership says they are. One that has moved may not find
// the leader, so those that it has found tell its address too.
void ClusterMember::Impl::tell_addresses(const Membership& membership) {
  std::map<NodeId, PeerHello> hellos = present_peers();
  hellos[id] = self;
  for (const auto& [node, hello] : hellos) {
    const Member* member = membership.find(node);
    if (member == nullptr || member->instance != hello.instance ||
        member->peer == hello.peer_address)
      continue;
    Member moved = *member;
    // A voter stays one.
    moved.voter = false;
    moved.peer = hello.peer_address;
    nodes->coordinator().change_member(
        {.member = std::move(moved)}, {.deadline = std::chrono::steady_clock::now() + kTellingTime},
        [](const Result<std::uint64_t>&) {});
  }
}

void ClusterMember::Impl::begin_witness() {
  const ClusterConfig& config = nodes->config();
  const std::lock_guard lock(mutex);
  if (config.member.witness_lock.empty() || is_stopping) return;
  witness = std::make_unique<SharedWitness>(SharedWitness::Options{
      .directory = config.member.witness_lock,
      .holder = "node " + id,
      .cluster_id = config.cluster_id,
      .limits = config.limits,
      .timing = config.timing,
      .transport = *endpoint,
      .coordinator = nodes->coordinator(),
      .committed_membership = [this] { return nodes->committed_membership(); },
      .mode = [this] { return nodes->mode(); }});
}

std::optional<Member> ClusterMember::Impl::introduced(const NodeId& node) {
  const auto hello = endpoint->peer(node);
  if (!hello || hello->node != node) return std::nullopt;
  return Member{.id = node,
                .instance = hello->instance,
                .witness = hello->witness,
                .voter = false,
                .peer = hello->peer_address};
}

// A node's hello may predate its joining and lack the cluster id, so members removed while this
// process was running are checked first.
bool ClusterMember::Impl::was_removed(const Member& member) {
  const auto former = removed.find(member.id);
  if (former != removed.end() && former->second == member.instance) return true;
  const auto hello = endpoint->peer(member.id);
  const auto membership = nodes->committed_membership();
  return hello && !hello->cluster_id.empty() && membership &&
         membership->find(member.id) == nullptr;
}

void ClusterMember::Impl::add_once_connected(NodeId node, std::string peer, Deadline deadline,
                                             Cluster::Callback<std::uint64_t> done) {
  const auto membership = nodes->committed_membership();
  const bool is_member = membership && membership->find(node) != nullptr;
  if (const auto member = introduced(node)) {
    if (was_removed(*member)) {
      return done(
          fail(ErrorCode::identity_mismatch, "Node " + node +
                                                 " was removed, and still has its files. Stop it, "
                                                 "move its database and log away, and start "
                                                 "it again: then it joins as a new node."));
    }
    return nodes->coordinator().change_member({.member = *member}, {.deadline = deadline},
                                              std::move(done));
  }
  const std::int64_t now = nodes->executor().now_us();
  if (now >= to_us(deadline)) {
    if (!is_member) endpoint->forget(node);
    return done(fail(ErrorCode::node_unavailable,
                     "No node " + node + " could be reached at " + peer +
                         ". Is it running there, with --node-id " + node +
                         ", and without files of another cluster? The log says more."));
  }
  nodes->executor().post_at(now + kTickUs, [this, node = std::move(node), peer = std::move(peer),
                                            deadline, done = std::move(done)]() mutable {
    add_once_connected(std::move(node), std::move(peer), deadline, std::move(done));
  });
}

ClusterMember::ClusterMember(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

ClusterMember::~ClusterMember() {
  stop(std::chrono::seconds(10));
}

Result<std::unique_ptr<ClusterMember>> ClusterMember::open(ClusterConfig config,
                                                           const MemberServices& services) {
  if (auto checked = check_none_is_being_recovered(config.nodes); !checked) return fail(checked);
  NodeConfig& node = config.nodes.front();
  auto files = open_node_files(config.engine, node);
  if (!files) return fail(files);
  // Once the node belongs to a cluster, the cluster determines the preferred leader. If the
  // database is lost, the log still has this information.
  if (files->meta) {
    node.preferred_leader = files->meta->role == "master";
  } else if (const Member* self = files->stored.latest_membership().find(node.id)) {
    node.preferred_leader = self->preferred;
  }
  // A witness's directory looks like that of a data node that has lost its database.
  const Membership stored = files->stored.latest_membership();
  if (const Member* self = stored.find(node.id);
      self != nullptr && self->witness && !node.witness && !files->meta) {
    return fail(ErrorCode::identity_mismatch,
                "Node " + node.id + " is a witness. Start it with `quorate witness`.");
  }
  if (auto checked = check_identity(node, *files, config.cluster_id); !checked)
    return fail(checked);
  if (files->belongs_to_cluster()) {
    config.cluster_id = files->cluster_id();
  } else if (files->meta) {
    config.cluster_id = files->meta->cluster_id;
  }

  auto impl = std::make_unique<Impl>();
  impl->id = node.id;
  impl->wanted_cluster_id = config.cluster_id;
  impl->belongs = files->belongs_to_cluster();
  impl->token_holders = &services.token_holders;
  impl->notes = &services.notes;
  impl->admission.emplace(node.id, services, files->stored.latest_membership());
  auto options = member_peer_options(config, files->cluster_id(), files->stored.instance);
  if (!options) return fail(options);
  options->self.has_admin_token = services.token_holders.includes_self();
  if (impl->belongs) {
    if (auto checked =
            impl->check_for_original(config, *options, files->stored.latest_membership());
        !checked)
      return fail(checked);
  }
  options->self.branches = impl->branch.possible();
  auto endpoint = PeerEndpoint::start(*options, *impl);
  if (!endpoint) return fail(endpoint);
  impl->endpoint = std::move(*endpoint);
  impl->self = options->self;
  const std::uint16_t port = impl->endpoint->port();
  if (impl->self.peer_address.empty()) {
    impl->self.peer_address = address_text(config.member.listen_host, port);
  } else if (config.member.advertise.empty() &&
             !impl->self.peer_address.ends_with(":" + std::to_string(port))) {
    spdlog::warn(
        "the other nodes look for this one at {}, as --cluster says, but it listens on port {}; if "
        "it has moved, give it --peer-advertise",
        impl->self.peer_address, port);
  }
  for (const std::string& address : config.member.join) impl->endpoint->dial(address);
  impl->nodes = std::make_unique<LocalNodes>(std::move(config), *impl->endpoint);
  if (impl->belongs) {
    // Closes the files.
    *files = {};
    if (auto started = impl->nodes->start_all(1); !started) return fail(started);
  } else {
    impl->files = std::move(*files);
    impl->endpoint->attach(impl->id, *impl);
    impl->say_what_is_awaited();
  }
  services.notes.send_through(*impl->endpoint);
  impl->tick_later();
  return std::unique_ptr<ClusterMember>(new ClusterMember(std::move(impl)));
}

MultiDbCoordinator& ClusterMember::coordinator() {
  return impl_->nodes->coordinator();
}
std::optional<std::uint32_t> ClusterMember::branch() const {
  // A client that the node has just served asks at once, which may be before the next tick.
  impl_->choose_branch_if_led();
  const std::lock_guard lock(impl_->mutex);
  const Branches& possible = impl_->branch.possible();
  return possible.is_one() ? std::optional(possible.oldest) : std::nullopt;
}

const ClusterConfig& ClusterMember::config() const {
  return impl_->nodes->config();
}

void ClusterMember::add_node(NodeId node, std::string peer, Deadline deadline,
                             Cluster::Callback<std::uint64_t> done) {
  impl_->endpoint->set_address(node, peer);
  impl_->nodes->executor().post([impl = impl_.get(), node = std::move(node), peer = std::move(peer),
                                 deadline, done = std::move(done)]() mutable {
    impl->add_once_connected(std::move(node), std::move(peer), deadline, std::move(done));
  });
}

// The witness is stopped after draining, because accepted writes may need its vote.
bool ClusterMember::stop(std::chrono::milliseconds grace) {
  {
    const std::lock_guard lock(impl_->mutex);
    if (std::exchange(impl_->is_stopping, true)) return true;
  }
  const bool drained = impl_->nodes->coordinator().drain(std::chrono::steady_clock::now() + grace);
  if (impl_->witness != nullptr) impl_->witness->stop();
  impl_->nodes->stop({});
  impl_->endpoint->stop();
  return drained;
}

}  // namespace quorate
