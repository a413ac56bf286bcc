// Parses the text of settings. Errors describe what a valid value looks like.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

namespace quorate {

template <typename T>
using Parsed = std::expected<T, std::string>;

// Parses a whole number from `low` to `high`.
Parsed<std::uint64_t> parse_number(std::string_view text, std::uint64_t low, std::uint64_t high);

// Parses a number of bytes, at least 1, optionally with the unit KiB, MiB or GiB.
Parsed<std::size_t> parse_bytes(std::string_view text);
// Returns the shortest form that parse_bytes() accepts.
std::string bytes_text(std::size_t bytes);

// Parses a number of milliseconds, from 1 to one year.
Parsed<std::chrono::milliseconds> parse_milliseconds(std::string_view text);
// "off" is zero.
Parsed<std::chrono::milliseconds> parse_milliseconds_or_off(std::string_view text);

struct ListenAddress {
  std::string host;
  std::uint16_t port = 0;
};

// Parses "127.0.0.1:8080", "localhost:8080", "[::1]:8080" or ":8080" (all addresses).
Parsed<ListenAddress> parse_listen_address(std::string_view text);
// The reverse: puts brackets around an IPv6 address.
std::string address_text(const std::string& host, std::uint16_t port);

// Hides the password that a URI may hold, before its host or among its parameters.
std::string without_password(std::string value);

// Returns true if only this machine can connect to the address.
bool is_loopback(std::string_view host);

// Returns true for 0.0.0.0 and ::, which can be listened on but not connected to.
bool is_any_address(std::string_view host);

// Returns the URL at which this machine reaches a server of its own that listens there.
std::string own_url(const std::string& host, std::uint16_t port, bool has_tls);

}  // namespace quorate
