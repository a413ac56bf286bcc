#include "tests/bench/postgres_connection.hpp"

#include <fmt/format.h>
#include <array>
#include <boost/asio/use_awaitable.hpp>
#include <ranges>
#include <stdexcept>
#include <utility>

namespace quorate::bench {
namespace asio = boost::asio;
using Wait = asio::posix::stream_descriptor::wait_type;

namespace {
constexpr int kFailed = 500;
}  // namespace

PostgresConnection::PostgresConnection(const asio::any_io_executor& executor, std::uint16_t port,
                                       std::vector<std::string> statements)
    : socket_(executor),
      address_(fmt::format("host=127.0.0.1 port={} user=postgres dbname=postgres sslmode=disable",
                           port)),
      statements_(std::move(statements)) {}

void PostgresConnection::require(bool good) {
  if (!good) throw std::runtime_error(PQerrorMessage(connection_.get()));
}

asio::awaitable<void> PostgresConnection::connect() {
  connection_.reset(PQconnectStart(address_.c_str()));
  require(connection_ && PQstatus(connection_.get()) != CONNECTION_BAD);
  auto state = PGRES_POLLING_WRITING;
  while (state != PGRES_POLLING_OK) {
    require(state != PGRES_POLLING_FAILED);
    // The socket can change after each step.
    socket_.assign(PQsocket(connection_.get()));
    const Wait direction = state == PGRES_POLLING_READING ? Wait::wait_read : Wait::wait_write;
    co_await socket_.async_wait(direction, asio::use_awaitable);
    socket_.release();
    state = PQconnectPoll(connection_.get());
  }
  socket_.assign(PQsocket(connection_.get()));
  require(PQsetnonblocking(connection_.get(), 1) == 0);
  for (std::size_t place = 0; place < statements_.size(); ++place) {
    require(PQsendPrepare(connection_.get(), std::to_string(place).c_str(),
                          statements_[place].c_str(), 0, nullptr) == 1);
    co_await flush();
    const Result prepared = co_await receive();
    require(PQresultStatus(prepared.get()) == PGRES_COMMAND_OK);
  }
}

asio::awaitable<Response> PostgresConnection::exchange(std::string_view request) {
  body_.clear();
  for (const auto line : std::views::split(request, '\n')) {
    send({line.begin(), line.end()});
    co_await flush();
    const Result result = co_await receive();
    if (append_result(result.get())) continue;
    body_ = PQresultErrorMessage(result.get());
    co_return Response{kFailed, body_};
  }
  co_return Response{200, body_};
}

void PostgresConnection::send(std::string line) {
  std::array<const char*, 8> values{};
  int count = 0;
  for (char& c : line) {
    if (c != '\t') continue;
    c = '\0';
    values.at(count++) = &c + 1;
  }
  require(PQsendQueryPrepared(connection_.get(), line.c_str(), count, values.data(), nullptr,
                              nullptr, 0) == 1);
}

bool PostgresConnection::append_result(PGresult* result) {
  if (PQresultStatus(result) == PGRES_COMMAND_OK) {
    const std::string_view rows = PQcmdTuples(result);
    body_ += rows;
    return rows != "0";
  }
  for (int row = 0; row < PQntuples(result); ++row) {
    for (int column = 0; column < PQnfields(result); ++column)
      body_ += PQgetvalue(result, row, column);
  }
  return PQntuples(result) != 0;
}

asio::awaitable<void> PostgresConnection::flush() {
  for (int left = PQflush(connection_.get()); left != 0; left = PQflush(connection_.get())) {
    require(left > 0);
    co_await socket_.async_wait(Wait::wait_write, asio::use_awaitable);
  }
}

// Returns the result of the statement under way.
asio::awaitable<PostgresConnection::Result> PostgresConnection::receive() {
  Result last;
  for (;;) {
    while (PQisBusy(connection_.get()) == 1) {
      co_await socket_.async_wait(Wait::wait_read, asio::use_awaitable);
      require(PQconsumeInput(connection_.get()) == 1);
    }
    Result next(PQgetResult(connection_.get()));
    if (!next) break;
    last = std::move(next);
  }
  require(last != nullptr);
  co_return last;
}

void PostgresConnection::close() {
  if (socket_.is_open()) socket_.release();
  connection_.reset();
}

}  // namespace quorate::bench
