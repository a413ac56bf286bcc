#include "server/cli/certs_command.hpp"

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <ranges>

#include "core/cluster/accounts.hpp"
#include "server/tls/certificates.hpp"

namespace quorate {

int run_certs(const std::string& directory, const std::vector<std::string>& nodes,
              const std::vector<std::string>& users, std::ostream& out) {
  std::vector<Holder> all;
  for (const std::string& user : users) all.push_back({.name = user, .is_node = false});
  for (const std::string& text : nodes) {
    const std::size_t equals = text.find('=');
    Holder holder{.name = text.substr(0, equals)};
    if (equals != std::string::npos) {
      for (const auto host : std::views::split(std::string_view(text).substr(equals + 1), ','))
        holder.hosts.emplace_back(std::string_view(host));
    }
    all.push_back(std::move(holder));
  }
  for (const Holder& holder : all) {
    if (is_user_name(holder.name) && holder.name != "ca") continue;
    std::cerr
        << "quorate: \"" << holder.name
        << "\" is no name of a node or a user: those have 1 to 64 letters, digits, '-', '_', '.' "
           "and '@', and \"ca\" is the authority.\n";
    return 2;
  }
  const auto written = create_certificates(directory, all);
  if (!written) {
    std::cerr << "quorate: " << written.error().message << "\n";
    return EXIT_FAILURE;
  }
  for (const auto& file : *written) out << file.string() << "\n";
  for (const Holder& holder : all) {
    const std::filesystem::path certificate =
        std::filesystem::path(directory) / (holder.name + ".crt");
    if (std::ranges::find(*written, certificate) == written->end())
      std::cerr << "quorate: " << certificate.string()
                << " is kept. To make a new one, delete it and its key.\n";
  }
  return EXIT_SUCCESS;
}

}  // namespace quorate
