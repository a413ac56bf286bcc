// Runs several statements of a libSQL client, with as few transactions of the database as possible.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "server/libsql/libsql_stream.hpp"

namespace quorate {

// An answer for each step; nullopt for those skipped.
using StepAnswers = std::vector<std::optional<Result<LibsqlAnswer>>>;

class LibsqlSteps {
 public:
  // Both must outlive it.
  LibsqlSteps(StreamSession& session, LibsqlStream& stream)
      : session_(session), state_(session.state()), stream_(stream) {}

  // Runs all that may run.
  boost::asio::awaitable<StepAnswers> run_steps(std::vector<LibsqlStep> steps);

  // Runs statement after statement, up to the first that fails. Those that stand together outside
  // of a transaction are one.
  boost::asio::awaitable<Result<void>> run_script(std::string_view script);

 private:
  using Broken = StreamState::Broken;

  // Runs the steps from a BEGIN to its COMMIT as one transaction. Returns false if the next ones
  // have another form.
  boost::asio::awaitable<bool> run_whole(std::vector<LibsqlStep>& steps, StepAnswers& answers);
  boost::asio::awaitable<bool> run_together(const std::vector<LibsqlStep>& steps,
                                            StepAnswers& answers);
  void add_answers(const std::vector<LibsqlStep>& steps, WriteReceipt& receipt, bool writes,
                   StepAnswers& answers);

  StreamSession& session_;
  StreamState& state_;
  LibsqlStream& stream_;
};

}  // namespace quorate
