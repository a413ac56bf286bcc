#include "core/wire/command_codec.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "core/commands/command.hpp"
#include "core/wire/transaction_codec.hpp"

namespace quorate {
namespace {

// Each command has a spell(), which passes its arguments to `out`, a function that reads them, and
// a line in kCommandFormats. An argument is a Value, or a view or step that stands for a BLOB.
// A reader may move from the arguments only if it succeeds.
using DecodedCommand = std::optional<Command::Body>;

template <typename Type>
Type* argument_at(std::vector<Value>& arguments, std::size_t place) {
  return place < arguments.size() ? std::get_if<Type>(&arguments[place]) : nullptr;
}

void spell(auto& out, const SettingsCommand& command) {
  out(Value(Blob{encode(command.wanted)}));
}

DecodedCommand read_settings_command(std::vector<Value>& arguments) {
  const Blob* const blob = argument_at<Blob>(arguments, 0);
  if (blob == nullptr) return std::nullopt;
  std::optional<HistorySettings> wanted = decode_history_settings(blob->bytes);
  if (!wanted) return std::nullopt;
  return SettingsCommand{std::move(*wanted)};
}

void spell(auto& out, const NoteCommand& command) {
  if (!command.value) return out(Value(command.key), Value(Null{}));
  out(Value(command.key), std::string_view(*command.value));
}

DecodedCommand read_note_command(std::vector<Value>& arguments) {
  auto* const key = argument_at<std::string>(arguments, 0);
  if (key == nullptr) return std::nullopt;
  NoteCommand command{.key = std::move(*key)};
  if (Blob* const value = argument_at<Blob>(arguments, 1)) command.value = std::move(value->bytes);
  return command;
}

void spell(auto& out, const UndoCommand& command) {
  Encoder bytes;
  bytes.put(command.options.is_dry_run);
  bytes.put(command.options.skips_conflicts);
  const UndoTarget& target = command.target;
  bytes.put(std::string_view(target.transaction_id));
  bytes.put(target.place.index);
  bytes.put(target.place.part);
  bytes.put(target.searched_through);
  bytes.put(target.is_before_restore);
  for (const auto& [name, table] : target.definitions.tables) {
    bytes.put(std::string_view(name));
    bytes.put(table.count);
    bytes.put(table.was_gone);
  }
  const Value first = Blob{bytes.take()};
  if (!command.options.trusts_keys) return out(first);
  out(first, Value(std::int64_t{1}));
}

DecodedCommand read_undo_command(std::vector<Value>& arguments) {
  const Blob* const first = argument_at<Blob>(arguments, 0);
  if (first == nullptr || arguments.size() > 2) return std::nullopt;
  Decoder in(first->bytes);
  UndoCommand command{.options = {.is_dry_run = in.get_bool(),
                                  .skips_conflicts = in.get_bool(),
                                  .trusts_keys = arguments.size() == 2}};
  command.target = {.transaction_id = in.get_string(),
                    .place = {.index = in.get<std::uint64_t>(), .part = in.get<std::uint32_t>()},
                    .searched_through = in.get<std::uint64_t>(),
                    .is_before_restore = in.get_bool()};
  while (!in.at_end() && !in.failed()) {
    LaterDefinitions::Table& table = command.target.definitions.tables[in.get_string()];
    table = {.count = in.get<std::uint64_t>(), .was_gone = in.get_bool()};
  }
  if (in.failed() || !in.at_end()) return std::nullopt;
  return command;
}

void spell(auto& out, const PageStep& step) {
  out(step);
}

DecodedCommand read_page_command(std::vector<Value>& arguments) {
  const Blob* const blob = argument_at<Blob>(arguments, 0);
  if (blob == nullptr) return std::nullopt;
  Result<PageStep> step = decode_page_step(blob->bytes);
  if (!step) return std::nullopt;
  return std::move(*step);
}

void spell(auto& out, const volume::VolumeStep& step) {
  out(step);
}

DecodedCommand read_volume_command(std::vector<Value>& arguments) {
  const Blob* const blob = argument_at<Blob>(arguments, 0);
  if (blob == nullptr) return std::nullopt;
  Result<volume::VolumeStep> step = volume::decode_volume_step(blob->bytes);
  if (!step) return std::nullopt;
  return std::move(*step);
}

void spell(auto& out, const UnreadableCommand& command) {
  out.verbatim(command.arguments);
}

struct CommandFormat {
  std::string_view name;
  DecodedCommand (*read)(std::vector<Value>& arguments);
  UnreadableCommand::Topic topic = UnreadableCommand::Topic::other;
};

// In the order of Command::Body, which ends with UnreadableCommand.
constexpr auto kCommandFormats = std::to_array<CommandFormat>({
    {"set_history", read_settings_command, UnreadableCommand::Topic::history},
    {"set_history_note", read_note_command, UnreadableCommand::Topic::history},
    {"undo", read_undo_command},
    {"write_pages", read_page_command, UnreadableCommand::Topic::pages},
    {"write_volume", read_volume_command},
});
static_assert(kCommandFormats.size() + 1 == std::variant_size_v<Command::Body>);

// Writes arguments as positional parameters, without first copying large ones into a Value.
class ArgumentWriter {
 public:
  explicit ArgumentWriter(Encoder& out) : out_(out) {}

