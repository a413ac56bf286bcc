// The responses to a request for a shape, once that is defined. The services and the requests must
// outlive each coroutine.
#pragma once

#include <cstdint>
#include <string_view>

#include "server/api/router.hpp"
#include "server/rows/row_options.hpp"
#include "server/shape/shape_definition.hpp"

namespace quorate {

struct ShapeCall {
  const Services& services;
  const HttpRequest& http;
  const ShapeRequest& request;
  // Its min_index is that at which the shape was defined.
  RowOptions options;
};

// For a client without an offset: the initial rows, if it wants them, and a handle.
HandlerResult begin_shape(ShapeCall call, Shape shape);

// For a client with an offset: the changes after it.
HandlerResult continue_shape(ShapeCall call, Shape shape);

// 409, which tells the client to drop its rows and begin again.
HttpResponse must_refetch(const ShapeCall& call, std::string_view digest);

}  // namespace quorate
