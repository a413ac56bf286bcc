#include "core/telemetry/spans.hpp"

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdio>
#include <random>

#include "base/util/random_number.hpp"

namespace quorate {

bool Spans::wants(const RequestContext& context) const {
  return has_receiver() && is_sampled(context.trace);
}

void Spans::add_part(const RequestContext& context, Span span) const {
  span.trace_id = trace_id_of(context.trace);
  span.parent_id = span_id_of(context.trace);
  span.id = new_span_id();
  add(std::move(span));
}

std::string new_span_id() {
  thread_local std::mt19937_64 random{random_number()};
  std::array<char, 17> digits{};
  std::snprintf(digits.data(), digits.size(), "%016" PRIx64, std::max<std::uint64_t>(random(), 1));
  return digits.data();
}

Spans& spans() {
  static Spans spans;
  return spans;
}

}  // namespace quorate
