// GET /v1/shape
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/changes/current_rows.hpp"
#include "server/history/history_access.hpp"
#include "server/shape/shape_handlers.hpp"
#include "server/shape/shape_responses.hpp"

namespace quorate {
namespace {

// A live request asks the leader only if its offset is beyond this node. That tells a node that
// lags from an offset that the cluster has never had.
RowOptions shape_read_options(const Services& services, const HttpRequest& http,
                              const ShapeRequest& request) {
  RowOptions options{.deadline = deadline_after(services.limits.default_timeout),
                     .context = http.context};
  if (request.is_live && seen_index(*request.offset) <= services.database.applied_index()) {
    options.consistency = ReadConsistency::local;
    options.min_index = seen_index(*request.offset);
  }
  return options;
}

RowAnswer<Shape> find_shape(ShapeCall& call) {
  const Result<RowTable> table =
      co_await find_row_table(call.services, call.options, call.request.table);
  if (!table) co_return fail(table);
  Result<HistoryTable> stored =
      co_await stored_columns(call.services, call.options, table->description);
  if (!stored) co_return fail(stored);
  const std::string cluster_id = call.services.database.known_cluster_id();
  if (cluster_id.empty())
    co_return fail(ErrorCode::node_unavailable, "The node is not running. Retry shortly.");
  co_return define_shape(call.request, table->description, std::move(*stored), cluster_id);
}

}  // namespace

HandlerResult get_shape(const Services& services, const HttpRequest& request) {
  if (auto supported = check_history_engine(services); !supported) co_return fail(supported);
  const Result<ShapeRequest> asked = decode_shape_request(request);
  if (!asked) co_return fail(asked);
  ShapeCall call{.services = services,
                 .http = request,
                 .request = *asked,
                 .options = shape_read_options(services, request, *asked)};
  Result<Shape> shape = co_await find_shape(call);
  if (!shape) {
    // The client drops its rows first, and then learns why.
    const ErrorCode code = shape.error().code;
    if (asked->offset && (code == ErrorCode::not_found || code == ErrorCode::not_a_table))
      co_return must_refetch(call, "gone");
    co_return fail(shape);
  }
  if (!asked->offset) co_return co_await begin_shape(call, std::move(*shape));
  const bool is_valid = is_handle_of(*shape, asked->handle) &&
                        asked->handle != asked->expired_handle &&
                        seen_index(*asked->offset) <= call.options.min_index;
  if (!is_valid) co_return must_refetch(call, shape->digest);
  co_return co_await continue_shape(call, std::move(*shape));
}

}  // namespace quorate
