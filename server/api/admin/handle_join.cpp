// GET /v1/cluster/ca, POST /v1/cluster/join-tokens and POST /v1/cluster/join
#include <algorithm>

#include "base/json/json_tree.hpp"
#include "base/secrets/secrets.hpp"
#include "base/util/unix_time.hpp"
#include "server/api/admin/account_changes.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/admin/node_admission.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/problem.hpp"
#include "server/http/request_target.hpp"
#include "server/joining/invitations.hpp"
#include "server/json/json_reader.hpp"
#include "server/json/request_fields.hpp"
#include "server/settings/volume_options.hpp"
#include "server/tls/certificate_renewer.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kUsualJoinTokenLife = std::chrono::hours(1);
constexpr std::chrono::seconds kLongestJoinTokenLife = std::chrono::days(30);
constexpr std::size_t kMostHostsOfNode = 16;
constexpr std::size_t kMinAttemptBytes = 20;
// Anybody may send this request.
constexpr std::size_t kMaxJoinBodyBytes = 16UL * 1024;

struct JoinBody {
  JoinRequest request;
  std::string public_key;
  std::vector<std::string> hosts;
};

Result<void> check_can_certify(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) return known;
  if (services.authority != nullptr) return {};
  return fail(ErrorCode::not_found,
              "This node cannot issue certificates. Joining by token requires a cluster from "
              "`quorate cluster init`, or --ca-key on every node.");
}

Result<NodeId> expect_node_id(const JsonPointer& place, JsonValue& value) {
  Result<std::string> node = expect_string(place, value);
  if (!node || is_node_id(*node)) return node;
  return malformed(place, "must be 1 to 64 letters, digits, '-', '_' and '.'.");
}

Result<std::vector<std::string>> expect_hosts(const JsonPointer& place, JsonValue& value) {
  if (const auto* list = value.as<JsonValue::Array>();
      list != nullptr && list->size() > kMostHostsOfNode)
    return too_large(place, "has too many hosts", kMostHostsOfNode);
  auto hosts = expect_tables(place, value, kMostHostsOfNode, "an array of hosts");
  if (!hosts || std::ranges::all_of(*hosts, is_certifiable_host)) return hosts;
  return malformed(place, "must be host names or IP addresses.");
}

// Leaves the id and the secret empty.
Result<Invitation> decode_invitation(const JsonLimits& limits, const HttpRequest& request) {
  Invitation invitation;
  std::int64_t life_s = kUsualJoinTokenLife.count();
  const Result<void> decoded =
      decode_body(request.body.empty() ? "{}" : request.body, limits,
                  {{"expires_in_s", life_s, expect_integer, 1, kLongestJoinTokenLife.count()},
                   {"replaces", invitation.replaces, expect_node_id}});
  if (!decoded) return fail(decoded);
  invitation.expires_ms = unix_ms() + (1'000 * life_s);
  return invitation;
}

Result<JoinBody> decode_join(const JsonLimits& limits, const HttpRequest& request) {
  const JsonPointer root;
  if (request.body.size() > kMaxJoinBodyBytes)
    return too_large(root, "has too many bytes", kMaxJoinBodyBytes);
  JoinBody body;
  std::string token;
  const Result<void> decoded = decode_body(request.body, limits,
                                           {{"token", token, expect_string},
                                            {"attempt", body.request.attempt, expect_string},
                                            {"public_key", body.public_key, expect_string},
                                            {"hosts", body.hosts, expect_hosts},
                                            {"node", body.request.node, expect_node_id},
                                            {"witness", body.request.is_witness, expect_boolean}});
  if (!decoded) return fail(decoded);
  std::optional<Error> error;
  store(parse_join_token(token), body.request.token, error);
  if (!error) store(key_digest(body.public_key), body.request.key, error);
  if (error) return fail(std::move(*error));
  if (body.request.attempt.size() < kMinAttemptBytes)
    return malformed(root.at("attempt"), "must be at least 20 random characters.");
  return body;
}

JsonTree peers_to_join(const ClusterStatus& status, const NodeId& joining) {
  JsonTree peers = JsonTree::array();
  for (const NodeStatus& member : status.nodes) {
    if (member.id != joining && !member.peer.empty()) peers.push_back(member.peer);
  }
  return peers;
}

boost::asio::awaitable<Result<JsonTree>> let_join(const ClusterServices& services,
                                                  const HttpRequest& request,
                                                  const JoinBody& body) {
  const CertificateAuthority& authority = *services.authority;
  if (body.request.token.fingerprint != authority.certificate().fingerprint)
    co_return fail(ErrorCode::not_permitted, "This join token is for a cluster with another CA.");
  const Result<ClusterStatus> status = co_await status_of_leader(services, request);
  if (!status) co_return fail(status);
  const Result<SharedAccounts> known = co_await current_accounts(services);
  if (!known) co_return fail(known);
  const NodeId& own = services.running.config().member.id;
  JsonTree joined;
  // A retry commits a change too, an empty one. That proves that its accounts were the latest.
  const auto change = [&](const Accounts& accounts) -> Result<AccountsChange> {
    Result<Admission> admission = redeem(
        {.accounts = &accounts, .members = status->nodes, .now_ms = unix_ms()}, body.request);
    if (!admission) return fail(admission);
    const Result<std::string> certificate = authority.issue(
        {.name = admission->node, .hosts = body.hosts}, body.public_key, kNodeCertificateLifetime);
    if (!certificate) return fail(certificate);
    joined = {{"node", admission->node},
              {"peers", peers_to_join(*status, admission->node)},
              {"certificate", *certificate},
              {"ca_key", authority.private_key()},
              {"volumes", volumes_with_options(services.process.cluster)}};
    // The first node has had no token. After a restore, the accounts have its predecessor's key.
    const std::string own_key = own_node_key(services);
    const std::optional<NodeKey> recorded = find_node_key(accounts, own);
    if (!own_key.empty() && (!recorded || recorded->key != own_key))
      put(admission->change, with_key(accounts, own, own_key));
    return std::move(admission->change);
  };
  const Result<std::uint64_t> index =
      co_await change_accounts(services, request, change, ChangePermission::checked_by_change);
  if (!index) co_return fail(index);
  co_return joined;
}

}  // namespace

