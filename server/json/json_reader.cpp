#include "server/json/json_reader.hpp"

#include <algorithm>
#include <boost/json/basic_parser_impl.hpp>
// The implementation of Boost.JSON, which only this file uses.
#include <boost/json/src.hpp>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <utility>

#include "server/json/json_fault.hpp"

namespace quorate {

namespace {

// Every number that is no longer than this keeps all its digits in an integer or a double.
constexpr std::size_t kExactDigits = 15;

namespace json = boost::json;

// Receives the parser's events and builds a JsonValue. A handler returns false to stop the parser;
// error_ then has the reason.
class Builder {
 public:
  using Code = boost::system::error_code;
  // Disables the parser's own limits: the size of the text is limited elsewhere.
  // NOLINTBEGIN(readability-identifier-naming): the parser looks for these names
  static constexpr std::size_t max_object_size = std::numeric_limits<std::size_t>::max();
  static constexpr std::size_t max_array_size = std::numeric_limits<std::size_t>::max();
  static constexpr std::size_t max_key_size = std::numeric_limits<std::size_t>::max();
  static constexpr std::size_t max_string_size = std::numeric_limits<std::size_t>::max();
  // NOLINTEND(readability-identifier-naming)

  Builder(const JsonLimits& limits, const JsonRowsMember& rows)
      : limits_(limits), rows_member_(rows) {}
  Builder(const JsonLimits& limits, ParameterRowsBuilder& rows) : limits_(limits), rows_(&rows) {}

  std::optional<Error>& error() { return error_; }
  JsonValue take() { return std::move(root_); }

  bool on_document_begin(Code&) { return true; }
  bool on_document_end(Code&) { return true; }
  bool on_null(Code& code) {
    if (rows_ == nullptr) return add<JsonValue::Null>(code) != nullptr;
    rows_->null();
    return true;
  }
  bool on_bool(bool value, Code& code) {
    if (rows_ == nullptr) return add<bool>(code, value) != nullptr;
    rows_->boolean(value);
    return true;
  }
  // The parser only finds where a number ends. number() converts it, so that integers are exact and
  // reals are correctly rounded.
  bool on_number_part(std::string_view part, Code&) { return keep(part); }
  bool on_int64(std::int64_t, std::string_view end, Code& code) { return number(whole(end), code); }
  bool on_uint64(std::uint64_t, std::string_view end, Code& code) {
    return number(whole(end), code);
  }
  bool on_double(double, std::string_view end, Code& code) { return number(whole(end), code); }
  bool on_string_part(std::string_view part, std::size_t, Code&) { return keep(part); }
  bool on_string(std::string_view end, std::size_t, Code& code) {
    const std::string_view text = whole(end);
    if (rows_ == nullptr) return add<std::string>(code, text) != nullptr;
    rows_->string(text);
    return true;
  }
  bool on_key_part(std::string_view part, std::size_t, Code&) { return keep(part); }
  bool on_key(std::string_view end, std::size_t, Code&) {
    const std::string_view name = whole(end);
    if (rows_ != nullptr) {
      rows_->key(name);
    } else {
      auto* object = open_.back()->as<JsonValue::Object>();
      make_room(*object);
      object->emplace_back().name = name;
    }
    return true;
  }
  bool on_object_begin(Code& code) {
    if (rows_ == nullptr) return open<JsonValue::Object>(code);
    rows_->start_object();
    return check_depth(code);
  }
  bool on_object_end(std::size_t, Code& code) {
    if (rows_ == nullptr)
      return check_unique_names(*open_.back()->as<JsonValue::Object>(), code) && close();
    rows_->end_object();
    return true;
  }
  bool on_array_begin(Code& code) {
    if (rows_ == nullptr) return is_rows_member() ? open_rows(code) : open<JsonValue::Array>(code);
    rows_->start_array();
    return check_depth(code);
  }
  bool on_array_end(std::size_t, Code&) {
    if (rows_ == nullptr) return close();
    if (rows_->depth() == 0) return close_rows();
    rows_->end_array();
    return true;
  }
  // The parser rejects comments, but requires these handlers.
  bool on_comment_part(std::string_view, Code&) { return true; }
  bool on_comment(std::string_view, Code&) { return true; }

 private:
  // Most arrays and objects have no more elements than this.
  static constexpr std::size_t kFewElements = 4;
  // Most documents have no more values than this.
  static constexpr std::size_t kFewValues = 64;

