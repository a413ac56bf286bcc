#include "protocol/volumes/volume_step.hpp"

#include <algorithm>

#include "protocol/volumes/volume_bytes.hpp"

namespace quorate::volume {
namespace {

void put_action(Encoder& out, const CreateStep& step) {
  out.put(step.is_importing);
}

void put_action(Encoder& out, const TakeStep& step) {
  put_owner(out, step.owner);
  put_all(out, step.epoch, step.version, step.is_probe);
}

void put_action(Encoder& out, const CommitStep& step) {
  put_all(out, step.epoch, step.mount, step.version, step.ends_import);
  put_changes(out, step.changes);
}

void put_action(Encoder& out, const ReleaseStep& step) {
  out.put(step.mount);
}

void put_action(Encoder& out, const MoveStep& step) {
  out.put(step.mount);
}

void put_action(Encoder& /*out*/, const CollectStep& /*step*/) {}

void put_action(Encoder& out, const SuccessorStep& step) {
  out.put(step.mount);
}

PageOwner get_new_owner(Decoder& in) {
  PageOwner owner = get_owner(in);
  const auto is_control = [](unsigned char c) { return c < ' ' || c == '\x7f'; };
  if (owner.mount == 0 || owner.lease_ms == 0 || owner.lease_ms > kLongestLeaseMs ||
      owner.host.size() > kMaxNameBytes || std::ranges::any_of(owner.host, is_control))
    in.refuse();
  return owner;
}

VolumeStep get_volume_step(Decoder& in) {
  switch (in.get<std::uint8_t>()) {
    case 0: return {CreateStep{.is_importing = in.get_bool()}};
    case 1:
      return {TakeStep{.owner = get_new_owner(in),
                       .epoch = in.get<std::uint64_t>(),
                       .version = in.get<std::uint64_t>(),
                       .is_probe = in.get_bool()}};
    case 2:
      return {CommitStep{.epoch = in.get<std::uint64_t>(),
                         .mount = in.get<MountId>(),
                         .version = in.get<std::uint64_t>(),
                         .ends_import = in.get_bool(),
                         .changes = get_changes(in, kMaxCommitBytes, kMaxCommitEdits)}};
    case 3: return {ReleaseStep{.mount = in.get<MountId>()}};
    case 4: return {MoveStep{.mount = in.get<MountId>()}};
    case 5: return {CollectStep{}};
    case 6: return {SuccessorStep{.mount = in.get<MountId>()}};
    default: in.refuse(); return {};
  }
}

}  // namespace

std::string encode(const VolumeStep& step) {
  Encoder out;
  out.put(static_cast<std::uint8_t>(step.action.index()));
  std::visit([&out](const auto& action) { put_action(out, action); }, step.action);
  return out.take();
}

Result<VolumeStep> decode_volume_step(std::string_view bytes) {
  Decoder in(bytes);
  VolumeStep step = get_volume_step(in);
  if (!in.failed() && in.at_end()) return step;
  return fail(ErrorCode::malformed_request,
              "The body is not a step of a volume, or has a name or size that is not allowed.");
}

std::string encode(const StepOutcome& outcome) {
  Encoder out;
  put_all(out, static_cast<std::uint8_t>(outcome.verdict), outcome.has_garbage);
  put_state(out, outcome.state);
  return out.take();
}

Result<StepOutcome> decode_step_outcome(std::string_view bytes) {
  Decoder in(bytes);
  StepOutcome outcome{.verdict = static_cast<StepOutcome::Verdict>(in.get<std::uint8_t>()),
                      .has_garbage = in.get_bool(),
                      .state = get_state(in)};
  if (in.failed() || !in.at_end() || outcome.verdict > StepOutcome::Verdict::other_version)
    return fail(ErrorCode::io_error, "The response is not the outcome of a step.",
                Outcome::unknown);
  return outcome;
}

}  // namespace quorate::volume
