#include "server/cluster/shared_witness.hpp"

#include <spdlog/spdlog.h>

#include <future>
#include <mutex>
#include <thread>
#include <utility>

#include "base/files/directory_lock.hpp"
#include "core/node/witness_node.hpp"
#include "core/runtime/thread_executor.hpp"
#include "core/storage/log_epoch.hpp"
#include "server/cluster/cluster_files.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kWitnessTickUs = 100'000;
constexpr std::int64_t kJoinRetryUs = 500'000;
constexpr std::chrono::seconds kWitnessJoinTimeout{5};
// Pause after a failure, so that another process can take over the witness.
constexpr std::int64_t kRestUs = 5'000'000;
// Pause after the same failure again, or after losing the witness to another process. Where locks
// fail, this keeps two processes from constantly taking it from each other.
constexpr std::int64_t kLongRestUs = 60'000'000;
// How long to wait for a directory that hangs when the process stops.
constexpr std::chrono::seconds kTimeout{2};

const NodeId kId{kSharedWitnessId};

}  // namespace

struct SharedWitness::Impl final : NodeObserver {
  explicit Impl(Options given) : options(std::move(given)) {}

  // --- NodeObserver: forwards to the coordinator, except for on_down() ---
  void on_returned(std::vector<Submission> submissions) override {
    options.coordinator.observer().on_returned(std::move(submissions));
  }
  void on_down(const NodeId&, NodeState state, Error why) override {
    files.post([this, state, why = std::move(why)] { end(state, why); });
  }
  void on_member_call(MemberCall change, std::int64_t deadline_us,
                      std::move_only_function<void(Result<CallResponse>)> done) override {
    options.coordinator.observer().on_member_call(std::move(change), deadline_us, std::move(done));
  }
  void on_reply(CallReply reply) override {
    options.coordinator.observer().on_reply(std::move(reply));
  }
  void on_unreachable(const NodeId& node) override {
    options.coordinator.observer().on_unreachable(node);
  }

  // --- on the witness's thread ---
  void tick();
  bool take_over();
  void check_directory();
  void join();
  Result<void> start(NodeFiles opened);
  void end(NodeState state, const Error& why);
  void give_up(const std::string& why, std::int64_t rest_us);

  // Calls `use` unless the witness has been stopped, because everything outside may be gone by
  // then. Returns whether it was called.
  template <typename Use>
  bool with_surroundings(Use use) {
    const std::lock_guard lock(mutex);
    if (!stopped) use();
    return !stopped;
  }
  void detach();

  const Options options;
  // Set while the witness is in this process.
  std::unique_ptr<DirectoryLock> held_lock;
  std::optional<LogEpoch> epoch;
  std::int64_t rests_until_us = 0;
  // The shared directory, when it was last checked.
  bool has_no_files = false;
  // Last failure that was logged.
  std::string trouble;
  std::unique_ptr<WitnessNode> witness;
  // Destroyed before the node that it works for.
  std::unique_ptr<ThreadExecutor> consensus;

  // Guards `attached` and `stopped`. Never held while the directory is accessed.
  mutable std::mutex mutex;
  // Equals `witness` while others may call it, else null.
  WitnessNode* attached = nullptr;
  bool stopped = false;

  // Declared last, because its tasks use all members above.
  ThreadExecutor files{"witness"};
};

void SharedWitness::Impl::tick() {
  const std::int64_t now = files.now_us();
  if (witness == nullptr && now >= rests_until_us && (held_lock != nullptr || take_over())) join();
  files.post_at(now + kWitnessTickUs, [this] { tick(); });
}

bool SharedWitness::Impl::take_over() {
  // A peer that reports hosting the witness is believed, whatever the lock says.
  bool is_elsewhere = true;
  with_surroundings([&] { is_elsewhere = options.transport.is_reachable(kId); });
  if (is_elsewhere) {
    check_directory();
    return false;
  }
  auto taken = DirectoryLock::try_take(options.directory, options.holder);
  if (taken && *taken == nullptr) return false;
  if (taken) held_lock = std::move(*taken);
  auto begun = taken ? LogEpoch::begin(options.directory) : fail(taken);
  if (!begun) {
    give_up(begun.error().message, kRestUs);
    return false;
  }
  epoch = std::move(*begun);
  spdlog::info("the witness {} now runs here: this process holds the lock of {}", kId,
               options.directory.string());
  return true;
}

// The process that hosts the witness keeps files in the shared directory.
void SharedWitness::Impl::check_directory() {
  std::error_code ignored;
  const bool is_empty = std::filesystem::is_empty(options.directory, ignored) ||
                        !std::filesystem::exists(options.directory, ignored);
  if (!std::exchange(has_no_files, is_empty) && is_empty) {
    spdlog::warn(
        "{} is empty, although the witness runs in another process. Is the shared storage mounted "
        "here? Without it, this node cannot take over if the other one fails",
        options.directory.string());
  }
}

