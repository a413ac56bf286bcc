// Limits what requests may ask for. They are the same for every database.
#pragma once

#include "config/history_options.hpp"
#include "config/http_options.hpp"
#include "core/cluster/cluster_config.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

struct ApiLimits {
  CoreLimits core;
  JsonLimits json;
  HttpLimits http;
  HistoryOptions history;
};

}  // namespace quorate
