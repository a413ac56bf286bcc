#include "tests/sim/seed_workers.hpp"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <thread>
#include <type_traits>
#include <vector>

namespace quorate::sim {
namespace {

constexpr unsigned kMaxWorkers = 256;
constexpr std::size_t kMaxViolationBytes = 3'000;

// A pipe never mixes writes of this size.
struct SeedReport {
  std::uint64_t seed = 0;
  Summary summary;
  bool has_failed = false;
  std::array<char, kMaxViolationBytes + 1> violation{};
};
static_assert(sizeof(SeedReport) <= PIPE_BUF && std::is_trivially_copyable_v<SeedReport>);

// All processes share it.
struct SeedQueue {
  std::atomic<std::uint64_t> next;
  std::atomic<std::uint64_t> end;
  std::array<std::atomic<std::uint64_t>, kMaxWorkers> last_of_worker{};
};

[[noreturn]] void end_campaign(const std::string& reason) {
  std::printf("FAILED %s\n", reason.c_str());
  std::exit(2);
}

[[noreturn]] void work_on_seeds(SeedQueue& queue, unsigned worker, std::optional<Rule> broken,
                                int reports) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  bool has_failed = false;
  for (std::uint64_t seed = queue.next++; seed < queue.end; seed = queue.next++) {
    queue.last_of_worker.at(worker) = seed;
    const SeedOutcome outcome = run_seed(seed, broken);
    SeedReport report{
        .seed = seed, .summary = outcome.summary, .has_failed = outcome.violation.has_value()};
    outcome.violation.value_or("").copy(report.violation.data(), kMaxViolationBytes);
    if (::write(reports, &report, sizeof(report)) != sizeof(report)) std::exit(EXIT_FAILURE);
    has_failed |= report.has_failed;
  }
  // The sanitizers look for leaks in exit(). A violation leaves its requests in flight, which leak.
  if (has_failed) ::_exit(EXIT_SUCCESS);
  std::exit(EXIT_SUCCESS);
}

void reap_workers(const std::vector<pid_t>& workers, const SeedQueue& queue) {
  for (std::size_t worker = 0; worker < workers.size(); ++worker) {
    int status = 0;
    if (::waitpid(workers[worker], &status, 0) > 0 && status == 0) continue;
    end_campaign("seed " + std::to_string(queue.last_of_worker.at(worker)) +
                 ": its process crashed, or leaked memory in this seed or an earlier one");
  }
}

}  // namespace

SeedOutcome run_seed(std::uint64_t seed, std::optional<Rule> broken) {
  try {
    return {.seed = seed, .summary = World(seed, broken, false).run(), .violation = {}};
  } catch (const std::exception& failure) {
    // Either a Violation or an exception caused by a response that lacks a required value.
    return {.seed = seed, .summary = {}, .violation = failure.what()};
  }
}

void run_on_all_cores(std::uint64_t first, std::uint64_t count, std::optional<Rule> broken,
                      const std::function<bool(SeedOutcome)>& take) {
  void* const shared =
      ::mmap(nullptr, sizeof(SeedQueue), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  std::array<int, 2> ends{};
  if (shared == MAP_FAILED || ::pipe(ends.data()) != 0) end_campaign("to prepare the workers");
  const auto [reading, writing] = ends;
  SeedQueue& queue = *new (shared) SeedQueue{.next = first, .end = first + count};

  std::vector<pid_t> workers(std::clamp(std::thread::hardware_concurrency(), 1U, kMaxWorkers));
  std::fflush(stdout);
  for (unsigned worker = 0; worker < workers.size(); ++worker) {
    workers[worker] = ::fork();
    if (workers[worker] < 0) end_campaign("to start a worker");
    if (workers[worker] == 0) work_on_seeds(queue, worker, broken, writing);
  }
  ::close(writing);

  for (SeedReport report; ::read(reading, &report, sizeof(report)) == sizeof(report);) {
    SeedOutcome outcome{.seed = report.seed, .summary = report.summary, .violation = {}};
    if (report.has_failed) outcome.violation = report.violation.data();
    if (!take(std::move(outcome))) queue.end = 0;
  }
  ::close(reading);
  reap_workers(workers, queue);
  ::munmap(shared, sizeof(SeedQueue));
}

}  // namespace quorate::sim
