#include "core/data/request_context.hpp"

#include <algorithm>
#include <cstddef>

namespace quorate {
namespace {

constexpr std::size_t kMaxIdSize = 128;
constexpr std::size_t kTraceIdBegin = 3;
constexpr std::size_t kTraceIdSize = 32;
constexpr std::size_t kParentIdBegin = 36;
constexpr std::size_t kParentIdSize = 16;
constexpr std::size_t kTraceParentSize = 55;

bool is_all(std::string_view text, std::string_view characters) {
  return text.find_first_not_of(characters) == std::string_view::npos;
}

bool is_trace_id(std::string_view text) {
  return is_all(text, "0123456789abcdef") && !is_all(text, "0");
}

}  // namespace

bool is_request_id(std::string_view text) {
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  return !text.empty() && text.size() <= kMaxIdSize && std::ranges::all_of(text, is_visible);
}

bool is_trace_parent(std::string_view text) {
  if (text.size() != kTraceParentSize || !text.starts_with("00-") || text[35] != '-' ||
      text[52] != '-')
    return false;
  return is_trace_id(trace_id_of(text)) && is_trace_id(span_id_of(text)) &&
         is_all(text.substr(53), "0123456789abcdef");
}

std::string_view trace_id_of(std::string_view trace_parent) {
  return trace_parent.substr(kTraceIdBegin, kTraceIdSize);
}

std::string_view span_id_of(std::string_view trace_parent) {
  return trace_parent.substr(kParentIdBegin, kParentIdSize);
}

bool is_sampled(std::string_view trace_parent) {
  constexpr std::string_view kOdd = "13579bdf";
  return is_trace_parent(trace_parent) && kOdd.contains(trace_parent.back());
}

std::string ids_of(const RequestContext& context) {
  std::string text = is_request_id(context.id) ? context.id : "-";
  if (is_trace_parent(context.trace)) text.append(" trace ").append(trace_id_of(context.trace));
  return text;
}

}  // namespace quorate
