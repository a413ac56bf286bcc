// `quorate volume ls`
#include <fmt/chrono.h>
#include <sys/stat.h>

#include <iostream>

#include "clients/volume/cli/volume_call.hpp"
#include "clients/volume/copy/patient_link.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

std::string listed_mode(std::uint32_t mode) {
  std::string text = "-rwxrwxrwx";
  for (std::size_t i = 1; i < text.size(); ++i) {
    if ((mode & (01000U >> i)) == 0) text[i] = '-';
  }
  if (!S_ISREG(mode)) text[0] = S_ISDIR(mode) ? 'd' : 'l';
  if ((mode & S_ISUID) != 0) text[3] = text[3] == 'x' ? 's' : 'S';
  if ((mode & S_ISGID) != 0) text[6] = text[6] == 'x' ? 's' : 'S';
  if ((mode & S_ISVTX) != 0) text[9] = text[9] == 'x' ? 't' : 'T';
  return text;
}

bool print_listed_file(const std::string& name, const InodeRow& row) {
  const std::time_t seconds = row.modified_ns / std::nano::den;
  std::cout << fmt::format("{} {:>13} {:%FT%TZ} {}{}\n", listed_mode(row.mode), row.size,
                           fmt::gmtime(seconds), escaped_name(name),
                           S_ISLNK(row.mode) ? " -> " + escaped_name(row.target) : "");
  return std::cout.good();
}

}  // namespace

Result<void> list_files(VolumeCall& call, const FoundVolume& volume) {
  PatientLink link(call.server.cluster(), volume.address);
  const Result<InodeRow> found = link.find(call.path);
  if (!found) return fail(found);
  if (found->id == 0)
    return fail(ErrorCode::not_found, call.name + " has no " + escaped_name(call.path) + ".");
  if (S_ISDIR(found->mode)) return link.list({.directory = found->id}, print_listed_file);
  print_listed_file(call.path, *found);
  return {};
}

}  // namespace quorate::volume
