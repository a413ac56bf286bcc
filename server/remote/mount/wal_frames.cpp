#include "server/remote/mount/wal_frames.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <string>
#include <tuple>

namespace quorate::mount {
namespace {

// Its lowest bit is set if the checksums read big-endian words.
constexpr std::uint32_t kWalMagic = 0x377f0682;

std::uint64_t salt_at(std::string_view bytes, std::size_t offset) {
  return std::uint64_t{field_at(bytes, offset)} << 32U | field_at(bytes, offset + 4);
}

void add_to_sums(WalChain& chain, std::string_view bytes) {
  const auto word_at = [&](std::size_t offset) {
    std::uint32_t word = 0;
    std::memcpy(&word, &bytes[offset], sizeof(word));
    return chain.is_big_endian ? std::byteswap(word) : word;
  };
  for (std::size_t at = 0; at < bytes.size(); at += 8) {
    chain.first_sum += word_at(at) + chain.second_sum;
    chain.second_sum += word_at(at + 4) + chain.first_sum;
  }
}

bool has_sums(const WalChain& chain, std::string_view bytes, std::size_t offset) {
  return chain.first_sum == field_at(bytes, offset) &&
         chain.second_sum == field_at(bytes, offset + 4);
}

void keep_last_frames(std::vector<WalPage>& pages) {
  std::ranges::sort(pages, [](const WalPage& left, const WalPage& right) {
    return std::tie(left.page, right.frame) < std::tie(right.page, left.frame);
  });
  pages.erase(std::ranges::unique(pages, {}, &WalPage::page).begin(), pages.end());
}

}  // namespace

std::uint64_t common_checksum(PageNumber page, std::string_view bytes) {
  if (page != 1) return checksum_of(page, bytes);
  std::string first(bytes);
  make_common({}, 1, first);
  return checksum_of(1, first);
}

std::optional<WalChain> chain_of_header(std::string_view bytes) {
  if (bytes.size() < kWalHeaderBytes || (field_at(bytes, 0) & ~1U) != kWalMagic)
    return std::nullopt;
  WalChain chain{.page_bytes = field_at(bytes, 8),
                 .is_big_endian = (field_at(bytes, 0) & 1U) != 0,
                 .salt = salt_at(bytes, 16)};
  add_to_sums(chain, bytes.substr(0, 24));
  return has_sums(chain, bytes, 24) ? std::optional(chain) : std::nullopt;
}

Result<std::optional<WalTransaction>> read_transaction(const CacheFile& wal, const WalChain& chain,
                                                       std::uint64_t last) {
  std::string frame;
  if (auto read = wal.read(chain.offset_of(last), kFrameHeaderBytes, frame); !read)
    return fail(read);
  if (frame.size() < kFrameHeaderBytes || field_at(frame, 4) == 0) return std::nullopt;
  WalTransaction found{.pages = {}, .page_count = {}, .end = chain};
  for (WalChain& end = found.end; end.frames <= last; ++end.frames) {
    if (auto read = wal.read(end.end(), end.frame_bytes(), frame); !read) return fail(read);
    if (frame.size() < end.frame_bytes() || salt_at(frame, 8) != end.salt) return std::nullopt;
    const std::string_view bytes = std::string_view(frame).substr(kFrameHeaderBytes);
    add_to_sums(end, std::string_view(frame).substr(0, 8));
    add_to_sums(end, bytes);
    const PageNumber page = field_at(frame, 0);
    if (!has_sums(end, frame, 16) || page == 0) return std::nullopt;
    if (page == 1) found.page_count = field_at(bytes, kPageCountField);
    found.pages.push_back(
        {.page = page, .frame = end.frames, .checksum = common_checksum(page, bytes)});
  }
  keep_last_frames(found.pages);
  return found;
}

}  // namespace quorate::mount
