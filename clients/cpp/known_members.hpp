// What a client has learned about its cluster, and the file that keeps it for the next run. The
// file has no secret, and is only a hint: one that cannot be read or written is ignored.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/http/http_fetch.hpp"

namespace quorate {

inline constexpr std::size_t kMaxKnownMembers = 64;
inline constexpr const char* kIdentityPath = "/v1/cluster/identity";

struct KnownMembers {
  // The URLs that the user has given. All else holds only for these.
  std::vector<std::string> given;
  // See identity_in().
  std::string identity = {};
  // By the ids of their nodes.
  std::map<std::string, std::string> urls = {};
  // Whether a request to the given URLs that names no database is known to reach `main`.
  bool leads_to_main = false;
  // When URLs were found silent, in Unix time.
  std::map<std::string, std::int64_t> silent_at_ms = {};

  bool operator==(const KnownMembers&) const = default;
};

// Returns "CLUSTER_ID/BRANCH" from a response to kIdentityPath. It is empty for a server without
// other processes, and for an error.
std::string identity_in(const FetchedResponse& response);

// Returns the file in the user's cache directory, or an empty path if there is no such directory.
std::filesystem::path usual_members_file(const std::vector<std::string>& given);

// Both block. Reading returns nullopt also for a file of another user.
std::optional<KnownMembers> read_known_members(const std::filesystem::path& file);
void write_known_members(const std::filesystem::path& file, const KnownMembers& members);

}  // namespace quorate
