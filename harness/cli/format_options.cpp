#include "harness/cli/format_options.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "harness/jobs/check/history_mapping.hpp"
#include "harness/support/failure.hpp"
#include "history/text_input.hpp"

namespace squall::harness::cli {

namespace formats = history::formats;

void add_format_options(CLI::App& command, FormatOptions& options) {
    command.add_option(
        "--format",
        options.format,
        "jsonl, jepsen-edn, jepsen-json, knossos-edn, porcupine-kv, porcupine-json, jepsen-log, "
        "jepsen-txt or hist-v1; "
        "default: detected from the content");
    command.add_option(
        "--failed-cas",
        options.failed_cas,
        "How to treat a failed cas without a value: strict (it proves that the current value was "
        "different) or drop (ignore it); default: like the format's own tool");
    command.add_option("--keyed",
                       options.keyed,
                       "Whether every value of a Jepsen history is a pair [key value], as with "
                       "jepsen.independent: yes or no; default: detected from the reads");
    command.add_option("--mapping",
                       options.mapping,
                       "TOML file that names or ignores fields of the history "
                       "(docs/reference/formats.md#mappings)");
}

formats::ReadOptions read_options(const FormatOptions& options) {
    formats::ReadOptions read;
    if (!options.format.empty()) {
        read.format = formats::find_format(options.format);
        if (!read.format) {
            throw UsageError(
                fmt::format("--format: there is no format \"{}\"; see docs/reference/formats.md",
                            history::printable(options.format)));
        }
    }
    if (options.failed_cas == "strict" || options.failed_cas == "drop") {
        read.failed_cas =
            options.failed_cas == "strict" ? formats::FailedCas::strict : formats::FailedCas::drop;
    } else if (!options.failed_cas.empty()) {
        throw UsageError("--failed-cas: must be strict or drop");
    }
    if (options.keyed == "yes" || options.keyed == "no") {
        read.keyed = options.keyed == "yes";
    } else if (!options.keyed.empty()) {
        throw UsageError("--keyed: must be yes or no");
    }
    if (!options.mapping.empty()) {
        read.mapping = check::read_history_mapping(options.mapping);
    }
    return read;
}

}  // namespace squall::harness::cli
