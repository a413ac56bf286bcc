#include "server/settings/setting_notes.hpp"

#include "base/data/bytes.hpp"

namespace quorate {
namespace {

void put_note_texts(Encoder& out, std::initializer_list<std::string_view> texts) {
  for (const std::string_view text : texts) out.put(text);
}

void put_note(Encoder& out, const SettingsReport& report) {
  out.put(report.version);
  // This field is not used.
  put_note_texts(out, {""});
  out.put(static_cast<std::uint32_t>(report.own.size()));
  for (const auto& [name, own] : report.own) put_note_texts(out, {name, own.value, own.source});
  out.put(static_cast<std::uint32_t>(report.problems.size()));
  for (const SettingMistake& each : report.problems) put_note_texts(out, {each.name, each.detail});
  out.put(static_cast<std::uint32_t>(report.lacking_secrets.size()));
  for (const std::string& name : report.lacking_secrets) put_note_texts(out, {name});
  put_note_texts(out, {report.directory_id});
}

void put_note(Encoder& out, const SecretCopy& copy) {
  put_note_texts(out, {copy.text});
}

void put_note(Encoder& out, const SettingTrial& trial) {
  out.put(trial.id);
  put_note_texts(out, {trial.name, trial.secret, trial.marker});
  out.put(static_cast<std::uint32_t>(trial.values.size()));
  for (const auto& [name, value] : trial.values) put_note_texts(out, {name, value});
}

void put_note(Encoder& out, const TrialVerdict& verdict) {
  out.put(verdict.id);
  put_note_texts(out, {verdict.refusal});
  out.put(static_cast<std::uint8_t>(verdict.lacks_marker));
  put_note_texts(out, {verdict.directory_id});
}

SettingsReport get_settings_report(Decoder& in) {
  SettingsReport report{.version = in.get<std::uint64_t>()};
  std::ignore = in.get_view();
  for (auto left = in.get_count(sizeof(std::uint32_t)); left != 0; --left) {
    OwnSetting& own = report.own[in.get_string()];
    own = {.value = in.get_string(), .source = in.get_string()};
  }
  for (auto left = in.get_count(sizeof(std::uint32_t)); left != 0; --left)
    report.problems.push_back({.name = in.get_string(), .detail = in.get_string()});
  for (auto left = in.get_count(sizeof(std::uint32_t)); left != 0; --left)
    report.lacking_secrets.push_back(in.get_string());
  if (!in.at_end()) report.directory_id = in.get_string();
  return report;
}

SettingTrial get_setting_trial(Decoder& in) {
  SettingTrial trial{.id = in.get<std::uint64_t>(),
                     .name = in.get_string(),
                     .values = {},
                     .secret = in.get_string(),
                     .marker = in.get_string()};
  for (auto left = in.get_count(sizeof(std::uint32_t)); left != 0; --left) {
    std::string& value = trial.values[in.get_string()];
    value = in.get_string();
  }
  return trial;
}

TrialVerdict get_trial_verdict(Decoder& in) {
  TrialVerdict verdict{
      .id = in.get<std::uint64_t>(), .refusal = in.get_string(), .lacks_marker = in.get_bool()};
  if (!in.at_end()) verdict.directory_id = in.get_string();
  return verdict;
}

}  // namespace

std::string encode_setting_note(const SettingNote& note) {
  Encoder out;
  out.put(static_cast<std::uint8_t>(note.index()));
  std::visit([&out](const auto& each) { put_note(out, each); }, note);
  return out.take();
}

std::optional<SettingNote> decode_setting_note(std::string_view bytes) {
  Decoder in(bytes);
  SettingNote note;
  // The kind is the index in SettingNote.
  switch (in.get<std::uint8_t>()) {
    case 0: note = get_settings_report(in); break;
    case 1: note = SecretCopy{in.get_string()}; break;
    case 2: note = get_setting_trial(in); break;
    case 3: note = get_trial_verdict(in); break;
    default: in.refuse();
  }
  if (in.failed()) return std::nullopt;
  return note;
}

}  // namespace quorate
