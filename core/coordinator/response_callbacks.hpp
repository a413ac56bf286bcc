// Adapts the callbacks of the coordinator's callers to ones for a CallResponse.
#pragma once

#include <cstdint>
#include <utility>

#include "core/coordinator/database.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

template <typename Answer>
auto answer_as(Database::Callback<Answer> done) {
  return [done = std::move(done)](Result<CallResponse> answer) mutable {
    if (!answer) return done(fail(answer));
    done(std::get<Answer>(std::move(*answer)));
  };
}

inline auto answer_index(Database::Callback<std::uint64_t> done) {
  return [done = std::move(done)](Result<CallResponse> answer) mutable {
    if (!answer) return done(fail(answer));
    done(std::get<IndexAnswer>(*answer).index);
  };
}

}  // namespace quorate
