#include "server/http/request_parser.hpp"

#include <algorithm>

#include <cstdint>

#include "base/util/ascii.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/request_target.hpp"

namespace quorate {

namespace http = boost::beast::http;

namespace {

// Returns true if the field continues on another line (obs-fold, RFC 9112 section 5.2). Beast joins
// such lines silently: the value is then in Beast's own buffer instead of right after its name or,
// if the first line is empty, it comes after a line break.
bool is_folded(std::string_view name, std::string_view value, std::size_t max_header_bytes) {
  const char* const name_end = name.data() + name.size();
  const std::uintptr_t gap =
      reinterpret_cast<std::uintptr_t>(value.data()) - reinterpret_cast<std::uintptr_t>(name_end);
  return gap > max_header_bytes || std::string_view(name_end, gap).contains('\n');
}

}  // namespace

RequestParser::RequestParser(HttpRequest& request, MemoryShare& share, const HttpLimits& limits,
                             const Application& application)
    : request_(request), share_(share), limits_(limits), application_(application) {
  eager(true);
  // Beast applies this limit to one chunk of input at a time; on_field_impl() enforces the total.
  header_limit(static_cast<std::uint32_t>(limits.header_bytes + limits.target_bytes));
  body_limit(*limits.body_bytes);
}

RequestParser::Failure RequestParser::failure(const boost::beast::error_code& code) const {
  if (failure_) return *failure_;
  if (code == http::error::header_limit) {
    return {.problem = HttpProblem::header_too_large,
            .error = {.message = "The header is longer than " +
                                 std::to_string(limits_.header_bytes) + " bytes."}};
  }
  if (code == http::error::body_limit) {
    return {.problem = {},
            .error = {.code = ErrorCode::limit_exceeded,
                      .message = "The body is larger than " + std::to_string(plan_.max_bytes) +
                                 " bytes."}};
  }
  return {.problem = {},
          .error = {.code = ErrorCode::malformed_request,
                    .message = "The request is not valid HTTP: " + code.message() + "."}};
}

void RequestParser::refuse(std::string_view message, ErrorCodeRef code) {
  failure_ =
      Failure{.problem = {},
              .error = {.code = ErrorCode::malformed_request, .message = std::string(message)}};
  code = http::error::bad_value;
}

void RequestParser::refuse(HttpProblem problem, std::string_view message, ErrorCodeRef code) {
  failure_ = Failure{.problem = problem, .error = {.message = std::string(message)}};
  code = http::error::bad_value;
}

void RequestParser::on_request_impl(http::verb, Text method, Text target, int version,
                                    ErrorCodeRef code) {
  request_.method = quorate::parse_method(method);
  request_.http_1_1 = version >= 11;
  if (target.size() > limits_.target_bytes) {
    return refuse(
        HttpProblem::target_too_long,
        "The request target is longer than " + std::to_string(limits_.target_bytes) + " bytes.",
        code);
  }
  request_.target = target;
  const Result<void> parsed = quorate::parse_target(request_.target, request_);
  if (!parsed) return refuse(parsed.error().message, code);
  plan_ = application_.route(request_);
  body_limit(plan_.max_bytes);
}

void RequestParser::on_field_impl(http::field field, Text name, Text value, ErrorCodeRef code) {
  // Trailer fields of a chunked body are ignored.
  if (in_trailer_) return;
  request_.headers.add(name, value);
  if (request_.headers.bytes() > limits_.header_bytes) {
    code = http::error::header_limit;
    return;
  }
  if (is_folded(name, value, limits_.header_bytes + limits_.target_bytes)) {
    return refuse("Header fields must not continue on another line.", code);
  }
  check_field(field, value, code);
}

void RequestParser::check_field(http::field field, std::string_view value, ErrorCodeRef code) {
  switch (field) {
    case http::field::content_type:
      if (plan_.max_file_bytes != 0 && is_media_type("application/octet-stream", value))
        return take_as_upload(plan_.max_file_bytes);
      if (plan_.max_ndjson_bytes == 0 || !is_media_type("application/x-ndjson", value)) return;
      return take_as_upload(plan_.max_ndjson_bytes);
    case http::field::transfer_encoding:
      if (!request_.http_1_1) return refuse("HTTP/1.0 does not support Transfer-Encoding.", code);
      if (!equal_ignoring_case(value, "chunked"))
        return refuse("The only supported Transfer-Encoding is chunked.", code);
      if (plan_.max_long_bytes != 0) take_as_upload(plan_.max_long_bytes);
      return;
    case http::field::content_length:
      if (++content_lengths_ > 1) return refuse("Content-Length is given more than once.", code);
      if (value.find_first_not_of("0123456789") != std::string_view::npos) {
        return refuse("Content-Length is not a number.", code);
      }
      if (plan_.max_long_bytes != 0 &&
          std::strtoull(std::string(value).c_str(), nullptr, 10) > plan_.max_bytes)
        take_as_upload(plan_.max_long_bytes);
      return;
    case http::field::host:
      if (++hosts_ > 1) return refuse("Host is given more than once.", code);
      return;
    case http::field::expect:
      if (!equal_ignoring_case(value, "100-continue")) {
        return refuse(HttpProblem::expectation_failed, "Only \"Expect: 100-continue\" is known.",
                      code);
      }
      expects_continue_ = request_.http_1_1;
      return;
    default: return;
  }
}

void RequestParser::take_as_upload(std::size_t max_bytes) {
  plan_ = {.max_bytes = max_bytes, .is_upload = true};
  body_limit(max_bytes);
}

void RequestParser::on_header_impl(ErrorCodeRef code) {
  in_trailer_ = true;
  request_.keep_alive = keep_alive();
  if (request_.http_1_1 && hosts_ == 0)
    return refuse("An HTTP/1.1 request needs a Host header.", code);
}

void RequestParser::on_body_init_impl(boost::optional<std::uint64_t> const&, ErrorCodeRef) {}

std::size_t RequestParser::on_body_impl(Text body, ErrorCodeRef code) {
  // Reserves memory for what has arrived, not for what was announced, because announcing a large
  // body costs a client nothing.
  if (!share_.grow_to(request_.body.size() + body.size())) {
    failure_ = Failure{.problem = {},
                       .error = {.code = ErrorCode::overloaded,
                                 .message = "Too many large requests are being received at once."}};
    code = http::error::buffer_overflow;
    return 0;
  }
  request_.body.append(body.data(), body.size());
  return body.size();
}

std::size_t RequestParser::on_chunk_body_impl(std::uint64_t, Text body, ErrorCodeRef code) {
  return on_body_impl(body, code);
}

}  // namespace quorate
