// `quorate cluster join`
#include <boost/url/parse.hpp>
#include <iostream>
#include <ranges>
#include <thread>

#include "base/files/file.hpp"
#include "base/files/small_files.hpp"
#include "base/secrets/secrets.hpp"
#include "clients/cli/commands/join_tokens.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/api_client.hpp"
#include "server/cli/cluster_commands.hpp"
#include "server/cli/node_setup.hpp"
#include "server/cli/own_address.hpp"
#include "server/joining/join_token.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kCaFetchTime{10};
// Nodes that have not heard of the key yet would log a refusal, and be asked again.
constexpr std::chrono::milliseconds kAdmissionSpreadTime{400};

// A node whose CA is the one that the token names.
struct JoinContact {
  std::string url;
  std::string host;
  Certificate authority;
};

Result<std::vector<std::string>> parse_join_urls(const std::string& list) {
  std::vector<std::string> urls;
  for (const auto part : std::views::split(list, ',')) {
    const std::string_view text(part);
    const auto parsed = boost::urls::parse_uri(text);
    if (!parsed || parsed->scheme() != "https") {
      return fail(ErrorCode::malformed_request,
                  std::string(text) + " must be a URL that begins with https://.");
    }
    urls.push_back("https://" + std::string(parsed->encoded_host_and_port()));
  }
  if (urls.empty()) return fail(ErrorCode::malformed_request, "Name the URL of a node.");
  return urls;
}

// Believes only what has the token's fingerprint.
Result<JoinContact> contact_in(const NodeReply& reply, const JoinToken& token) {
  const std::string& url = reply.url;
  const Result<FetchedResponse>& response = reply.response;
  if (!response) {
    return fail(ErrorCode::io_error,
                "Cannot reach the cluster. " + response.error().message +
                    " The URL must name a node's port for clients, usually 8080.");
  }
  const JsonTree json = JsonTree::parse(response->body, nullptr, false);
  const auto field = [&json](const char* name) {
    return json.contains(name) && json[name].is_string() ? json[name].get<std::string>() : "";
  };
  Result<Certificate> authority = parse_certificate(field("certificate"));
  if (!authority) {
    return fail(ErrorCode::io_error, url + " does not let nodes join by token (status " +
                                         std::to_string(response->status) + "). " +
                                         on_one_line(field("detail")));
  }
  if (authority->fingerprint != token.fingerprint) {
    return fail(ErrorCode::identity_mismatch,
                "The CA of " + url +
                    " does not have the fingerprint in the token. The server belongs to another "
                    "cluster, or the token was altered. The token was not sent.");
  }
  return JoinContact{.url = url,
                     .host = boost::urls::url_view(url).host_address(),
                     .authority = std::move(*authority)};
}

// Sends no secret.
Result<JoinContact> find_contact(const std::string& list, const JoinToken& token) {
  const Result<std::vector<std::string>> urls = parse_join_urls(list);
  if (!urls) return fail(urls);
  const auto nodes =
      std::make_shared<ClusterNodes>(*urls, NodeAccess{.trusts_any_certificate = true});
  const std::atomic<bool> is_cancelled = false;
  const ClusterClient cluster(nodes, "", is_cancelled);
  const NodeRequest request{.method = "GET",
                            .path = "/v1/cluster/ca",
                            .resending = Resending::safe,
                            .time = kCaFetchTime};
  std::size_t attempts = 0;
  return retry_until(
      SteadyTime::max(), {}, [&] { return contact_in(cluster.try_once(request), token); },
      [&](const Error& error) {
        // Another node may have the CA's key.
        nodes->note_failure(nodes->current(), true);
        return error.code == ErrorCode::io_error && ++attempts < urls->size();
      });
}

// The server must have a certificate of that CA before the token is sent.
Result<JsonTree> redeem_at(const JoinContact& contact, const std::string& urls,
                           const NodeSetup& setup, const JsonTree& request) {
  const std::filesystem::path trusted = with_suffix(setup.ca_file(), ".joining");
  // An attempt that was interrupted may have left it.
  std::error_code absent;
  remove(trusted, absent);
  if (auto written = write_new_file(trusted, contact.authority.text); !written)
    return fail(written);
  ApiClient server;
  server.options = {.url = contact.url + "," + urls, .authorities = trusted};
  Result<JsonTree> joined =
      send_until_node_is_missed([&] { return server.send_once("/v1/cluster/join", request); });
  remove(trusted, absent);
  return joined;
}

// `volumes` gets those that this machine could host without any options.
Result<NodeId> enrol(NodeSetup& setup, const std::string& urls, const JoinToken& token,
                     std::vector<std::string>& volumes) {
  const Result<JoinContact> contact = find_contact(urls, token);
  if (!contact) return fail(contact);
  if (auto prepared = setup.prepare([&] { return own_address_towards(contact->host); }); !prepared)
    return fail(prepared);
  if (auto reachable = setup.check_reachable_from(contact->host); !reachable)
    return fail(reachable);
  const KeyPair pair = create_key_pair();
  JsonTree request{{"token", to_text(token)},
                   {"attempt", random_secret()},
                   {"public_key", pair.public_key},
                   {"hosts", setup.hosts()},
                   {"witness", setup.flags().is_witness}};
  if (!setup.flags().node.empty()) request["node"] = setup.flags().node;
  const Result<JsonTree> joined = redeem_at(*contact, urls, setup, request);
  if (!joined) return fail(ErrorCode::io_error, joined.error().message);

  NodeId node = joined->value("node", "");
  if (!setup.flags().is_witness) volumes = joined->value("volumes", std::vector<std::string>());
  const auto authority =
      CertificateAuthority::parse(contact->authority.text, joined->value("ca_key", ""));
  if (!authority) return fail(authority);
  SetupSettings settings = setup.settings(node);
  settings["join"] = joined->value("peers", std::vector<std::string>());
  Result<void> written =
      setup.write_keys(*authority, pair.private_key, joined->value("certificate", ""));
  if (written) written = setup.write_settings(settings);
  if (written) return node;
  setup.remove_node(node);
  written.error().message +=
      " The token is used up. Create another with `quorate cluster token --replace " + node + "`.";
  return fail(written);
}

}  // namespace

int run_cluster_join(SetupFlags flags, const std::string& urls, const std::string& token) {
  const Result<JoinToken> parsed = parse_join_token(token);
  if (!parsed) return report_setup_failure(parsed.error());
  Result<NodeSetup> setup =
      NodeSetup::plan(std::move(flags), "`quorate cluster join`, with the token " + parsed->id);
  if (!setup) return report_setup_failure(setup.error());
  if (setup->is_done()) return setup->start();
  std::vector<std::string> volumes;
  const Result<NodeId> node = enrol(*setup, urls, *parsed, volumes);
  if (!node) return report_setup_failure(node.error());
  std::cout << "This machine joins as node " << *node << ", at " << setup->hosts().front()
            << ". Its settings are in " << setup->config_file().string() << ".\n";
  if (!volumes.empty()) std::cout << "To let it stand by for the cluster's volumes, run:\n";
  for (const std::string& each : volumes)
    std::cout << "  sudo quorate run " << on_one_line(each) << " --service\n";
  std::cout << std::flush;
  std::this_thread::sleep_for(kAdmissionSpreadTime);
  return setup->start();
}

}  // namespace quorate