  void operator()(const auto&... arguments) {
    constexpr std::uint32_t kNamedArguments = 0;
    out_.put(static_cast<std::uint32_t>(sizeof...(arguments)));
    (write(arguments), ...);
    out_.put(kNamedArguments);
  }
  void verbatim(const Parameters& arguments) { put(out_, arguments); }

 private:
  // The index of Blob in Value.
  static constexpr std::uint8_t kBlobTag = 4;

  void write(const Value& value) { out_.put(value); }
  void write(std::string_view blob) {
    out_.put(kBlobTag);
    out_.put(blob);
  }
  void write(const PageStep& step) {
    out_.put(kBlobTag);
    out_.put(static_cast<std::uint32_t>(page_step_bytes(step)));
    put_page_step(out_, step);
  }
  void write(const volume::VolumeStep& step) { write(std::string_view(encode(step))); }

  Encoder& out_;
};

class ArgumentCounter {
 public:
  void operator()(const auto&... arguments) { (count(arguments), ...); }
  void verbatim(const Parameters& arguments) { bytes_ += parameter_bytes(arguments); }
  std::size_t bytes() const { return bytes_; }

 private:
  void count(const Value& value) { bytes_ += size_of(value); }
  void count(std::string_view blob) { bytes_ += sizeof(Value) + blob.size(); }
  void count(const PageStep& step) { bytes_ += sizeof(Value) + page_step_bytes(step); }
  void count(const volume::VolumeStep& step) {
    bytes_ += sizeof(step);
    if (const auto* const commit = std::get_if<volume::CommitStep>(&step.action)) {
      for (const volume::Change& change : commit->changes)
        bytes_ += sizeof(change) + change_bytes(change);
    }
  }

  std::size_t bytes_ = 0;
};

}  // namespace

void put_command(Encoder& out, const Command& command) {
  out.put(command_name(command));
  ArgumentWriter writer(out);
  std::visit([&writer](const auto& body) { spell(writer, body); }, command.body);
}

std::shared_ptr<const Command> decode_command(std::string name, Parameters arguments) {
  const auto* const format = std::ranges::find(kCommandFormats, name, &CommandFormat::name);
  const bool is_known = format != kCommandFormats.end();
  DecodedCommand body = is_known ? format->read(arguments.positional) : std::nullopt;
  if (!body) {
    body.emplace(
        UnreadableCommand{.topic = is_known ? format->topic : UnreadableCommand::Topic::other,
                          .name = std::move(name),
                          .arguments = std::move(arguments)});
  }
  return std::make_shared<const Command>(Command{std::move(*body)});
}

std::string_view command_name(const Command& command) {
  if (const auto* const unreadable = std::get_if<UnreadableCommand>(&command.body))
    return unreadable->name;
  return kCommandFormats.at(command.body.index()).name;
}

std::size_t command_bytes(const Command& command) {
  ArgumentCounter counter;
  std::visit([&counter](const auto& body) { spell(counter, body); }, command.body);
  return command_name(command).size() + counter.bytes();
}

}  // namespace quorate
