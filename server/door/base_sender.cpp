#include "server/door/base_sender.hpp"

#include "base/files/disk.hpp"
#include "base/util/random_number.hpp"

namespace quorate::door {

BaseSender::~BaseSender() {
  std::error_code ignored;
  std::filesystem::remove(base_, ignored);
}

Result<RestoreRecord> BaseSender::next() {
  constexpr std::size_t kChunkBytes = 1024UL * 1024;
  const auto file = system_disk().open(base_, Disk::Access::read);
  if (!file) return fail(file);
  RestoreRecord chunk{.offset = sent_.size(), .bytes = {}};
  if (auto read = (*file)->read(chunk.offset, kChunkBytes, chunk.bytes); !read) return fail(read);
  sent_.add(chunk.bytes.data(), chunk.bytes.size());
  if (!chunk.bytes.empty()) return chunk;
  return RestoreRecord{.bytes = {},
                       .end = RestoreEnd{.token = {random_number(), random_number()},
                                         .total_bytes = sent_.size(),
                                         .digest = sent_.digest(),
                                         .is_switch = true}};
}

}  // namespace quorate::door
