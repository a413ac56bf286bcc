// Sends one step of a turn that does not commit yet (core/data/turn_step.hpp).
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>

#include "core/coordinator/database.hpp"

namespace quorate {

struct Services;

// Adds the step's answers to `progress` if it succeeds.
boost::asio::awaitable<Result<WriteReceipt>> send_tried_step(const Services& services,
                                                             Transaction step, WriteOptions options,
                                                             std::optional<Digest>* progress);

}  // namespace quorate