  bool refuse(Code& code, std::string message, ErrorCode error = ErrorCode::malformed_request) {
    error_ = Error{.code = error, .message = std::move(message)};
    // Any error code stops the parser.
    code = json::error::exception;
    return false;
  }

  bool keep(std::string_view part) {
    parts_ += part;
    return true;
  }

  // Returns the complete string, name or number that ends with `end`; valid until the next call.
  std::string_view whole(std::string_view end) {
    if (parts_.empty()) return end;
    joined_.swap(parts_);
    parts_.clear();
    return joined_ += end;
  }

  bool number(std::string_view text, Code& code) {
    if (limits_.keeps_digits && rows_ == nullptr && text.size() > kExactDigits)
      return add<JsonNumber>(code, std::string(text)) != nullptr;
    if (std::ranges::any_of(text, [](char c) { return c == '.' || c == 'e' || c == 'E'; })) {
      const double value = std::strtod(std::string(text).c_str(), nullptr);
      if (std::isinf(value)) return refuse(code, "The number " + shown(text) + " is too large.");
      if (rows_ == nullptr) return add<double>(code, value) != nullptr;
      rows_->real(value);
      return true;
    }
    std::int64_t value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc{}) return refuse_integer(code, text);
    if (rows_ == nullptr) return add<std::int64_t>(code, value) != nullptr;
    rows_->integer(value);
    return true;
  }

  static std::string shown(std::string_view digits) {
    constexpr std::size_t kShown = 40;
    return std::string(digits.substr(0, kShown)) + (digits.size() > kShown ? "..." : "");
  }

  bool refuse_integer(Code& code, std::string_view digits) {
    return refuse(code,
                  "The integer " + shown(digits) +
                      " does not fit into a signed 64-bit integer. Send it as a string, or as a "
                      "number with a fraction or an exponent if it may be rounded.");
  }

  // Returns where the next value belongs. Pointers in open_ stay valid because a container does not
  // grow while one of its elements is open.
  JsonValue& next_place() {
    if (open_.empty()) return root_;
    if (auto* array = open_.back()->as<JsonValue::Array>()) {
      make_room(*array);
      return array->emplace_back();
    }
    return open_.back()->as<JsonValue::Object>()->back().value;
  }

  // Reserves room for a few elements, except in a large document, which might consist of millions
  // of arrays with one element each.
  template <typename Elements>
  void make_room(Elements& elements) const {
    if (elements.empty() && values_ <= kFewValues) elements.reserve(kFewElements);
  }

  // Returns nullptr if there are too many values.
  template <typename T, typename... Arguments>
  JsonValue* add(Code& code, Arguments&&... arguments) {
    if (++values_ > limits_.values) {
      refuse(code,
             "The body contains more than " + std::to_string(limits_.values) + " JSON values.",
             ErrorCode::limit_exceeded);
      return nullptr;
    }
    JsonValue& place = next_place();
    place.data.emplace<T>(std::forward<Arguments>(arguments)...);
    return &place;
  }

  template <typename T>
  bool open(Code& code) {
    JsonValue* const container = add<T>(code);
    if (container == nullptr) return false;
    make_room(open_);
    open_.push_back(container);
    return check_depth(code);
  }

  bool close() {
    open_.pop_back();
    return true;
  }

  bool is_rows_member() const {
    if (open_.empty() || rows_member_.name.empty()) return false;
    const auto* object = open_.back()->as<JsonValue::Object>();
    return object != nullptr && object->back().name == rows_member_.name;
  }

  bool open_rows(Code& code) {
    if (!open<JsonValue::Rows>(code)) return false;
    rows_ = &own_rows_.emplace(rows_member_.limits);
    return true;
  }

  bool close_rows() {
    auto rows = std::make_shared<JsonRows>();
    rows->failure = rows_->failure();
    if (!rows->failure) rows->rows = rows_->take();
    rows_ = nullptr;
    open_.back()->data = JsonValue::Rows(std::move(rows));
    return close();
  }

  bool check_depth(Code& code) {
    if (open_.size() + (rows_ == nullptr ? 0 : rows_->depth()) <= limits_.depth) return true;
    return refuse(code,
                  "The body nests arrays and objects deeper than " + std::to_string(limits_.depth) +
                      " levels.",
                  ErrorCode::limit_exceeded);
  }

  bool check_unique_names(const JsonValue::Object& object, Code& code) {
    const std::optional<std::string_view> twice = find_repeated(object);
    if (!twice) return true;
    return refuse(code,
                  "The name \"" + std::string(*twice) + "\" is given twice in one JSON object.");
  }

