#include "server/cli/recover_command.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "server/cli/cli.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/cluster/copy_report.hpp"
#include "server/cluster/recovery.hpp"
#include "server/door/former_copy.hpp"

namespace quorate {
namespace {

int refuse(const std::string& why, int code = EXIT_FAILURE) {
  std::cerr << "quorate: " << why << std::endl;
  return code;
}

// Finds a copy by the path of its database or, if unambiguous, by its node id.
const LocalCopy* find_kept(const std::vector<LocalCopy>& copies, const std::string& keep) {
  const auto by_path = std::ranges::find_if(
      copies, [&](const LocalCopy& copy) { return copy.node.database == keep; });
  if (by_path != copies.end()) return &*by_path;
  if (std::ranges::count(copies, keep, &LocalCopy::id) != 1) return nullptr;
  return &*std::ranges::find(copies, keep, &LocalCopy::id);
}

bool is_confirmed(const LocalCopy& kept, std::istream& in, std::ostream& out) {
  out << "To keep the copy of " << kept.id << " and move the others aside, type " << kept.id << ": "
      << std::flush;
  std::string typed;
  return std::getline(in, typed) && typed == kept.id;
}

void tell_what_is_next(const Recovered& recovered, std::ostream& out) {
  out << "The copy of " << recovered.node << " is now the beginning of cluster "
      << recovered.cluster_id << ".\n";
  if (!recovered.set_aside.empty()) {
    out << "What it replaces was moved, and can be deleted once you are sure:\n";
    for (const std::string& directory : recovered.set_aside) out << "  " << directory << "\n";
  }
  out << "\nNext:\n"
         "  1. Start this node as usual: the same options, with `serve` in place of `recover`.\n"
         "  2. On other machines, move the data directory away, and join with a new `quorate "
         "cluster token`.\n"
         "     In a cluster without join tokens, move each node's database and log away (a witness "
         "has only a\n"
         "     log), and start it as usual. It joins as a new node and gets everything from this "
         "one.\n"
         "  3. Look at GET /v1/cluster: all nodes should be running.\n";
}

void tell_losses(const RecoveryLosses& losses, std::ostream& out) {
  for (const auto& [which, count] : losses.dropped_entries) {
    out << "The last " << count << " of its log entries do not fit " << which
        << ", which was changed outside Quorate. They were not applied.\n";
  }
}

int finish_recovery(const LocalCopy& kept, const std::vector<LocalCopy>& copies,
                    const RecoveryChoices& choices, std::ostream& out) {
  const Result<RecoveryLosses> losses = trust_recovered_copy(kept, choices);
  if (losses) tell_losses(*losses, out);
  Result<Recovered> recovered = losses ? finish_recovery(kept, copies) : fail(losses);
  if (!recovered) {
    return refuse(
        recovered.error().message +
        ". The recovery is not finished. Once the cause is fixed, run the same command again.");
  }
  if (!losses->set_aside.empty()) recovered->set_aside.push_back(losses->set_aside);
  tell_what_is_next(*recovered, out);
  return EXIT_SUCCESS;
}

}  // namespace

int run_recover(const RecoverOptions& options, std::istream& in, std::ostream& out) {
  const auto found = find_copies(options.cluster.nodes, door::predates_databases);
  if (!found) {
    const bool is_mistake = found.error().code != ErrorCode::io_error;
    return refuse(found.error().message, is_mistake ? kConfigurationMistake : EXIT_FAILURE);
  }
  const std::vector<LocalCopy>& copies = *found;
  const LocalCopy* kept = find_kept(copies, options.keep);
  const auto begun = std::ranges::find_if(
      copies, [](const LocalCopy& copy) { return is_being_recovered(copy.node); });
  if (begun != copies.end()) {
    if (kept == &*begun) return finish_recovery(*kept, copies, options.choices, out);
    return refuse(check_none_is_being_recovered({begun->node}).error().message);
  }

  if (!options.keep.empty() && kept == nullptr)
    return refuse("--keep names none of the copies: " + options.keep + ".", kConfigurationMistake);
  report_copies(copies, out);
  if (kept == nullptr) {
    out << "Nothing was changed. To continue with one of these copies, add --keep and its node's "
           "id.\n";
    return EXIT_SUCCESS;
  }
  if (kept->error) return refuse("This copy cannot be kept. " + kept->error->message);
  if (auto whole = check_databases_can_be_kept(*kept, options.choices); !whole)
    return refuse(whole.error().message + ". Nothing was changed.");
  std::string cluster_id = options.cluster.cluster_id;
  if (cluster_id == kept->meta.cluster_id) {
    return refuse("--cluster-id names the former cluster, " + cluster_id +
                      ". Give the new one another id, here and where you start its nodes.",
                  kConfigurationMistake);
  }
  if (cluster_id.empty()) cluster_id = new_cluster_id();
  if (!options.yes && (::isatty(STDIN_FILENO) == 0 || !is_confirmed(*kept, in, out)))
    return refuse("Nothing was changed. Confirm with --yes.");
  if (auto done = begin_recovery(*kept, cluster_id); !done)
    return refuse(done.error().message + ". Nothing was changed.");
  return finish_recovery(*kept, copies, options.choices, out);
}

}  // namespace quorate
