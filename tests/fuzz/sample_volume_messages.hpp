// One of each message of a volume, with a different value in each field.
#pragma once

#include <sys/stat.h>

#include "protocol/volumes/edit_script.hpp"
#include "protocol/volumes/volume_query.hpp"
#include "protocol/volumes/volume_step.hpp"

namespace quorate::volume {

inline std::vector<Change> sample_volume_changes() {
  return {CutRow{2, 3, 4},
          BlockRow{{2, 5}, "bytes"},
          InodeRow{2, S_IFREG | 0600, 3, 4, 5, -6, 7, 8, 9, "", {{"user.a", "b"}, {"user.c", ""}}},
          InodeRow{.id = 3, .mode = S_IFLNK, .target = "../x"},
          InodeRow{.id = 4},
          NameRow{1, "\xff", 2},
          NameRow{1, "gone", 0}};
}

inline std::vector<std::string> sample_volume_messages() {
  const VolumeState state{1, 2, 3, 4, 5, 6, 7, {8, 9, "host"}, true, false};
  std::string script;
  append_splice(script, 7, "new bytes of a block", {{3, kBlockBytes - 4}, "old bytes of a block"});
  return {
      encode(VolumeStep{CreateStep{true}}),
      encode(VolumeStep{TakeStep{state.owner, 1, 2, true}}),
      encode(VolumeStep{CommitStep{1, 2, 3, true, sample_volume_changes()}}),
      encode(VolumeStep{CommitStep{1, 2, 3, false, {EditRow{{2, 5}, 6, script}}}}),
      encode(VolumeStep{ReleaseStep{1}}),
      encode(VolumeStep{MoveStep{1}}),
      encode(VolumeStep{CollectStep{}}),
      encode(VolumeStep{SuccessorStep{1}}),
      encode(StepOutcome{StepOutcome::Verdict::other_epoch, true, state}),
      encode(VolumeQuery{StateQuery{}}),
      encode(VolumeQuery{ChangesQuery{1, false, 2}}),
      encode(VolumeQuery{ChecksumsQuery{{1, 2}}}),
      encode(VolumeQuery{BlocksQuery{{{1, 2}, {3, 4}}}}),
      encode(VolumeQuery{DirectoryQuery{2, "from"}}),
      encode(VolumeReply{state, sample_volume_changes(), {{{1, 2}, 3}}, false, 4, {5, 6}, "n"})};
}

// Encodes again what each decoder that accepts the bytes makes of them.
inline std::vector<std::string> recoded_volume_messages(std::string_view bytes) {
  std::vector<std::string> all;
  const auto add = [&all](const auto& decoded) {
    if (decoded) all.push_back(encode(*decoded));
  };
  add(decode_volume_step(bytes));
  add(decode_step_outcome(bytes));
  add(decode_volume_query(bytes));
  add(decode_volume_reply(bytes));
  return all;
}

}  // namespace quorate::volume
