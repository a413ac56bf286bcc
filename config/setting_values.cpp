#include "config/setting_values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <utility>

#include "config/durations.hpp"

namespace quorate {

namespace {

constexpr std::array<std::pair<std::string_view, std::size_t>, 3> kUnits{
    {{"GiB", 1UL << 30}, {"MiB", 1UL << 20}, {"KiB", 1UL << 10}}};

}  // namespace

Parsed<std::uint64_t> parse_number(std::string_view text, std::uint64_t low, std::uint64_t high) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || number < low || number > high) {
    return std::unexpected("must be a whole number from " + std::to_string(low) + " to " +
                           std::to_string(high));
  }
  return number;
}

Parsed<std::size_t> parse_bytes(std::string_view text) {
  std::size_t unit = 1;
  for (const auto& [suffix, size] : kUnits) {
    if (text.ends_with(suffix)) {
      unit = size;
      text.remove_suffix(suffix.size());
      if (text.ends_with(' ')) text.remove_suffix(1);
      break;
    }
  }
  const Parsed<std::uint64_t> number =
      parse_number(text, 1, std::numeric_limits<std::int64_t>::max() / unit);
  if (!number) return std::unexpected("must be a number of bytes, such as 65536, 64KiB or 16MiB");
  return *number * unit;
}

std::string bytes_text(std::size_t bytes) {
  for (const auto& [suffix, size] : kUnits) {
    if (bytes != 0 && bytes % size == 0) return std::to_string(bytes / size) + std::string(suffix);
  }
  return std::to_string(bytes);
}

Parsed<std::chrono::milliseconds> parse_milliseconds(std::string_view text) {
  constexpr std::uint64_t kYearMs = 365UL * 24 * 60 * 60 * 1000;
  const Parsed<std::uint64_t> number = parse_duration(text, DurationUnit::milliseconds);
  if (!number) return std::unexpected(number.error());
  if (*number == 0 || *number > kYearMs) return std::unexpected("must be from 1ms to 365d");
  return std::chrono::milliseconds(*number);
}

Parsed<std::chrono::milliseconds> parse_milliseconds_or_off(std::string_view text) {
  if (text == "off") return std::chrono::milliseconds(0);
  const Parsed<std::chrono::milliseconds> time = parse_milliseconds(text);
  if (!time) return std::unexpected(time.error() + ", or off");
  return time;
}

Parsed<ListenAddress> parse_listen_address(std::string_view text) {
  const std::string wanted = "must be HOST:PORT, such as 127.0.0.1:8080 or [::1]:8080";
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::unexpected(wanted);
  const Parsed<std::uint64_t> port = parse_number(text.substr(colon + 1), 0, 65'535);
  if (!port) return std::unexpected(wanted);
  std::string_view host = text.substr(0, colon);
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  } else if (host.contains(':')) {
    return std::unexpected(wanted);
  }
  return ListenAddress{.host = std::string(host.empty() ? "0.0.0.0" : host),
                       .port = static_cast<std::uint16_t>(*port)};
}

std::string address_text(const std::string& host, std::uint16_t port) {
  const bool is_v6 = host.find(':') != std::string::npos;
  return (is_v6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

std::string own_url(const std::string& host, std::uint16_t port, bool has_tls) {
  const std::string loopback = host.contains(':') ? "::1" : "127.0.0.1";
  return (has_tls ? "https://" : "http://") +
         address_text(is_any_address(host) ? loopback : host, port);
}

std::string without_password(std::string value) {
  constexpr std::size_t kNone = std::string::npos;
  const std::size_t scheme = value.find("://");
  if (scheme == kNone) return value;
  const std::size_t colon = value.find(':', scheme + 3);
  const std::size_t at = value.rfind('@');
  const std::size_t query = value.find('?');
  if (at != kNone && query < at) return value.substr(0, std::min(colon, query) + 1) + "...";
  if (query != kNone) value.replace(query + 1, kNone, "...");
  if (at != kNone && colon < at) value.replace(colon + 1, at - colon - 1, "...");
  return value;
}

bool is_loopback(std::string_view host) {
  return host == "localhost" || host == "::1" || host.starts_with("127.");
}

bool is_any_address(std::string_view host) {
  return host == "0.0.0.0" || host == "::";
}

}  // namespace quorate
