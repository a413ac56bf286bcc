// Runs the programs that a host asks for help, beside its command. Each has a process group of its
// own, so a terminal's signals do not reach it, and gets the environment of a command.
//
// Threads: any.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate::child {

struct ProgramCall {
  // The first is searched in PATH.
  std::vector<std::string> words;
  std::string input = {};
  std::chrono::milliseconds time = std::chrono::minutes(1);
  // If it returns true, the program is killed. It is called many times a second.
  std::function<bool()> is_unwanted = {};
};

// Blocks, and returns the output. The program dies with this process. Error: io_error, unless it
// has exited with 0. The message is the end of what it has written to standard error, if anything.
Result<std::string> run_program(const ProgramCall& call);
// The same for `systemctl` with these arguments.
Result<std::string> run_systemctl(std::vector<std::string> words);

// Starts this binary under another name. It gets these descriptors from 3 on, and no others.
Result<void> start_own_helper(std::vector<std::string> words, const std::vector<int>& descriptors);

// Those that run_program() is waiting for.
std::set<pid_t> running_programs();
// Reaps the children that have ended, as the first process of a container must. It leaves those
// programs and `awaited` to their owners.
void reap_other_children(pid_t awaited = 0);

}  // namespace quorate::child
