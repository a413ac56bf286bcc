#include "clients/mount/byte_locks.hpp"

#include <algorithm>

namespace quorate::mount {

std::optional<ByteLock> ByteLocks::conflict_with(const ByteLock& wanted) const {
  if (wanted.type == LockType::none) return std::nullopt;
  const auto found = std::ranges::find_if(locks_, [&wanted](const ByteLock& held) {
    return held.owner != wanted.owner && held.overlaps(wanted.first, wanted.last) &&
           (held.type == LockType::write || wanted.type == LockType::write);
  });
  return found == locks_.end() ? std::nullopt : std::optional(*found);
}

bool ByteLocks::set(const ByteLock& wanted) {
  if (conflict_with(wanted)) return false;
  std::vector<ByteLock> remains;
  std::erase_if(locks_, [&](const ByteLock& held) {
    if (held.owner != wanted.owner || !held.overlaps(wanted.first, wanted.last)) return false;
    if (held.first < wanted.first) remains.emplace_back(held).last = wanted.first - 1;
    if (held.last > wanted.last) remains.emplace_back(held).first = wanted.last + 1;
    return true;
  });
  locks_.insert(locks_.end(), remains.begin(), remains.end());
  if (wanted.type != LockType::none) locks_.push_back(wanted);
  return true;
}

void ByteLocks::drop_owner(std::uint64_t owner, std::uint64_t handle) {
  std::erase_if(locks_,
                [=](const ByteLock& held) { return held.owner == owner && held.handle == handle; });
}

void ByteLocks::drop_handle(std::uint64_t handle) {
  std::erase_if(locks_, [handle](const ByteLock& held) { return held.handle == handle; });
}

bool ByteLocks::is_locked(std::uint64_t first, std::uint64_t last,
                          std::optional<std::uint64_t> owner) const {
  return std::ranges::any_of(locks_, [&](const ByteLock& held) {
    return held.overlaps(first, last) && held.owner == owner.value_or(held.owner);
  });
}

bool ByteLocks::has_write_lock_on(std::uint64_t first, std::uint64_t last) const {
  return std::ranges::any_of(locks_, [&](const ByteLock& held) {
    return held.type == LockType::write && held.covers(first) && held.covers(last);
  });
}

}  // namespace quorate::mount
