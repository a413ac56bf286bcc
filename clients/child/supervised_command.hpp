// A command that is started again, stopped or killed as a Supervisor decides.
//
// Threads: the main thread, but any may call report().
#pragma once

#include <atomic>
#include <csignal>
#include <memory>
#include <optional>

#include "clients/child/exit_log.hpp"
#include "clients/child/health_check.hpp"
#include "clients/child/leased_command.hpp"
#include "clients/child/supervisor.hpp"

namespace quorate::child {

struct Supervision {
  bool restarts = false;
  // Empty for no checks. They require `restarts`.
  std::string health_url = {};
  int stop_signal = SIGTERM;
  // If it is given, it also limits a stop of the host.
  std::optional<std::chrono::milliseconds> stop_timeout = {};
};

// What supervision asks of the cluster. Any thread may call these, and they may block briefly.
struct ClusterQuestions {
  // See HealthCheck.
  std::function<bool()> can_work = [] { return true; };
  std::function<Successors()> find_successors = [] { return Successors(); };
};

// Logs that a workload is killed.
void warn_of_kill(std::chrono::milliseconds stop_timeout);

class SupervisedCommand {
 public:
  // `exits` outlives it, or is null.
  explicit SupervisedCommand(Supervision supervision = {}, ExitLog* exits = nullptr)
      : supervision_(std::move(supervision)), supervisor_(supervision_.restarts), exits_(exits) {}

  // `failures` are those of earlier ownerships that still count.
  Result<void> start(CommandOptions options, ClusterQuestions cluster = {},
                     FailureStreak failures = {});
  // As LeasedCommand::poll(), but it returns no exit code while the command is to start again.
  Result<std::optional<int>> poll();
  // The next poll() asks the command to end.
  void terminate() { is_terminated_ = true; }
  // Whether the ownership should end. The command does not run then.
  bool gives_up() const { return gives_up_; }
  const FailureStreak& failures() const { return supervisor_.failures(); }
  ApplicationReport report() const { return report_; }
  // To kill it, and to wait for it.
  LeasedCommand& process() { return process_; }

 private:
  Result<void> run();
  Result<Observation> observe(std::chrono::milliseconds now);
  Result<std::optional<int>> act(const Decision& decision, const Observation& seen);
  void note_end(const Decision& end, const Observation& seen);
  void publish(ApplicationReport::State state);

  const Supervision supervision_;
  Supervisor supervisor_;
  ExitLog* const exits_;
  SignalRelay& signals_ = SignalRelay::of_process();
  LeasedCommand process_{signals_};
  CommandOptions options_;
  ClusterQuestions cluster_;
  std::unique_ptr<HealthCheck> health_;
  std::atomic<ApplicationReport> report_ =
      ApplicationReport{.state = ApplicationReport::State::starting};
  // From the end of a run until the next.
  bool has_ended_ = false;
  // This run was asked to end because of its health checks.
  bool has_hung_ = false;
  bool is_terminated_ = false;
  bool gives_up_ = false;
};

}  // namespace quorate::child
