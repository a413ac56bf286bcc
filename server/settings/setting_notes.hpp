// What the processes of a cluster tell each other about settings, as PeerNotes. Plain values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "config/setting_scopes.hpp"

namespace quorate {

// A value from a node's flag, environment or file, without any password.
struct OwnSetting {
  std::string value;
  std::string source;
  bool operator==(const OwnSetting&) const = default;
};

// Each process sends it to all members every second, and when it changes.
struct SettingsReport {
  // Of the cluster's settings that are in effect there.
  std::uint64_t version = 0;
  std::map<std::string, OwnSetting> own = {};
  std::vector<SettingMistake> problems = {};
  // Members respond with a SecretCopy.
  std::vector<std::string> lacking_secrets = {};
  // Of the directory that backup-to names there, or the URL of its bucket. Empty if it is not
  // known.
  std::string directory_id = {};
  bool operator==(const SettingsReport&) const = default;
};

struct SecretCopy {
  std::string text;
};

// Asks whether the process could work with these values, in which the setting `name` has changed.
struct SettingTrial {
  std::uint64_t id = 0;
  std::string name;
  ClusterSettings::Values values;
  // The text of the secret that the new value names, if it does.
  std::string secret = {};
  // A file that the sender has put into the new backup directory, if there is one.
  std::string marker = {};
};

struct TrialVerdict {
  std::uint64_t id = 0;
  // Empty if it could.
  std::string refusal = {};
  // The process has another directory at that path.
  bool lacks_marker = false;
  // Of the new backup directory, if the process would use it.
  std::string directory_id = {};
};

using SettingNote = std::variant<SettingsReport, SecretCopy, SettingTrial, TrialVerdict>;

std::string encode_setting_note(const SettingNote& note);
// Returns nullopt for a damaged note, or an unknown kind. A later release may append fields.
std::optional<SettingNote> decode_setting_note(std::string_view bytes);

}  // namespace quorate
