#include "config/otel_variables.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <ranges>

#include "base/util/ascii.hpp"
#include "base/util/percent_encoding.hpp"
#include "config/setting_values.hpp"

namespace quorate {
namespace {

using OtelPairs = std::map<std::string, std::string>;

constexpr std::string_view kTracesPath = "/v1/traces";
constexpr std::uint64_t kLongestExportMs = 300'000;

struct OtelVariable {
  std::string name;
  // Empty if it is not set.
  std::string value;
};

class OtelEnvironment {
 public:
  explicit OtelEnvironment(const OtelPairs& variables) : variables_(variables) {}

  OtelVariable get(const std::string& name) const {
    const auto found = variables_.find(name);
    return {.name = name,
            .value = found == variables_.end() ? "" : std::string(trim_blanks(found->second))};
  }
  // The variable for traces wins over that for all signals.
  OtelVariable of_exporter(const std::string& option) const {
    const OtelVariable own = get("OTEL_EXPORTER_OTLP_TRACES_" + option);
    return own.value.empty() ? get("OTEL_EXPORTER_OTLP_" + option) : own;
  }
  void ignore(const OtelVariable& variable, const std::string& why) {
    warnings_.push_back(variable.name + " has no effect: " + why + ".");
  }
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  const OtelPairs& variables_;
  std::vector<std::string> warnings_;
};

// Returns nullopt for a wrong escape, and for a control character, which could end a header.
std::optional<std::string> unescape_baggage(std::string_view text) {
  const auto is_control = [](unsigned char byte) { return byte < ' ' || byte == 0x7F; };
  std::optional<std::string> plain = url_decoded(text);
  if (plain && std::ranges::any_of(*plain, is_control)) return std::nullopt;
  return plain;
}

// Parses NAME=VALUE,NAME=VALUE, as W3C Baggage writes it.
OtelPairs read_baggage(OtelEnvironment& environment, const OtelVariable& variable) {
  const auto is_of_token = [](char c) {
    return is_letter_or_digit(c) || std::string_view("!#$%&'*+-.^_`|~/").contains(c);
  };
  OtelPairs pairs;
  for (const auto part : std::views::split(variable.value, ',')) {
    const std::string_view pair = trim_blanks(std::string_view(part));
    if (pair.empty()) continue;
    const std::size_t equals = pair.find('=');
    const std::string_view name = trim_blanks(pair.substr(0, equals));
    const auto value = unescape_baggage(trim_blanks(pair.substr(equals + 1)));
    if (!pair.contains('=') || name.empty() || !std::ranges::all_of(name, is_of_token) || !value) {
      environment.ignore(variable,
                         "it must be NAME=VALUE,NAME=VALUE, with percent-encoded values that have "
                         "no control characters");
      return {};
    }
    pairs.insert_or_assign(std::string(name), *value);
  }
  return pairs;
}

std::string with_traces_path(const std::string& base) {
  const std::size_t query = std::min(base.find('?'), base.size());
  std::string url = base.substr(0, query);
  while (url.ends_with('/')) url.pop_back();
  if (!url.ends_with(kTracesPath)) url += kTracesPath;
  return url + base.substr(query);
}

// Returns "" if the variables ask for no traces.
std::string read_endpoint(OtelEnvironment& environment) {
  const OtelVariable endpoint = environment.of_exporter("ENDPOINT");
  const std::string exporters = to_lower(environment.get("OTEL_TRACES_EXPORTER").value);
  if (endpoint.value.empty() || (!exporters.empty() && !exporters.contains("otlp")) ||
      equal_ignoring_case(environment.get("OTEL_SDK_DISABLED").value, "true"))
    return {};
  if (const OtelVariable protocol = environment.of_exporter("PROTOCOL");
      equal_ignoring_case(protocol.value, "grpc")) {
    environment.ignore(endpoint, protocol.name +
                                     " is grpc, but traces are sent over HTTP. Give --trace-to the "
                                     "collector's port for HTTP, usually 4318");
    return {};
  }
  if (!endpoint.value.starts_with("http://") && !endpoint.value.starts_with("https://")) {
    environment.ignore(endpoint, "it must begin with http:// or https://");
    return {};
  }
  return endpoint.name.contains("_TRACES_") ? endpoint.value : with_traces_path(endpoint.value);
}

void read_transport(OtelEnvironment& environment, TraceOptions& options) {
  options.headers = read_baggage(environment, environment.of_exporter("HEADERS"));
  options.authorities = environment.of_exporter("CERTIFICATE").value;
  options.certificate = environment.of_exporter("CLIENT_CERTIFICATE").value;
  options.key = environment.of_exporter("CLIENT_KEY").value;
  if (const OtelVariable timeout = environment.of_exporter("TIMEOUT"); !timeout.value.empty()) {
    if (const auto ms = parse_number(timeout.value, 0, INT32_MAX)) {
      // 0 asks for no limit, but every wait has one.
      options.timeout =
          std::chrono::milliseconds(*ms == 0 ? kLongestExportMs : std::min(*ms, kLongestExportMs));
    } else {
      environment.ignore(timeout, "it must be a number of milliseconds");
    }
  }
  const OtelVariable compression = environment.of_exporter("COMPRESSION");
  const std::string method = to_lower(compression.value);
  options.uses_gzip = method == "gzip";
  if (!options.uses_gzip && !method.empty() && method != "none")
    environment.ignore(compression, "it must be gzip or none");
}

double read_sampler_ratio(OtelEnvironment& environment) {
  const OtelVariable argument = environment.get("OTEL_TRACES_SAMPLER_ARG");
  if (argument.value.empty()) return 1;
  const char* const end = argument.value.data() + argument.value.size();
  double ratio = -1;
  if (std::from_chars(argument.value.data(), end, ratio).ptr == end && ratio >= 0 && ratio <= 1)
    return ratio;
  environment.ignore(argument, "it must be a number from 0 to 1");
  return 1;
}

void read_sampler(OtelEnvironment& environment, TraceSampling& sampling) {
  constexpr std::string_view kParentBased = "parentbased_";
  const OtelVariable sampler = environment.get("OTEL_TRACES_SAMPLER");
  const std::string name =
      sampler.value.empty() ? "parentbased_always_on" : to_lower(sampler.value);
  const bool follows_parent = name.starts_with(kParentBased);
  const std::string root = name.substr(follows_parent ? kParentBased.size() : 0);
  if (root == "traceidratio") {
    sampling.ratio = read_sampler_ratio(environment);
  } else if (root == "always_on" || root == "always_off") {
    sampling.ratio = root == "always_on" ? 1 : 0;
    if (const OtelVariable argument = environment.get("OTEL_TRACES_SAMPLER_ARG");
        !argument.value.empty())
      environment.ignore(argument, "the sampler " + name + " has no argument");
  } else {
    environment.ignore(
        sampler,
        "it must be always_on, always_off or traceidratio, with or without parentbased_ before it");
    return;
  }
  sampling.follows_parent = follows_parent;
}

// Names the other variables of OpenTelemetry's specification that would change traces.
void warn_of_unsupported(OtelEnvironment& environment, const OtelPairs& variables) {
  constexpr std::array<std::string_view, 7> kPrefixes{"OTEL_BSP_",
                                                      "OTEL_SPAN_",
                                                      "OTEL_ATTRIBUTE_",
                                                      "OTEL_EVENT_",
                                                      "OTEL_LINK_",
                                                      "OTEL_CONFIG_FILE",
                                                      "OTEL_EXPERIMENTAL_CONFIG_FILE"};
  for (const std::string& name : std::views::keys(variables)) {
    const auto matches = [&name](std::string_view prefix) { return name.starts_with(prefix); };
    const OtelVariable variable = environment.get(name);
    if (!variable.value.empty() && std::ranges::any_of(kPrefixes, matches))
      environment.ignore(variable, "Quorate does not support it");
  }
  const OtelVariable propagators = environment.get("OTEL_PROPAGATORS");
  if (!propagators.value.empty() && !to_lower(propagators.value).contains("tracecontext"))
    environment.ignore(propagators, "Quorate always reads traceparent, and no other header");
}

}  // namespace

std::vector<std::string> apply_otel_variables(const std::map<std::string, std::string>& environment,
                                              TraceOptions& options) {
  OtelEnvironment otel(environment);
  options.to = options.to.empty() ? read_endpoint(otel) : with_traces_path(options.to);
  if (options.to.empty()) return otel.warnings();
  read_transport(otel, options);
  read_sampler(otel, options.sampling);
  warn_of_unsupported(otel, environment);
  options.resource = read_baggage(otel, otel.get("OTEL_RESOURCE_ATTRIBUTES"));
  if (const OtelVariable service = otel.get("OTEL_SERVICE_NAME"); !service.value.empty())
    options.resource.insert_or_assign("service.name", service.value);
  return otel.warnings();
}

}  // namespace quorate