  std::optional<std::string_view> find_repeated(const JsonValue::Object& object) {
    // For so few names, comparing every pair is faster than sorting.
    if (object.size() <= kFewElements) {
      for (auto later = object.begin(); later != object.end(); ++later) {
        for (auto earlier = object.begin(); earlier != later; ++earlier) {
          if (earlier->name == later->name) return later->name;
        }
      }
      return std::nullopt;
    }
    names_.clear();
    for (const JsonMember& member : object) names_.emplace_back(member.name);
    std::ranges::sort(names_);
    const auto twice = std::ranges::adjacent_find(names_);
    return twice == names_.end() ? std::nullopt : std::optional(*twice);
  }

  const JsonLimits& limits_;
  const JsonRowsMember rows_member_ = {};
  // Receives the events while rows of parameters are being read; otherwise nullptr.
  ParameterRowsBuilder* rows_ = nullptr;
  std::optional<ParameterRowsBuilder> own_rows_;
  JsonValue root_;
  // Arrays and objects that are still open, innermost last.
  std::vector<JsonValue*> open_;
  // Earlier parts of the string, name or number being read, if it arrives in parts.
  std::string parts_;
  // Storage for the last result of whole() that had parts.
  std::string joined_;
  // Scratch space for find_repeated().
  std::vector<std::string_view> names_;
  std::size_t values_ = 0;
  std::optional<Error> error_;
};

class Reading {
 public:
  // `arguments` are passed to the Builder after the limits.
  template <typename... Arguments>
  Reading(std::string_view text, const JsonLimits& limits, Arguments&&... arguments)
      : text_(text), parser_(options(limits), limits, std::forward<Arguments>(arguments)...) {
    // RFC 8259 §8.1 lets a parser ignore a byte order mark.
    if (text_.starts_with("\xEF\xBB\xBF")) text_.remove_prefix(3);
  }

  bool read(std::size_t bytes) {
    const std::string_view part = text_.substr(read_, bytes);
    const bool has_more = read_ + part.size() < text_.size();
    const std::size_t used = parser_.write_some(has_more, part.data(), part.size(), code_);
    read_ += used;
    if (!code_ && used < part.size()) code_ = json::error::extra_data;
    return has_more && !code_;
  }

  std::size_t bytes_read() const { return read_; }

  Result<JsonValue> take() {
    if (parser_.handler().error()) return std::unexpected(std::move(*parser_.handler().error()));
    if (!code_) return parser_.handler().take();
    return fail(ErrorCode::malformed_request, describe_json_fault(text_, read_, code_.message()));
  }

 private:
  static json::parse_options options(const JsonLimits& limits) {
    json::parse_options options;
    options.numbers = json::number_precision::none;
    // One level more than the Builder allows, so that the Builder rejects the body first, with a
    // better message.
    options.max_depth = limits.depth + 1;
    return options;
  }

  std::string_view text_;
  json::basic_parser<Builder> parser_;
  std::size_t read_ = 0;
  boost::system::error_code code_;
};

}  // namespace

Result<JsonValue> read_json(std::string_view text, const JsonLimits& limits,
                            const JsonRowsMember& rows) {
  Reading reading(text, limits, rows);
  reading.read(text.size());
  return reading.take();
}

std::size_t leading_json_bytes(std::string_view text) {
  const JsonLimits limits;
  Reading reading(text, limits, JsonRowsMember{});
  reading.read(text.size());
  return reading.bytes_read();
}

Result<void> read_json_row(std::string_view text, const JsonLimits& limits,
                           ParameterRowsBuilder& rows) {
  Reading reading(text, limits, rows);
  reading.read(text.size());
  const Result<JsonValue> read = reading.take();
  if (!read) return fail(read);
  return {};
}

struct IncrementalJsonReader::Impl : Reading {
  using Reading::Reading;
};

IncrementalJsonReader::IncrementalJsonReader(std::string_view text, const JsonLimits& limits,
                                             const JsonRowsMember& rows)
    : impl_(std::make_unique<Impl>(text, limits, rows)) {}

IncrementalJsonReader::~IncrementalJsonReader() = default;

bool IncrementalJsonReader::read(std::size_t bytes) {
  return impl_->read(bytes);
}

Result<JsonValue> IncrementalJsonReader::take() {
  return impl_->take();
}

}  // namespace quorate