HandlerResult get_cluster_ca(const ClusterServices& services, const HttpRequest& request) {
  if (auto able = check_can_certify(services, request); !able) co_return fail(able);
  const Certificate& own = services.authority->certificate();
  co_return HttpResponse{
      .body = to_text({{"certificate", own.text}, {"fingerprint", own.fingerprint}})};
}

HandlerResult post_join_token(const ClusterServices& services, const HttpRequest& request) {
  Result<Invitation> invitation = decode_invitation(services.limits.json, request);
  if (!invitation) co_return fail(invitation);
  if (auto able = check_can_certify(services, request); !able) co_return fail(able);
  const Result<ClusterStatus> status = co_await status_of_leader(services, request);
  if (!status) co_return fail(status);
  const JoinToken token{.id = random_id(),
                        .fingerprint = services.authority->certificate().fingerprint,
                        .secret = random_secret()};
  invitation->id = token.id;
  invitation->created_by = request.context.user;
  invitation->secret_digest = secret_digest(token.secret);
  const auto change = [&](const Accounts& accounts) {
    return invite({.accounts = &accounts, .members = status->nodes, .now_ms = unix_ms()},
                  *invitation);
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  JsonTree json = describe_join_token(*invitation);
  json["token"] = to_text(token);
  co_return HttpResponse{.status = 201, .index = *index, .body = to_text(json)};
}

HandlerResult post_cluster_join(const ClusterServices& services, const HttpRequest& request) {
  const Result<JoinBody> body = decode_join(services.limits.json, request);
  if (!body) co_return fail(body);
  if (auto able = check_can_certify(services, request); !able) co_return fail(able);
  const Result<JsonTree> joined = co_await let_join(services, request, *body);
  // The audit log gets a response without the secrets.
  Authenticator& authenticator = services.process.authenticator;
  if (!joined) {
    const bool is_refused = !is_retryable(joined.error().code);
    if (is_refused)
      authenticator.note_change(request, problem_response(joined.error(), request.context.id));
    co_return fail(joined);
  }
  const JsonTree noted{{"node", (*joined)["node"]},
                       {"token_id", body->request.token.id},
                       {"key", body->request.key},
                       {"hosts", body->hosts}};
  authenticator.note_change(request, {.status = 201, .body = to_text(noted)});
  co_return HttpResponse{.status = 201, .body = to_text(*joined)};
}

}  // namespace quorate
