#include "server/settings/secret_files.hpp"

#include <mutex>

#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"
#include "base/files/small_files.hpp"
#include "base/secrets/secrets.hpp"
#include "base/text/text_file.hpp"

namespace quorate {
namespace {

constexpr std::string_view kSecretNamePrefix = "secret:";
constexpr std::size_t kSecretNameDigits = 32;

std::optional<std::string> read_secret_file(const std::filesystem::path& path) {
  const File file(path, O_RDONLY);
  std::string text;
  if (!file.is_open() || !read_at(file, 0, SecretFiles::kMaxBytes + 1, text)) return std::nullopt;
  return text;
}

}  // namespace

SecretFiles::SecretFiles(std::span<const NodeConfig> nodes) {
  for (const NodeConfig& node : nodes)
    directories_.emplace_back((node.witness ? node.log : node.database) + "-secrets");
}

std::string SecretFiles::name_of(std::string_view text) {
  return std::string(kSecretNamePrefix) + secret_digest(text).substr(0, kSecretNameDigits);
}

bool SecretFiles::is_name(std::string_view value) {
  return value.starts_with(kSecretNamePrefix) &&
         value.size() == kSecretNamePrefix.size() + kSecretNameDigits &&
         value.find_first_not_of("0123456789abcdef", kSecretNamePrefix.size()) ==
             std::string_view::npos;
}

std::vector<std::filesystem::path> SecretFiles::files_of(std::string_view name) const {
  std::vector<std::filesystem::path> files;
  if (!is_name(name)) return files;
  for (const std::filesystem::path& directory : directories_)
    files.push_back(directory / (std::string(name.substr(kSecretNamePrefix.size())) + ".key"));
  return files;
}

Result<std::string> SecretFiles::add(std::string_view text) const {
  if (text.size() > kMaxBytes)
    return fail(ErrorCode::limit_exceeded,
                "The file of a setting may have at most " + std::to_string(kMaxBytes) + " bytes.");
  static std::mutex writing;
  const std::lock_guard lock(writing);
  std::string name = name_of(text);
  for (const std::filesystem::path& file : files_of(name)) {
    const std::optional<std::string> present = read_secret_file(file);
    if (present == text) continue;
    if (const std::error_code error = create_durable_directories(file.parent_path()))
      return fail(ErrorCode::io_error,
                  "Cannot create " + file.parent_path().string() + ": " + error.message() + ".");
    if (auto written = present ? replace_small_file(file, text) : write_new_file(file, text);
        !written)
      return fail(written);
  }
  return name;
}

Result<std::string> SecretFiles::add_file(const std::filesystem::path& path) const {
  const Result<std::string> text = read_text_file(path, kMaxBytes);
  return text ? add(*text) : text;
}

void SecretFiles::remove(std::string_view name) const {
  std::error_code ignored;
  for (const std::filesystem::path& file : files_of(name)) std::filesystem::remove(file, ignored);
}

std::optional<SecretFiles::Found> SecretFiles::find(std::string_view name) const {
  for (const std::filesystem::path& file : files_of(name)) {
    std::optional<std::string> text = read_secret_file(file);
    if (text && name_of(*text) == name) return Found{.path = file, .text = std::move(*text)};
  }
  return std::nullopt;
}

}  // namespace quorate
