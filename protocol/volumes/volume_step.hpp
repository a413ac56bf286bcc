// The command that writes to a volume. Each step is safe to repeat.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/util/error.hpp"
#include "protocol/volumes/volume_state.hpp"

namespace quorate::volume {

// The most that the changes of one commit may have together, by change_bytes().
inline constexpr std::size_t kMaxCommitBytes = 4UL * 1024 * 1024;
// Each EditRow may make the nodes write a whole block, however small it is.
inline constexpr std::size_t kMaxCommitEdits = 768;

// Makes a volume with an empty root of a database without tables. A volume stays as it is.
struct CreateStep {
  bool is_importing = false;
};

// Replaces the owner, if the volume still has this version. The server first confirms that the
// owner's lease has ended, and fills in what it has read before that. So an owner that renews a
// lapsed lease and then commits, even nothing, knows that no takeover is under way.
struct TakeStep {
  PageOwner owner;
  std::uint64_t epoch = 0;
  std::uint64_t version = 0;
  // Only asks whether the volume could be taken now.
  bool is_probe = false;
};

// Applies the changes in their order. A repetition of the last commit succeeds without an effect.
struct CommitStep {
  std::uint64_t version_after() const { return version + (changes.empty() ? 1 : changes.size()); }

  std::uint64_t epoch = 0;
  MountId mount = 0;
  // The volume's version before this commit.
  std::uint64_t version = 0;
  bool ends_import = false;
  std::vector<Change> changes = {};
};

// These two have no effect unless the mount is the owner.
struct ReleaseStep {
  MountId mount = 0;
};
struct MoveStep {
  MountId mount = 0;
};

// Frees a bounded number of detached blocks and old tombstones, and gives back free pages, as
// commits also do. It leaves the version as it is.
struct CollectStep {};

// Asks that no other standby gets the volume once it is free, while this one is current. Only the
// leader's memory has that, so it never reaches an engine. The verdict is other_owner if the leader
// knows no such host.
struct SuccessorStep {
  MountId mount = 0;
};

struct VolumeStep {
  std::variant<CreateStep, TakeStep, CommitStep, ReleaseStep, MoveStep, CollectStep, SuccessorStep>
      action;
};

struct StepOutcome {
  // All but `done` mean that nothing has changed.
  enum class Verdict : std::uint8_t { done, other_owner, other_epoch, other_version };

  Verdict verdict = Verdict::done;
  // Whether a CollectStep would free anything.
  bool has_garbage = false;
  // After the step.
  VolumeState state = {};
};

std::string encode(const VolumeStep& step);
std::string encode(const StepOutcome& outcome);
// Also checks each row's bounds and name. Error: malformed_request.
Result<VolumeStep> decode_volume_step(std::string_view bytes);
// Error: io_error.
Result<StepOutcome> decode_step_outcome(std::string_view bytes);

}  // namespace quorate::volume
