// The HTTP API without the networking: turns requests into responses, and adds what all responses
// have in common.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string_view>

#include "config/trace_options.hpp"
#include "server/access/user_quota.hpp"
#include "server/api/cluster_services.hpp"
#include "server/api/live_settings.hpp"
#include "server/api/router.hpp"
#include "server/http/application.hpp"

namespace quorate {

class Api final : public Application {
 public:
  // The references must outlive this object.
  Api(const ClusterServices& services, const LiveSettings& settings, UserQuota& quota,
      TraceSampling trace_sampling)
      : services_(services), settings_(settings), quota_(quota), trace_sampling_(trace_sampling) {}

  BodyPlan route(HttpRequest& request) const override;
  Tenant tenant_of(const HttpRequest& request) const override;
  // Turns errors, including exceptions thrown by a handler, into problem responses.
  boost::asio::awaitable<HttpResponse> handle(HttpRequest& request) const override;
  boost::asio::awaitable<std::optional<HttpResponse>> admit_message(
      HttpRequest& request) const override;
  HttpResponse reject(HttpRequest& request, const Error& error) const override;
  HttpResponse reject(HttpRequest& request, HttpProblem problem,
                      std::string_view detail) const override;
  void audit(const HttpRequest& request, const HttpResponse& response) const override;
  void note(const CompletedRequest& answered) const override;
  std::atomic<std::int64_t>& connections() const override { return services_.metrics.connections; }

 private:
  std::optional<HttpResponse> address(HttpRequest& request) const;
  boost::asio::awaitable<HttpResponse> respond_by_name(HttpRequest& request) const;
  boost::asio::awaitable<HttpResponse> respond(HttpRequest& request) const;
  HandlerResult call_handler(const HttpRequest& request) const;
  std::optional<HttpResponse> admit(HttpRequest& request, Authenticator::Found identity) const;
  void begin(HttpRequest& request) const;
  void complete(HttpResponse& response, const HttpRequest& request) const;

  const ClusterServices& services_;
  const LiveSettings& settings_;
  UserQuota& quota_;
  const TraceSampling trace_sampling_;
};

}  // namespace quorate
