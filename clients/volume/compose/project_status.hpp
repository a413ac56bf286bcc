// What each project of an owner reports, and what follows for the whole volume. Plain values.
#pragma once

#include <vector>

#include "clients/child/supervisor.hpp"
#include "protocol/reports/application_report.hpp"

namespace quorate::volume {

struct ProjectStatus {
  // Its problem has its full length, and its state follows from the next two.
  ProjectReport listed = {};
  // `none` if the user has stopped it.
  ApplicationReport::State state = ApplicationReport::State::starting;
  bool has_finished = false;
  child::FailureStreak failures = {};
  // What its containers may take to stop, one after another.
  std::chrono::milliseconds stop_timeout = child::kDefaultStopTimeout;
  // Another host should try.
  bool gives_up = false;

  // Whether it would lose by a move.
  bool works() const {
    return state != ApplicationReport::State::none && !has_finished && !failures.has_ended_turn();
  }
};

struct ProjectsSummary {
  ApplicationReport report = {.state = ApplicationReport::State::starting};
  // The worst comes first.
  std::string problem = {};
  std::vector<ProjectReport> projects = {};
};

// The volume is as bad as its worst project. One that is stopped or has finished counts only if
// none runs.
ProjectsSummary summarize_projects(std::vector<ProjectStatus> projects);

}  // namespace quorate::volume