// Makes the witness a member, identified by the instance of its files, and starts it.
void SharedWitness::Impl::join() {
  const NodeConfig config{.id = kId, .database = {}, .log = epoch->log(), .witness = true};
  auto opened = open_node_files({}, config);
  Result<void> done =
      opened ? check_identity(config, *opened, options.cluster_id) : Result<void>(fail(opened));
  if (done && !opened->belongs_to_cluster()) {
    std::optional<Membership> membership;
    ConsistencyMode mode{};
    const Member self{
        .id = kId, .instance = opened->stored.instance, .witness = true, .voter = false};
    with_surroundings([&] {
      membership = options.committed_membership();
      mode = options.mode();
      const Member* present = membership ? membership->find(kId) : nullptr;
      if (present != nullptr && present->instance == self.instance) return;
      membership.reset();
      options.coordinator.change_member(
          {.member = self}, {.deadline = std::chrono::steady_clock::now() + kWitnessJoinTimeout},
          [](const Result<std::uint64_t>&) {});
    });
    if (!membership) {
      rests_until_us = files.now_us() + kJoinRetryUs;
      return;
    }
    done = initialize_node_files(
        config, *opened,
        {.cluster_id = options.cluster_id, .mode = mode, .membership = *membership}, {});
  }
  if (done) done = start(std::move(*opened));
  if (!done) give_up(done.error().message, kRestUs);
}

Result<void> SharedWitness::Impl::start(NodeFiles opened) {
  consensus = std::make_unique<ThreadExecutor>("witness-raft");
  auto started =
      WitnessNode::open({.id = kId,
                         .cluster_id = options.cluster_id,
                         .limits = options.limits,
                         .timing = options.timing,
                         .log = std::make_unique<EpochLogStore>(std::move(opened.log), *epoch),
                         .space = std::move(opened.space),
                         .consensus = *consensus,
                         .transport = options.transport,
                         .observer = *this});
  if (!started) return fail(started);
  witness = std::move(*started);
  with_surroundings([this] {
    attached = witness.get();
    options.transport.attach(kId, *witness);
    options.coordinator.attach(*witness);
    witness->start();
  });
  trouble.clear();
  return {};
}

void SharedWitness::Impl::detach() {
  WitnessNode* const former = std::exchange(attached, nullptr);
  if (former == nullptr) return;
  former->stop();
  options.transport.detach(kId);
  options.coordinator.detach(kId);
}

// Handles a witness that has gone down on its own.
void SharedWitness::Impl::end(NodeState state, const Error& why) {
  with_surroundings([this] { detach(); });
  consensus->stop();
  witness.reset();
  if (state == NodeState::installing) return join();
  const bool is_lost = !epoch->check();
  give_up(why.message, is_lost ? kLongRestUs : kRestUs);
}

void SharedWitness::Impl::give_up(const std::string& why, std::int64_t rest_us) {
  if (why == trouble) {
    rest_us = kLongRestUs;
  } else {
    trouble = why;
    with_surroundings([&] {
      spdlog::error("witness {} does not run here, another process may take it over: {}", kId, why);
    });
  }
  epoch.reset();
  held_lock.reset();
  rests_until_us = files.now_us() + rest_us;
}

SharedWitness::SharedWitness(Options options) : impl_(std::make_unique<Impl>(std::move(options))) {
  impl_->files.post([impl = impl_.get()] { impl->tick(); });
}

SharedWitness::~SharedWitness() {
  stop();
}

std::optional<Membership> SharedWitness::committed_membership() const {
  if (impl_ == nullptr) return std::nullopt;
  const std::lock_guard lock(impl_->mutex);
  if (impl_->attached == nullptr) return std::nullopt;
  const ConsensusDriver::View view = impl_->attached->consensus_view();
  if (view.membership == nullptr || view.membership_index > view.commit) return std::nullopt;
  return *view.membership;
}

void SharedWitness::stop() {
  if (impl_ == nullptr) return;
  {
    const std::lock_guard lock(impl_->mutex);
    impl_->detach();
    impl_->stopped = true;
  }
  std::promise<void> done;
  const std::future<void> ended = done.get_future();
  std::thread closing([impl = std::move(impl_), done = std::move(done)]() mutable {
    impl->files.stop();
    if (impl->consensus) impl->consensus->stop();
    impl.reset();
    done.set_value();
  });
  if (ended.wait_for(kTimeout) == std::future_status::ready) return closing.join();
  spdlog::warn("the directory of witness {} does not respond; it is left as it is", kId);
  // The thread only uses what it owns.
  closing.detach();
}

}  // namespace quorate
