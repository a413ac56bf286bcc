#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <random>
#include <ranges>
#include <utility>
#include <vector>

#include "tests/bench/http.hpp"
#include "tests/bench/work/clients.hpp"
#include "tests/bench/work/stream_connection.hpp"

namespace quorate::bench {
namespace {

constexpr std::string_view kOneRow = R"("rows_affected":1)";

std::size_t count_in(std::string_view text, std::string_view part) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != std::string_view::npos; at = text.find(part, at + 1))
    ++count;
  return count;
}

void append_values(std::string& out, const Step& step, const Operation& operation) {
  for (const std::size_t value : step.values) out.append(operation.values.at(value)).append(",");
  out.pop_back();
}

void set_request(std::string& out, std::string_view path, std::string_view type,
                 std::string_view token, std::string_view body) {
  out.clear();
  fmt::format_to(std::back_inserter(out),
                 "POST {} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/{}\r\n"
                 "{}{}{}Content-Length: {}\r\n\r\n{}",
                 path, type, token.empty() ? "" : "Authorization: Bearer ", token,
                 token.empty() ? "" : "\r\n", body.size(), body);
}

// Checks that a response reports as many changed rows, and results with a row, as were asked for.
class HttpClient : public Workload {
 public:
  HttpClient(ClientPlan client, std::string_view with_row)
      : client_(std::move(client)), with_row_(with_row), sent_(client_.connections) {}

  bool accept(std::size_t connection, const Response& response) override {
    const Sent& sent = sent_[connection];
    return count_in(response.body, kOneRow) >= sent.writes &&
           count_in(response.body, with_row_) == sent.reads && !response.body.contains("\"error\"");
  }

 protected:
  struct Sent {
    std::string request;
    std::size_t writes = 0;
    std::size_t reads = 0;
  };

  Sent& begin(std::size_t connection) {
    Sent& sent = sent_[connection];
    sent.reads = sent.writes = 0;
    body_.clear();
    return sent;
  }
  const Program& program_of(const Operation& operation, Sent& sent) const {
    const Program& program = client_.application.programs()[operation.program];
    for (const Step& step : program) ++(step.is_read ? sent.reads : sent.writes);
    return program;
  }

  ClientPlan client_;
  std::string body_;

 private:
  std::string_view with_row_;
  std::vector<Sent> sent_;
};

// Takes statements as lines, and sends each with the state of the transaction. The response has the
// bodies of all.
class InteractiveConnection : public HttpConnection {
 public:
  InteractiveConnection(const boost::asio::any_io_executor& executor, std::uint16_t port,
                        const std::string& prefix)
      : HttpConnection(executor, port), path_(prefix + "/v1/transactions/interactive") {}

  boost::asio::awaitable<Response> exchange(std::string_view lines) override {
    bodies_.clear();
    std::string state;
    for (const auto line : std::views::split(lines, '\n')) {
      const std::string body =
          line.empty() ? fmt::format(R"({{{}"commit":true}})", state)
                       : fmt::format(R"({{{}"statements":[{}]}})", state, std::string_view(line));
      set_request(request_, path_, "json", "", body);
      const Response response = co_await HttpConnection::exchange(request_);
      if (response.status != 200) co_return response;
      bodies_ += response.body;
      constexpr std::string_view kState = R"("state":")";
      if (const std::size_t at = response.body.find(kState); at != std::string_view::npos) {
        state = response.body.substr(at, response.body.find('"', at + kState.size()) + 1 - at);
        state += ',';
      }
    }
    co_return Response{200, bodies_};
  }

 private:
  std::string path_;
  std::string request_;
  std::string bodies_;
};

class QuorateClient : public HttpClient {
 public:
  explicit QuorateClient(ClientPlan client) : HttpClient(std::move(client), R"("rows":[[)") {}

  std::unique_ptr<Connection> make_connection(const boost::asio::any_io_executor& executor,
                                              std::uint16_t port) override {
    if (client_.form == Form::stream) return std::make_unique<StreamConnection>(executor, port);
    if (client_.form == Form::statements)
      return std::make_unique<InteractiveConnection>(executor, port, client_.prefix);
    return std::make_unique<HttpConnection>(executor, port, !client_.token.empty());
  }

