// Reads an upload whose lines are JSON.
#pragma once

#include <deque>
#include <memory>

#include "server/api/ingest/ingest_reader.hpp"
#include "server/api/ingest/json_records.hpp"
#include "server/api/ingest/upload_text.hpp"
#include "server/api/line_reader.hpp"
#include "server/json/json_reader.hpp"
#include "server/json/parameter_rows_json.hpp"

namespace quorate {

class NdjsonChunks final : public IngestReader {
 public:
  struct Limits {
    BatchLimits chunk;
    JsonLimits json;
    // What no transaction may exceed.
    ParameterRowsLimits rows;
    std::size_t statements = 0;
  };

  NdjsonChunks(std::unique_ptr<UploadText> text, RecordTarget target, const Limits& limits);

  Result<std::optional<IngestChunk>> take() override;
  bool is_over() const override { return input_.is_over() && rows() == 0 && held_.empty(); }
  bool is_ready() override { return input_.is_ready(); }
  boost::asio::awaitable<Result<void>> read() override;
  std::optional<std::vector<std::string>> notes() const override;

 private:
  // Lines for a statement go to the builder, which needs no tree: arrays always, and objects until
  // one has a nested value or other keys.
  enum class Form : std::uint8_t { unknown, arrays, flat_objects, records };

  std::size_t rows() const { return lines_.size() + records_.rows(); }
  bool is_full() const;
  Result<void> add_line(std::string_view line, char first);
  Result<void> add_parameters(std::string_view line);
  Result<void> add_flat_object(std::string_view line);
  Result<void> pass_flat_objects(ParameterRows rows);
  Result<void> add_record(std::string_view line);
  // Leaves the line to the caller if records_.is_undecided().
  Result<void> try_record(std::string_view line, std::uint64_t number);
  void learn_from(std::string_view line);
  Result<void> add_held_line();

  const std::unique_ptr<UploadText> text_;
  LineReader input_;
  Limits limits_;
  const std::string sql_;
  Form form_;
  ParameterRowsBuilder builder_;
  // Line numbers of the rows in the builder.
  std::vector<std::uint64_t> lines_;
  JsonRecords records_;
  // From a line with a value that has two readings, up to one that decides, or a chunk's worth.
  struct HeldLine {
    std::uint64_t number = 0;
    std::string text;
  };
  std::deque<HeldLine> held_;
  std::size_t held_bytes_ = 0;
};

}  // namespace quorate
