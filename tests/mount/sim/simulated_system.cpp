#include "tests/mount/sim/simulated_system.hpp"

#include <cxxabi.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <list>
#include <map>
#include <random>
#include <span>
#include <utility>

namespace quorate::mount_sim {
namespace {

constexpr std::size_t kStackBytes = 1024UL * 1024;
constexpr std::int64_t kNever = INT64_MAX;
constexpr std::int64_t kNoOffset = 0;
constexpr std::int64_t kUnixStartUs = 1'700'000'000 * kSecond;

struct Fiber {
  Process* process = nullptr;
  std::function<void()> work;
  ucontext_t context = {};
  // Counts its waits, so that only the first cause ends one.
  std::uint64_t wait = 0;
  bool has_ended = false;
  // The C++ runtime's exceptions in flight, which it keeps by thread.
  std::array<char, 2 * sizeof(void*)> exceptions = {};
};

struct System {
  sim::Scheduler scheduler;
  bool is_verbose = false;
  ucontext_t context = {};
  Fiber* running = nullptr;
  std::map<const void*, std::list<Fiber*>> waiting = {};
};

System*& running_system() {
  static System* system = nullptr;
  return system;
}

Fiber& running_fiber() {
  if (running_system()->running == nullptr) violate("a task of a node blocks");
  return *running_system()->running;
}

void run(Fiber& fiber) {
  System& system = *running_system();
  auto* const exceptions = reinterpret_cast<char*>(abi::__cxa_get_globals());
  system.running = &fiber;
  std::ranges::swap_ranges(fiber.exceptions, std::span(exceptions, fiber.exceptions.size()));
  ::swapcontext(&system.context, &fiber.context);
  std::ranges::swap_ranges(fiber.exceptions, std::span(exceptions, fiber.exceptions.size()));
  system.running = nullptr;
  if (fiber.has_ended) ::munmap(fiber.context.uc_stack.ss_sp, kStackBytes);
}

// A thread runs soon after that, and rarely much later.
void resume_at(Fiber& fiber, std::int64_t when_us) {
  when_us += random().between(0, random().chance(3) ? 10 * kMs : 40);
  fiber.process->executor().post_at(when_us, [&fiber, when_us, wait = fiber.wait] {
    if (fiber.wait != wait || !fiber.process->is_alive()) return;
    // After a pause, the threads of a process go on in any order.
    if (now_us() > when_us) return resume_at(fiber, now_us() + random().between(0, 2 * kMs));
    ++fiber.wait;
    run(fiber);
  });
}

// Returns true if `signal` was given before the deadline.
bool wait_for_signal(const void* signal, std::int64_t deadline_us) {
  System& system = *running_system();
  Fiber& fiber = running_fiber();
  system.waiting[signal].push_back(&fiber);
  if (deadline_us != kNever) resume_at(fiber, std::max(deadline_us, now_us()));
  ::swapcontext(&fiber.context, &system.context);
  return system.waiting[signal].remove(&fiber) == 0;
}

void give_signal(const void* signal, std::size_t most) {
  if (running_system() == nullptr) return;
  const auto found = running_system()->waiting.find(signal);
  if (found == running_system()->waiting.end()) return;
  for (std::list<Fiber*>& fibers = found->second; most > 0 && !fibers.empty(); --most) {
    resume_at(*fibers.front(), now_us());
    fibers.pop_front();
  }
}

Fiber& start_fiber(Process& process, std::function<void()> work) {
  Fiber& fiber = *new Fiber{.process = &process, .work = std::move(work)};
  ::getcontext(&fiber.context);
  fiber.context.uc_stack = {.ss_sp = ::mmap(nullptr, kStackBytes, PROT_READ | PROT_WRITE,
                                            MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0),
                            .ss_flags = 0,
                            .ss_size = kStackBytes};
  fiber.context.uc_link = &running_system()->context;
  const auto begin = [] {
    Fiber& self = running_fiber();
    self.work();
    self.has_ended = true;
    give_signal(&self, 1);
  };
  ::makecontext(&fiber.context, +begin, 0);
  resume_at(fiber, now_us());
  return fiber;
}

// A task of a node cannot wait for a thread, so one that it starts runs to its end at once.
const Fiber& start_thread(std::function<void()> work) {
  if (running_system()->running != nullptr) return start_fiber(Process::current(), std::move(work));
  static const Fiber ended{.work = {}, .has_ended = true};
  work();
  return ended;
}

std::int64_t us_of(const timespec& time) {
  return time.tv_sec * kSecond + (time.tv_nsec + 999) / 1'000;
}

std::int64_t start_of(clockid_t clock) {
  return clock == CLOCK_REALTIME ? kUnixStartUs : 0;
}

int wait_for_condition(pthread_cond_t* condition, pthread_mutex_t* mutex, std::int64_t until_us) {
  ::pthread_mutex_unlock(mutex);
  const bool is_signalled = wait_for_signal(condition, until_us);
  ::pthread_mutex_lock(mutex);
  return is_signalled ? 0 : ETIMEDOUT;
}

}  // namespace

void begin_simulation(std::uint64_t seed, bool is_verbose) {
  running_system() = new System{.scheduler = sim::Scheduler(seed), .is_verbose = is_verbose};
}

sim::Scheduler& scheduler() {
  return running_system()->scheduler;
}

void sleep_us(std::int64_t time_us) {
  wait_for_signal(nullptr, now_us() + time_us);
}

bool poll_until(const std::function<bool()>& condition, std::int64_t limit_us) {
  for (const std::int64_t end_us = now_us() + limit_us; !condition(); sleep_us(10 * kMs)) {
    if (now_us() > end_us) return false;
  }
  return true;
}

void trace(const std::string& text) {
  if (!running_system()->is_verbose) return;
  std::printf("%10.3f ms  %s\n", static_cast<double>(now_us()) / kMs, text.c_str());
}

void violate(const std::string& what) {
  std::printf("%s\n", what.c_str());
  std::fflush(stdout);
  ::_exit(1);
}

Process::Process() : executor_(scheduler(), kNoOffset) {}

const void* running_thread() {
  return &running_fiber();
}

Process& Process::current() {
  return *running_fiber().process;
}

void Process::spawn(std::function<void()> work) {
  start_fiber(*this, std::move(work));
}

void Process::serve(const std::function<void()>& work) {
  Fiber& fiber = running_fiber();
  Process* const caller = std::exchange(fiber.process, this);
  sleep_us(0);
  work();
  fiber.process = caller;
  sleep_us(0);
}

}  // namespace quorate::mount_sim

