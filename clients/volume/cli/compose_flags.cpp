#include "clients/volume/cli/compose_flags.hpp"

#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {
namespace {

std::string outside_place_problem(const std::string& text) {
  const bool is_volume = !text.empty() && !text.contains('/') && !text.starts_with('.');
  return (is_volume || text.starts_with('/')) && !text.contains('\n')
             ? ""
             : "must be an absolute path, or the name of a Docker volume";
}

}  // namespace

void add_compose_flags(CLI::App& command, CLI::Option& compose, ComposeOptions& options) {
  command
      .add_flag("--discard-anonymous-volumes", options.discards_anonymous_volumes,
                "With --compose: accept anonymous volumes, whose files are lost at each takeover.")
      ->needs(&compose);
  const auto accept = [&options](const std::vector<std::string>& places) {
    for (const std::string& each : places)
      options.accepted_outside.insert(each.starts_with('/') ? normal_path_text(each) : each);
  };
  command
      .add_option_function<std::vector<std::string>>(
          "--accept-outside", accept,
          "With --compose: let containers write below this path outside DIR, or to this external "
          "Docker volume, although each host has its own. The volume remembers it. May be "
          "repeated.")
      ->type_name("PATH")
      ->allow_extra_args(false)
      ->check(outside_place_problem)
      ->needs(&compose);
}

}  // namespace quorate::volume
