// `squall convert`: any format that squall reads, as its own or as what Jepsen's, Knossos's and
// Elle's tools read.
#include <iostream>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "harness/cli/commands.hpp"
#include "harness/cli/format_options.hpp"
#include "harness/cli/standard_streams.hpp"
#include "harness/jobs/experiment/output_file.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "history/formats/export.hpp"
#include "history/text_input.hpp"

namespace squall::harness::cli {
namespace {

namespace formats = history::formats;

struct ConvertCommand {
    std::string input;
    FormatOptions format;
    std::string to;
    std::string out;
    std::string key;
    bool one_key = false;
};

void convert(const ConvertCommand& command, std::ostream& out) {
    formats::ExportOptions options;
    options.read = read_options(command.format);
    if (command.one_key) {
        options.key = command.key;
    }
    if (command.to != "jsonl" && command.to != "edn") {
        throw UsageError(
            fmt::format("--to: \"{}\" is neither jsonl nor edn", history::printable(command.to)));
    }
    options.to = command.to == "edn" ? formats::ExportTo::edn : formats::ExportTo::jsonl;
    const formats::Exported exported = formats::convert_file(command.input, options, out);
    for (const std::string& warning : exported.warnings) {
        remark("squall: warning: {}\n", warning);
    }
    if (exported.error) {
        throw UsageError(exported.error->message());
    }
    out.flush();
    if (!out && !(&out == &std::cout && output_has_reader())) {
        throw Failure("the output cannot be written; is the disk full?");
    }
}

int run(const ConvertCommand& command) {
    if (command.out.empty()) {
        convert(command, std::cout);
        return 0;
    }
    experiment::OutputFile file(command.out);
    convert(command, file.stream());
    file.commit();
    return 0;
}

}  // namespace

void add_convert_command(CLI::App& app, Command* chosen) {
    CLI::App* command = app.add_subcommand(
        "convert", "Convert a history to another format (docs/reference/formats.md)");
    auto options = std::make_shared<ConvertCommand>();
    command
        ->add_option(
            "history", options->input, "History file of any format that squall check reads")
        ->required();
    command->add_option("--to", options->to, "Format to write: jsonl or edn")->required();
    command->add_option("-o,--out", options->out, "File to write; default: standard output");
    CLI::Option* key = command->add_option(
        "--key", options->key, "Write only the operations on this key, and leave out the key");
    add_format_options(*command, options->format);
    command->callback([chosen, options, key] {
        options->one_key = key->count() > 0;
        *chosen = [options] { return run(*options); };
    });
}

}  // namespace squall::harness::cli
