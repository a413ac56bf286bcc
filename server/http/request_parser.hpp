// Parses the bytes of a connection into HttpRequests. Beast's parser handles the syntax (RFC 9112).
// On top of that, this parser rejects everything that two HTTP implementations could interpret
// differently, because that is what request smuggling exploits.
#pragma once

#include <boost/beast/http/basic_parser.hpp>
#include <boost/version.hpp>
#include <string_view>

#include "base/util/error.hpp"
#include "base/util/memory_budget.hpp"
#include "config/http_options.hpp"
#include "server/http/application.hpp"
#include "server/http/http_message.hpp"
#include "server/http/problem.hpp"

namespace quorate {

// Parses a single request; create a new parser for the next one. Runs on the connection's strand.
class RequestParser final : public boost::beast::http::basic_parser<true> {
 public:
  // Fills `request`, which must be empty. All arguments must outlive the parser.
  RequestParser(HttpRequest& request, MemoryShare& share, const HttpLimits& limits,
                const Application& application);

  // Why parsing failed, in words for the client. Valid only after put() has returned an error other
  // than need_more.
  struct Failure {
    // If unset, `error` has the code.
    std::optional<HttpProblem> problem;
    Error error;
  };
  Failure failure(const boost::beast::error_code& code) const;

  // BodyPlan::is_upload of the request. Known once the header is complete.
  bool is_upload() const { return plan_.is_upload; }

  // Returns true if the client waits for "100 Continue" before it sends the body.
  bool expects_continue() const { return expects_continue_; }

 private:
  using ErrorCodeRef = boost::beast::error_code&;
  using Text = boost::beast::string_view;

  void on_request_impl(boost::beast::http::verb verb, Text method, Text target, int version,
                       ErrorCodeRef code) override;
  void on_response_impl(int, Text, int, ErrorCodeRef) override {}
  void on_field_impl(boost::beast::http::field field, Text name, Text value,
                     ErrorCodeRef code) override;
#if BOOST_VERSION >= 109000
  void on_trailer_field_impl(boost::beast::http::field, Text, Text, ErrorCodeRef) override {}
#endif
  void on_header_impl(ErrorCodeRef code) override;
  void on_body_init_impl(boost::optional<std::uint64_t> const& length, ErrorCodeRef code) override;
  std::size_t on_body_impl(Text body, ErrorCodeRef code) override;
  void on_chunk_header_impl(std::uint64_t, Text, ErrorCodeRef) override {}
  std::size_t on_chunk_body_impl(std::uint64_t remain, Text body, ErrorCodeRef code) override;
  void on_finish_impl(ErrorCodeRef) override {}

  void refuse(std::string_view message, ErrorCodeRef code);
  void refuse(HttpProblem problem, std::string_view message, ErrorCodeRef code);
  void check_field(boost::beast::http::field field, std::string_view value, ErrorCodeRef code);
  void take_as_upload(std::size_t max_bytes);

  HttpRequest& request_;
  MemoryShare& share_;
  const HttpLimits& limits_;
  const Application& application_;
  BodyPlan plan_;
  bool expects_continue_ = false;
  bool in_trailer_ = false;
  int content_lengths_ = 0;
  int hosts_ = 0;
  std::optional<Failure> failure_;
};

}  // namespace quorate
