#include "server/api/transactions/state_token.hpp"

#include <optional>

#include "base/json/base64.hpp"
#include "core/cluster/database_info.hpp"
#include "core/wire/chunk_compression.hpp"

namespace quorate {
namespace {

constexpr std::size_t kSealBytes = 16;
// A shorter state is sent faster than it is compressed.
constexpr std::size_t kCompressedStateBytes = 2UL * 1024;

std::string seal_of(std::string_view text) {
  return to_string(digest_of(text)).substr(0, kSealBytes);
}

// A user's name cannot contain the separator that sets other databases apart from `main`.
std::string owner_of(const DatabaseAccess& access, const HttpRequest& request) {
  return request.context.account() + database_suffix(std::string(1, '\0'), access.id) + '\n';
}

// A process that has just started does not know its cluster yet.
bool may_be_own(const DatabaseAccess& access, std::string_view cluster_seal) {
  const std::string own = access.cluster.known_cluster_id();
  return own.empty() || cluster_seal == seal_of(own) || cluster_seal == seal_of("");
}

}  // namespace

Result<std::string> to_token(const DatabaseAccess& access, const HttpRequest& request,
                             const std::string& state) {
  if (state.size() > kMaxStateBytes) {
    return fail(ErrorCode::limit_exceeded,
                "The state of a stream has at most 32 MiB. Store fewer SQL texts.");
  }
  const std::optional<std::string> smaller =
      state.size() < kCompressedStateBytes ? std::nullopt : compress_chunk(state);
  const std::string sealed =
      seal_of(access.cluster.known_cluster_id()) + (smaller ? 'z' : 'p') + smaller.value_or(state);
  std::string text;
  append_base64(text, seal_of(owner_of(access, request) + sealed) + sealed);
  return text;
}

Result<std::string> from_token(const DatabaseAccess& access, const HttpRequest& request,
                               std::string_view token) {
  const std::string bytes = decode_base64(token).value_or("");
  const std::string sealed = bytes.size() > 2 * kSealBytes ? bytes.substr(kSealBytes) : "";
  if (!sealed.empty() && bytes.starts_with(seal_of(owner_of(access, request) + sealed)) &&
      may_be_own(access, std::string_view(sealed).substr(0, kSealBytes))) {
    const std::string body = sealed.substr(kSealBytes);
    if (body.starts_with('p')) return body.substr(1);
    if (body.starts_with('z')) {
      if (auto larger = decompress_chunk(body.substr(1), kMaxStateBytes)) return larger;
    }
  }
  return fail(ErrorCode::malformed_request,
              "The transaction's state must be sent back exactly as the last response had it, by "
              "the same user and to the same cluster and database.");
}

}  // namespace quorate
