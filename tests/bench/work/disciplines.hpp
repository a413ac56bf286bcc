// The loads of the main benchmark.
#pragma once

#include <vector>

#include "tests/bench/work/entrant.hpp"

namespace quorate::bench {

inline constexpr const char* kStream = "INSERT one row, as a stream";
inline constexpr const char* kQueue = "INSERT one row, queued and waited for";
inline constexpr const char* kNotes = "INSERT one row, with a new key";
inline constexpr const char* kTransfers = "transfers in one request";
inline constexpr const char* kTransferSteps = "transfers statement by statement";
inline constexpr const char* kFarTransferSteps = "links of 2 ms: transfers statement by statement";
inline constexpr const char* kSpreadTransferSteps =
    "a database for each client: transfers statement by statement";
inline constexpr const char* kIndexedInserts = "INSERT with a UUID and two indexes";
inline constexpr const char* kSecure = "Quorate, TLS and a token";
inline constexpr const char* kEarlyRelease = "Quorate, early lock release";
inline constexpr std::size_t kStreamConnections = 4;
inline constexpr std::size_t kStepConnections = 32;

// For nodes next to each other.
std::vector<Discipline> near_disciplines(const DataSizes& sizes, std::size_t many);
// For links with a delay.
std::vector<Discipline> far_disciplines(const DataSizes& sizes, std::size_t many);
// These leave Quorate with further databases, which no other load should find.
std::vector<Discipline> spread_disciplines(const DataSizes& sizes);
std::vector<Discipline> large_disciplines(const DataSizes& sizes, std::size_t many);

}  // namespace quorate::bench
