#include "clients/volume/tree/running_user.hpp"

#include <unistd.h>

#include <string>
#include <string_view>

#include "base/util/whole_number.hpp"

namespace quorate::volume {
namespace {

constexpr const char* kRunningUserAttribute = "quorate.running-user";
static_assert(std::string_view(kRunningUserAttribute).starts_with(kOwnAttributePrefix));

}  // namespace

OrErrno<void> note_running_user(VolumeTree& tree) {
  const std::string own = std::to_string(::geteuid()) + ":" + std::to_string(::getegid());
  if (tree.attribute(kRootInode, kRunningUserAttribute).value_or("0:0") == own) return {};
  return tree.set_attribute(kRootInode, kRunningUserAttribute, own, 0);
}

TreeOptions last_running_user(const InodeRow& top) {
  const auto found = top.attributes.find(kRunningUserAttribute);
  if (found == top.attributes.end()) return {};
  const std::string_view text = found->second;
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos) return {};
  return {.user = whole_number<std::uint32_t>(text.substr(0, colon)).value_or(0),
          .group = whole_number<std::uint32_t>(text.substr(colon + 1)).value_or(0)};
}

}  // namespace quorate::volume
