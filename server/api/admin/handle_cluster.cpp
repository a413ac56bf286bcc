// GET /v1/cluster, PUT /v1/cluster/mode, POST /v1/cluster/verify, POST /v1/cluster/leader,
// POST and DELETE /v1/cluster/nodes[/{id}], GET /v1/cluster/identity
#include <algorithm>

#include "base/json/json_tree.hpp"
#include "config/setting_values.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/admin/cluster_json.hpp"
#include "server/api/admin/cluster_report.hpp"
#include "server/api/admin/node_admission.hpp"
#include "server/api/cluster_services.hpp"
#include "server/api/handler_tools.hpp"
#include "server/cluster/cluster_member.hpp"
#include "server/http/await_result.hpp"
#include "server/http/request_target.hpp"
#include "server/json/json_reader.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

namespace {

// Decodes a body that must have all of `needs`. The only other field allowed is timeout_ms, which
// it returns.
Result<std::chrono::milliseconds> read_cluster_request(const ApiLimits& limits,
                                                       const HttpRequest& request,
                                                       const std::vector<JsonField>& needs) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) return fail(parameters);
  const std::string_view text = request.body.empty() ? std::string_view("{}") : request.body;
  Result<JsonValue> body = read_json(text, limits.json);
  if (!body) return fail(body);
  std::chrono::milliseconds timeout = limits.core.default_timeout;
  std::vector<JsonField> fields = needs;
  fields.emplace_back("timeout_ms", timeout, expect_timeout, std::cref(limits.core));
  if (auto decoded = decode_fields({}, *body, fields); !decoded) return fail(decoded);
  for (const JsonField& field : needs) {
    if (std::ranges::count(*body->as<JsonValue::Object>(), field.name, &JsonMember::name) == 0)
      return malformed({}, "needs the field \"" + std::string(field.name) + "\".");
  }
  return timeout;
}

HttpResponse changed(std::uint64_t index, const JsonTree& body) {
  return {.index = index, .body = to_text(body)};
}

}  // namespace

HandlerResult get_cluster(const ClusterServices& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const JsonTree json = co_await report_on_cluster(services, request.context, request.is_of_tenant);
  co_return HttpResponse{.body = to_text(json)};
}

HandlerResult get_cluster_identity(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  const std::string id = services.process.cluster.known_cluster_id();
  JsonTree identity{{"cluster_id", id}};
  if (const auto* const member = dynamic_cast<const ClusterMember*>(&services.running)) {
    const std::optional<std::uint32_t> branch = member->branch();
    if (id.empty() || !branch)
      co_return fail(ErrorCode::node_unavailable, "This node has not found its cluster yet.");
    identity["branch"] = *branch;
  }
  co_return HttpResponse{.body = to_text(identity)};
}

HandlerResult put_cluster_mode(const ClusterServices& services, const HttpRequest& request) {
  ConsistencyMode mode = ConsistencyMode::quorum;
  const auto timeout =
      read_cluster_request(services.limits, request, {{"mode", mode, expect_mode}});
  if (!timeout) co_return fail(timeout);
  const Result<std::uint64_t> index =
      co_await await_call(services.process.cluster, &Cluster::set_mode, mode,
                          {.deadline = deadline_after(*timeout), .context = request.context});
  if (!index) co_return fail(index);
  co_return changed(*index, {{"mode", to_string(mode)}, {"index", *index}});
}

HandlerResult post_cluster_verify(const ServedDatabase& served, const HttpRequest& request) {
  const auto timeout = read_cluster_request(served.limits, request, {});
  if (!timeout) co_return fail(timeout);
  const Result<VerifyReport> report = co_await served.entry.verify(
      {.deadline = deadline_after(*timeout), .context = request.context});
  if (!report) co_return fail(report);
  co_return changed(report->index, to_json(*report));
}

HandlerResult post_cluster_leader(const ClusterServices& services, const HttpRequest& request) {
  std::string node;
  const auto timeout =
      read_cluster_request(services.limits, request, {{"node", node, expect_string}});
  if (!timeout) co_return fail(timeout);
  const Result<std::uint64_t> index =
      co_await await_call(services.process.cluster, &Cluster::transfer_leadership, node,
                          {.deadline = deadline_after(*timeout), .context = request.context});
  if (!index) co_return fail(index);
  co_return HttpResponse{.body = to_text(JsonTree{{"leader", node}})};
}

HandlerResult post_cluster_nodes(const ClusterServices& services, const HttpRequest& request) {
  std::string node;
  std::string peer;
  const auto timeout = read_cluster_request(
      services.limits, request, {{"node", node, expect_string}, {"peer", peer, expect_string}});
  if (!timeout) co_return fail(timeout);
  const JsonPointer root;
  if (!is_node_id(node))
    co_return malformed(root.at("node"), "must be 1 to 64 letters, digits, '-', '_' and '.'.");
  if (!parse_listen_address(peer)) co_return malformed(root.at("peer"), "must be HOST:PORT.");
  const Result<void> accepted = co_await accept_certificate(services, request, node);
  if (!accepted) co_return fail(accepted);
  const Deadline deadline = deadline_after(*timeout);
  auto start = [&](Cluster::Callback<std::uint64_t> done) {
    services.running.add_node(node, peer, deadline, std::move(done));
  };
  const Result<std::uint64_t> index =
      co_await await_result<std::uint64_t>(deadline, std::move(start));
  if (!index) co_return fail(index);
  HttpResponse response = changed(*index, {{"added", node}, {"index", *index}});
  response.status = 201;
  co_return response;
}

HandlerResult delete_cluster_node(const ClusterServices& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const std::string node = percent_decoded(request.path_arguments.front());
  const Result<std::optional<std::uint64_t>> revoked =
      co_await revoke_certificate(services, request, node);
  if (!revoked) co_return fail(revoked);
  const MemberCall removal{.member = {.id = node}, .remove = true};
  Result<std::uint64_t> index =
      co_await await_call(services.process.cluster, &Cluster::change_member, removal,
                          default_options(services.limits.core, request));
  // It had a certificate, but never became a member.
  if (!index && index.error().code == ErrorCode::not_found && *revoked) index = **revoked;
  // Only these refusals show that the node is still a member.
  const bool stays = !index && index.error().outcome == Outcome::not_applied &&
                     (index.error().code == ErrorCode::malformed_request ||
                      index.error().code == ErrorCode::node_unavailable);
  if (stays && *revoked) co_await withdraw_revocation(services, request, node);
  if (!index) co_return fail(index);
  co_return changed(*index, {{"removed", node}, {"index", *index}});
}

}  // namespace quorate