// These take the place of the C library's.
namespace mount_sim = quorate::mount_sim;

extern "C" {

int clock_gettime(clockid_t clock, timespec* time) noexcept {
  if (mount_sim::running_system() == nullptr)
    return static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
  const std::int64_t time_us = mount_sim::start_of(clock) + mount_sim::now_us();
  *time = {.tv_sec = time_us / mount_sim::kSecond, .tv_nsec = time_us % mount_sim::kSecond * 1'000};
  return 0;
}

int nanosleep(const timespec* time, timespec*) {
  mount_sim::sleep_us(mount_sim::us_of(*time));
  return 0;
}

int pthread_create(pthread_t* thread, const pthread_attr_t*, void* (*work)(void*),
                   void* argument) noexcept {
  *thread = reinterpret_cast<pthread_t>(&mount_sim::start_thread([=] { work(argument); }));
  return 0;
}

int pthread_detach(pthread_t) noexcept {
  return 0;
}

int pthread_join(pthread_t thread, void**) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): see pthread_create().
  const auto* const fiber = reinterpret_cast<const mount_sim::Fiber*>(thread);
  if (!fiber->has_ended) mount_sim::wait_for_signal(fiber, mount_sim::kNever);
  return 0;
}

int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
  while (::pthread_mutex_trylock(mutex) == EBUSY) mount_sim::sleep_us(mount_sim::kMs);
  return 0;
}

int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
  return mount_sim::wait_for_condition(condition, mutex, mount_sim::kNever);
}

int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                           const timespec* until) {
  return mount_sim::wait_for_condition(condition, mutex,
                                       mount_sim::us_of(*until) - mount_sim::start_of(clock));
}

int pthread_cond_signal(pthread_cond_t* condition) noexcept {
  mount_sim::give_signal(condition, 1);
  return 0;
}

int pthread_cond_broadcast(pthread_cond_t* condition) noexcept {
  mount_sim::give_signal(condition, SIZE_MAX);
  return 0;
}

ssize_t pwrite(int file, const void* bytes, size_t size, off_t offset) {
  const mount_sim::System* const system = mount_sim::running_system();
  if (system != nullptr && system->running != nullptr &&
      system->running->process->has_hanging_disk())
    mount_sim::wait_for_signal(nullptr, mount_sim::kNever);
  return ::syscall(SYS_pwrite64, file, bytes, size, offset);
}

// No machine loses its power.
int fsync(int) {
  return 0;
}

int fdatasync(int) {
  return 0;
}
}

std::random_device::result_type std::random_device::_M_getval() {
  return static_cast<result_type>(mount_sim::random().next());
}
