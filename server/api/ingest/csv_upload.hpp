// Decides from the start of an upload of CSV how all of it is read.
#pragma once

#include "server/api/ingest/csv_chunks.hpp"

namespace quorate {

// Errors: those of CsvSurvey, and malformed_request for an empty file.
Result<CsvPlan> plan_csv_upload(const CsvStart& start, CsvOptions options, CsvTarget target);

// Returns the JSON of a CsvPreview.
Result<std::string> preview_csv_upload(const CsvPlan& plan, const CsvStart& start,
                                       const std::string& encoding);

}  // namespace quorate
