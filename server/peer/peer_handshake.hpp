// The handshake between two processes: an HTTP upgrade that starts each connection. The caller
// sends `GET /v1/peer` with `Upgrade: quorate-peer`, and the formats of messages that it knows,
// such as `Quorate-Protocol: 13-14`. Status 101 accepts, and frames (server/peer/peer_frame.hpp)
// follow in both directions. Any other status refuses, with a problem+json body that is readable
// with curl. Pure functions of bytes, for any thread.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "server/peer/peer_options.hpp"

namespace quorate {

// Why a connection is refused. Codes: malformed_request (400), not_found (404), wrong_protocol
// (426), identity_mismatch, duplicate_node_id and connected_already (409), wrong_certificate (403),
// and any ErrorCode
// returned by PeerObserver::admit() (403).
struct PeerRefusal {
  unsigned status = 400;
  std::string code;
  // One or two sentences.
  std::string detail;
};

// The other side keeps another connection between the two processes instead of this one. Not an
// error.
inline constexpr std::string_view kConnectedAlready = "connected_already";
inline constexpr std::string_view kDuplicateNodeId = "duplicate_node_id";

// Returns the refusal if the certificate was issued to another node. Without TLS, `certified` is
// empty.
std::optional<PeerRefusal> check_certificate(const std::string& certified, const PeerHello& hello);

std::string peer_request(const PeerHello& self, std::string_view address);
std::string peer_acceptance(const PeerHello& self);
std::string peer_refusal(const PeerRefusal& refusal);

struct PeerIntroduction {
  PeerHello hello;
  // Size of the HTTP head. Frames follow it.
  std::size_t bytes = 0;
};
using ParsedIntroduction = std::expected<PeerIntroduction, PeerRefusal>;

// Parses what has arrived so far on an accepted connection. Returns nullopt if more is needed. An
// error is the refusal to send back.
std::optional<ParsedIntroduction> parse_peer_request(std::string_view input);
// Parses what has arrived so far of the response; `at_end` means that no more will come. Returns
// nullopt if more is needed. An error is the other side's refusal, or says why its response is
// unusable.
std::optional<ParsedIntroduction> parse_peer_answer(std::string_view input, bool at_end);

}  // namespace quorate
