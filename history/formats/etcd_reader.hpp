// Reads the JSON of etcd's robustness tests (tests/robustness/model), and marks what it uses.
#pragma once

#include <string>

#include "history/etcd_report.hpp"
#include "history/formats/porcupine.hpp"

namespace squall::history::formats {

[[nodiscard]] bool is_etcd_request(const Edn& input);

/// Adds the call to the report, unless it cannot affect or observe the store. Returns whether it
/// did. Throws BadInput.
bool read_etcd_call(const std::string& file,
                    const TimedOperation& timed,
                    const Edn& form,
                    etcd::Report& report);

/// Adds one form of a watch.json. Throws BadInput.
void read_etcd_watch(const std::string& file, const Edn& form, etcd::Report& report);

}  // namespace squall::history::formats
