// The HTTP API without the networking: turns requests into responses, and adds what all responses
// have in common.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string_view>

#include "server/api/services.hpp"
#include "server/http/application.hpp"

namespace quorate {

class Api final : public Application {
 public:
  // The services must outlive this object.
  explicit Api(const Services& services) : services_(services) {}

  BodyPlan route(HttpRequest& request) const override;
  // Turns errors, including exceptions thrown by a handler, into problem responses.
  boost::asio::awaitable<HttpResponse> handle(HttpRequest& request) const override;
  boost::asio::awaitable<std::optional<HttpResponse>> admit_message(
      HttpRequest& request) const override;
  HttpResponse reject(HttpRequest& request, const Error& error) const override;
  HttpResponse reject(HttpRequest& request, HttpProblem problem,
                      std::string_view detail) const override;
  void note(const CompletedRequest& answered) const override;
  std::atomic<std::int64_t>& connections() const override { return services_.metrics.connections; }

 private:
  std::optional<HttpResponse> answer_without_route(const HttpRequest& request) const;
  std::optional<HttpResponse> admit(HttpRequest& request, Authenticator::Found identity) const;
  void begin(HttpRequest& request) const;
  void complete(HttpResponse& response, const HttpRequest& request) const;

  const Services& services_;
};

}  // namespace quorate
