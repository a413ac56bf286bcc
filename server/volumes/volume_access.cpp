#include "server/volumes/volume_access.hpp"

#include <algorithm>
#include <tuple>

#include "base/util/error_reason.hpp"
#include "core/commands/command.hpp"
#include "protocol/pages/page_query.hpp"
#include "protocol/volumes/volume_rules.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/api/served_database.hpp"
#include "server/mounts/mount_requests.hpp"

namespace quorate::volume {

using boost::asio::awaitable;

awaitable<Result<DatabaseInfo>> VolumeAccess::find() {
  std::optional<DatabaseInfo> known = served_.entry.known();
  if (known && known->is_volume) co_return std::move(*known);
  Result<DatabaseInfo> info = co_await served_.entry.describe(options_);
  if (!info || info->is_volume) co_return info;
  co_return fail(not_a_volume("The database " + served_.name + " is not a volume."));
}

awaitable<Result<QueryResponse>> VolumeAccess::ask(Query query) {
  return query_database(served_.access, std::move(query),
                        {.deadline = options_.deadline, .context = options_.context});
}

awaitable<Result<std::string>> VolumeAccess::read(VolumeQuery query) {
  const Result<DatabaseInfo> info = co_await find();
  if (!info) co_return fail(info);
  const VolumeRead asked{.query = std::move(query), .max_bytes = info->max_bytes};
  Result<QueryResponse> response = co_await ask(to_query(asked));
  if (!response) co_return fail(response);
  co_return page_reply_in(std::move(response->result));
}

awaitable<Result<VolumeState>> VolumeAccess::read_state() {
  const VolumeQuery query{StateQuery{}};
  const Result<std::string> bytes = co_await read(query);
  if (!bytes) co_return fail(bytes);
  Result<VolumeReply> reply = decode_volume_reply(*bytes);
  if (!reply) co_return fail(reply);
  co_return std::move(reply->state);
}

awaitable<Result<StepOutcome>> VolumeAccess::run(VolumeStep step) {
  if (const auto* creation = std::get_if<CreateStep>(&step.action)) return create(*creation);
  if (const auto* takeover = std::get_if<TakeStep>(&step.action)) return take(*takeover);
  if (const auto* named = std::get_if<SuccessorStep>(&step.action)) return name_successor(*named);
  return write(std::move(step));
}

awaitable<Result<StepOutcome>> VolumeAccess::write(VolumeStep step) {
  const Result<DatabaseInfo> info = co_await find();
  if (!info) co_return fail(info);
  Transaction command = command_transaction(std::move(step));
  const Result<WriteReceipt> receipt =
      co_await write_transaction(served_.access.database, std::move(command), options_);
  if (!receipt) co_return fail(receipt);
  Result<StepOutcome> outcome = step_outcome_in(receipt->result);
  if (outcome) outcome->state.max_bytes = info->max_bytes;
  co_return outcome;
}

// The version is read before the lease, so any commit of an owner that returns in between counts.
awaitable<Result<StepOutcome>> VolumeAccess::take(TakeStep step) {
  const Result<VolumeState> state = co_await read_state();
  if (!state) co_return fail(state);
  if (state->owner.mount == step.owner.mount) co_return StepOutcome{.state = *state};
  const Result<bool> is_free = co_await has_lease_ended(served_, state->owner, options_.deadline);
  if (!is_free) co_return fail(is_free);
  if (!*is_free && obeys(VolumeRule::wait_out_lease))
    co_return StepOutcome{.verdict = StepOutcome::Verdict::other_owner, .state = *state};
  if (step.is_probe) co_return StepOutcome{.state = *state};
  if (state->owner.mount == 0 || state->is_move_requested) {
    const Result<bool> yields = co_await has_other_successor(step.owner.mount);
    if (!yields) co_return fail(yields);
    if (*yields)
      co_return StepOutcome{.verdict = StepOutcome::Verdict::other_owner, .state = *state};
  }
  step.epoch = state->epoch;
  step.version = state->version;
  VolumeStep checked{std::move(step)};
  co_return co_await write(std::move(checked));
}

awaitable<Result<bool>> VolumeAccess::has_other_successor(MountId mount) {
  const Result<MountList> reports = co_await served_.entry.find_mount(0, options_.deadline);
  if (!reports) co_return fail(reports);
  co_return std::ranges::any_of(reports_of(*reports, served_.access.id), [mount](const auto& host) {
    return host.is_successor && host.id != mount && host.mode == "standby" && !is_silent(host) &&
           host.lag_ms < kMaxSuccessorLagMs && host.problem.empty();
  });
}

awaitable<Result<StepOutcome>> VolumeAccess::name_successor(SuccessorStep step) {
  const Result<VolumeState> state = co_await read_state();
  if (!state) co_return fail(state);
  const Result<MountList> reports =
      co_await served_.entry.name_successor(step.mount, options_.deadline);
  if (!reports) co_return fail(reports);
  StepOutcome outcome{.state = *state};
  if (std::ranges::none_of(reports_of(*reports, served_.access.id), &MountReport::is_successor))
    outcome.verdict = StepOutcome::Verdict::other_owner;
  co_return outcome;
}

awaitable<Result<StepOutcome>> VolumeAccess::create(CreateStep step) {
  const VolumeStep creation{step};
  const Result<DatabaseInfo> found = co_await find();
  if (found) co_return co_await write(creation);
  if (found.error().reason != ErrorReason::not_a_volume) co_return fail(found);
  if (auto empty = co_await check_is_empty(); !empty) co_return fail(empty);
  if (auto marked = co_await mark(true); !marked) co_return fail(marked);
  Result<StepOutcome> outcome = co_await write(creation);
  if (!outcome && outcome.error().reason == ErrorReason::not_a_volume)
    std::ignore = co_await mark(false);
  co_return outcome;
}

// The engine decides. This keeps a mistyped name from hiding a database from mounts for a moment,
// and from changing the cluster's format. It passes a volume that another host has just created.
awaitable<Result<void>> VolumeAccess::check_is_empty() {
  Query query{.sql =
                  "SELECT 1 FROM sqlite_master WHERE NOT EXISTS (SELECT 1 FROM sqlite_master WHERE "
                  "name = 'inodes_by_version') LIMIT 1",
              .parameters = {}};
  const Result<QueryResponse> tables = co_await ask(std::move(query));
  if (!tables) co_return fail(tables);
  if (tables->result.rows.empty()) co_return Result<void>();
  co_return fail(not_a_volume("The database " + served_.name +
                              " is not a volume, and has tables. Choose another name."));
}

// It has no login, because an admin of this database may do it, although it changes the catalog.
awaitable<Result<DatabaseInfo>> VolumeAccess::mark(bool is_volume) {
  return served_.entry.update({.is_volume = is_volume}, options_.deadline);
}

}  // namespace quorate::volume