  std::string_view next(std::size_t connection) override {
    Sent& sent = begin(connection);
    const bool is_stream = client_.form == Form::stream;
    for (std::size_t line = 0; line < (is_stream ? kStreamLines : 1); ++line) append_next(sent);
    if (client_.form == Form::statements) return sent.request = body_;
    set_request(sent.request, sent.writes == 0 ? query_path_ : write_path_,
                is_stream ? "x-ndjson" : "json", client_.token, body_);
    return sent.request;
  }

 private:
  void append_next(Sent& sent) {
    const Operation& operation = client_.application.next();
    const Program& program = program_of(operation, sent);
    const bool is_list = client_.form != Form::statements && sent.writes != 0;
    if (is_list) body_ += R"({"statements":[)";
    for (const Step& step : program) {
      body_.append(R"({"sql":")").append(step.sql).append(R"(","params":[)");
      append_values(body_, step, operation);
      body_ += sent.writes == 0 ? R"(],"consistency":"linearizable"})" : "]}";
      body_ += is_list ? ',' : '\n';
    }
    if (is_list) body_.replace(body_.size() - 1, 1, "]}\n");
  }

  const std::string query_path_ = client_.prefix + "/v1/query";
  const std::string write_path_ = client_.prefix + "/v1/transactions";
};

// Gives each connection to one of several workloads.
class SpreadWorkload : public Workload {
 public:
  explicit SpreadWorkload(std::vector<std::unique_ptr<Workload>> parts)
      : parts_(std::move(parts)) {}

  // The load generator makes its connections in the order of their numbers.
  std::unique_ptr<Connection> make_connection(const boost::asio::any_io_executor& executor,
                                              std::uint16_t port) override {
    return part_of(made_++).make_connection(executor, port);
  }
  std::string_view next(std::size_t connection) override {
    return part_of(connection).next(connection / parts_.size());
  }
  bool accept(std::size_t connection, const Response& response) override {
    return part_of(connection).accept(connection / parts_.size(), response);
  }

 private:
  Workload& part_of(std::size_t connection) { return *parts_[connection % parts_.size()]; }

  std::vector<std::unique_ptr<Workload>> parts_;
  std::size_t made_ = 0;
};

class RqliteClient : public HttpClient {
 public:
  explicit RqliteClient(ClientPlan client) : HttpClient(std::move(client), R"("values":[[)") {}

  std::unique_ptr<Connection> make_connection(const boost::asio::any_io_executor& executor,
                                              std::uint16_t port) override {
    if (client_.form == Form::stream) return std::make_unique<StreamConnection>(executor, port);
    return std::make_unique<HttpConnection>(executor, port);
  }

  std::string_view next(std::size_t connection) override {
    Sent& sent = begin(connection);
    body_ = "[";
    for (std::size_t line = 0; line < (client_.form == Form::request ? 1 : kStreamLines); ++line) {
      const Operation& operation = client_.application.next();
      for (const Step& step : program_of(operation, sent)) {
        body_.append("[\"").append(step.sql).append("\",");
        append_values(body_, step, operation);
        body_ += "],";
      }
    }
    body_.back() = ']';
    set_request(sent.request, path_of(sent), "json", "", body_);
    if (client_.form == Form::queue) sent.writes = 0;
    return sent.request;
  }

 private:
  std::string_view path_of(const Sent& sent) const {
    if (client_.form == Form::queue) return "/db/execute?queue&wait";
    if (sent.writes == 0) return "/db/query?level=linearizable";
    return sent.reads == 0 ? "/db/execute" : "/db/request?transaction";
  }
};

}  // namespace

std::unique_ptr<Workload> quorate_client(ClientPlan client) {
  if (client.form == Form::queue) return nullptr;
  return std::make_unique<QuorateClient>(std::move(client));
}

std::unique_ptr<Workload> spread_client(const std::vector<std::string>& prefixes, Work work,
                                        const DataSizes& sizes, Form form,
                                        std::size_t connections) {
  std::vector<std::unique_ptr<Workload>> parts;
  parts.reserve(prefixes.size());
  for (const std::string& prefix : prefixes) {
    parts.push_back(quorate_client({.application = {work, sizes, std::random_device()()},
                                    .form = form,
                                    .connections = connections / prefixes.size(),
                                    .prefix = prefix}));
  }
  return std::make_unique<SpreadWorkload>(std::move(parts));
}

// A request is one transaction, or has one for each statement.
std::unique_ptr<Workload> rqlite_client(ClientPlan client) {
  if (client.form != Form::request && client.application.work() == Work::transfers) return nullptr;
  return std::make_unique<RqliteClient>(std::move(client));
}

}  // namespace quorate::bench
