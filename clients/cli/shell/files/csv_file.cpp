#include "clients/cli/shell/files/csv_file.hpp"

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/json/json_writer.hpp"
#include "clients/cli/terminal/progress.hpp"
#include "common/csv/csv_survey.hpp"

namespace quorate {
namespace {

// JSON makes these bytes up to six times as many, and a server takes 16 MiB in one body.
constexpr BatchLimits kImportLimits{.rows = 5'000, .bytes = 2UL * 1024 * 1024};

std::string params_batch_of(const ParameterRows& rows) {
  std::string json;
  for (ParameterRowsReader reader(rows); reader.next();) {
    json += json.empty() ? "[" : ",[";
    for (const ValueView& value : reader.row()) {
      if (const auto* const text = std::get_if<std::string_view>(&value))
        append_json_string(json, *text);
      else
        append_json_value(json, to_value(value), IntegerStyle::number);
      json += ',';
    }
    json.back() = ']';
  }
  return json;
}

}  // namespace

CsvFile::CsvFile(std::string path, const std::string& encoding,
                 const std::atomic<bool>& is_cancelled)
    : path_(std::move(path)),
      text_options_{.encoding = encoding, .option = EncodingOption::flag},
      is_cancelled_(&is_cancelled),
      copy_(nullptr, [](std::FILE* file) { return std::fclose(file); }) {}

Result<CsvFile> CsvFile::open(const std::string& path, const std::string& encoding,
                              const std::atomic<bool>& is_cancelled) {
  CsvFile file(path, encoding, is_cancelled);
  if (auto opened = file.rewind(); !opened) return fail(opened);
  std::error_code unknown;
  if (std::filesystem::is_other(path, unknown)) {
    if (auto copied = file.copy_pipe(); !copied) return fail(copied);
  }
  file.size_ = std::filesystem::file_size(file.path_, unknown);
  return file;
}

Result<void> CsvFile::copy_pipe() {
  copy_.reset(std::tmpfile());
  while (copy_) {
    const Result<std::string_view> text = read();
    if (!text) return fail(text);
    if (std::fwrite(text->data(), 1, text->size(), copy_.get()) != text->size()) break;
    if (!text->empty()) continue;
    if (std::fflush(copy_.get()) != 0) break;
    path_ = "/proc/self/fd/" + std::to_string(fileno(copy_.get()));
    text_options_ = {};
    return rewind();
  }
  return fail(ErrorCode::io_error, "Cannot copy " + path_ + " to a temporary file: " +
                                       std::generic_category().message(errno) + ".");
}

Result<void> CsvFile::rewind() {
  Result<TextFile> text = TextFile::open(path_, text_options_);
  if (!text) return fail(text);
  text_.emplace(std::move(*text));
  text_->give_up_when(*is_cancelled_);
  return {};
}

Result<std::string_view> CsvFile::read() {
  Result<std::string_view> text = text_->read();
  if (!text && text.error().reason == ErrorReason::cancelled)
    text.error().message = "The import was cancelled.";
  return text;
}

Result<CsvPlan> CsvFile::plan(const CsvOptions& options, const CsvTarget& target) {
  CsvSurvey survey(options, target);
  Progress progress("checking", size_);
  while (true) {
    const Result<std::string_view> text = read();
    if (!text) return fail(text);
    if (auto added = survey.add(*text); !added) return fail(added);
    if (text->empty()) return survey.plan();
    progress.show(text_->bytes_read());
  }
}

Result<void> CsvFile::feed_loader() {
  const Result<std::string_view> text = read();
  if (!text) return fail(text);
  loader_->add(*text);
  return {};
}

Result<ImportPrefix> CsvFile::start_rows(const CsvPlan& plan, std::uint64_t skip_rows) {
  loader_.emplace(plan, CsvLoader::Options{
                            .limits = kImportLimits, .skip_rows = skip_rows, .has_digest = true});
  if (auto rewound = rewind(); !rewound) return fail(rewound);
  while (true) {
    const Result<bool> skipped = loader_->skip();
    if (!skipped) return fail(skipped);
    if (*skipped) return loader_->prefix();
    if (auto fed = feed_loader(); !fed) return fail(fed);
  }
}

Result<ImportBatch> CsvFile::next_batch() {
  while (true) {
    Result<std::optional<RowBatch>> batch = loader_->take();
    if (!batch) return fail(batch);
    if (*batch || loader_->is_over()) {
      ImportBatch next{.batch = std::move(*batch).value_or(RowBatch()),
                       .prefix = loader_->prefix(),
                       .bytes_read = text_->bytes_read()};
      next.json = params_batch_of(next.batch.rows);
      return next;
    }
    if (auto fed = feed_loader(); !fed) return fail(fed);
  }
}

}  // namespace quorate
