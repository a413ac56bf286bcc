// An application's state, as its host reports it and the API shows it.
#pragma once

#include "base/json/json_tree.hpp"
#include "protocol/reports/application_report.hpp"

namespace quorate {

// A host without an application gets no such field, unless it is a standby that has had its try.
inline void add_application(JsonTree& host, const ApplicationReport& application) {
  if (application.state == ApplicationReport::State::none && application.failures == 0) return;
  host["application"] = {{"state", to_string(application.state)},
                         {"exit_code", application.exit_code},
                         {"failures", application.failures}};
}

inline void add_projects(JsonTree& host, const std::vector<ProjectReport>& projects) {
  for (const ProjectReport& project : projects) {
    JsonTree json{{"name", project.name},
                  {"path", project.path},
                  {"state", project.state},
                  {"failures", project.failures},
                  {"services", JsonTree::array()}};
    if (!project.problem.empty()) json["problem"] = project.problem;
    if (!project.sync.empty()) json["sync"] = project.sync;
    if (!project.sync_reason.empty()) json["sync_reason"] = project.sync_reason;
    for (const auto& [name, state] : project.services)
      json["services"].push_back({{"name", name}, {"state", state}});
    host["projects"].push_back(std::move(json));
  }
}

}  // namespace quorate
