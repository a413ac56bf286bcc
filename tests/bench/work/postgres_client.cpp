#include <fmt/format.h>

#include <utility>
#include <vector>

#include "tests/bench/postgres_connection.hpp"
#include "tests/bench/work/clients.hpp"

namespace quorate::bench {
namespace {

class PostgresClient : public Workload {
 public:
  explicit PostgresClient(ClientPlan client)
      : client_(std::move(client)),
        programs_(client_.application.programs()),
        requests_(client_.connections) {
    if (client_.form == Form::statements) {
      programs_[0].insert(programs_[0].begin(), {"BEGIN", {}});
      programs_[0].push_back({"COMMIT", {}});
    } else if (client_.application.work() == Work::transfers) {
      programs_ = {transfer_as_function()};
    }
    for (const Program& program : programs_) {
      first_statements_.push_back(statements_.size());
      for (const Step& step : program) {
        std::string& sql = statements_.emplace_back(step.sql);
        for (std::size_t number = 1; number <= step.values.size(); ++number)
          sql.replace(sql.find('?'), 1, fmt::format("${}", number));
      }
    }
  }

  std::unique_ptr<Connection> make_connection(const boost::asio::any_io_executor& executor,
                                              std::uint16_t port) override {
    return std::make_unique<PostgresConnection>(executor, port, statements_);
  }

  std::string_view next(std::size_t connection) override {
    const Operation& operation = client_.application.next();
    std::string& request = requests_[connection];
    request.clear();
    std::size_t statement = first_statements_[operation.program];
    for (const Step& step : programs_[operation.program]) {
      request.append(request.empty() ? "" : "\n").append(std::to_string(statement++));
      for (const std::size_t place : step.values) {
        const std::string_view value = operation.values.at(place);
        request.append("\t").append(value.starts_with('"') ? value.substr(1, value.size() - 2)
                                                           : value);
      }
    }
    return request;
  }

  // The connection refuses a statement that finds no row.
  bool accept(std::size_t /*connection*/, const Response& response) override {
    return !response.body.empty();
  }

 private:
  ClientPlan client_;
  std::vector<Program> programs_;
  std::vector<std::string> statements_;
  std::vector<std::size_t> first_statements_;
  std::vector<std::string> requests_;
};

}  // namespace

// In pipeline mode, each commit still waits for the standby, so PostgreSQL has nothing like a
// stream: many connections are its fastest way.
std::unique_ptr<Workload> postgres_client(ClientPlan client) {
  if (client.form == Form::stream || client.form == Form::queue) return nullptr;
  return std::make_unique<PostgresClient>(std::move(client));
}

}  // namespace quorate::bench
