// `squall suite merge`: one suite of the parts that several machines ran with --shard.
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "harness/cli/plan_flags.hpp"
#include "harness/cli/suite_commands.hpp"
#include "harness/cli/suite_parts.hpp"
#include "harness/jobs/suite/work/input.hpp"

namespace squall::harness::cli {
namespace {

struct MergeOptions {
    std::string file;
    std::vector<std::string> folders;
    std::string store;
    std::string out;
    request::Request plan;
};

int merge(const MergeOptions& options) {
    PartedSuite suite;
    suite.path = suite::work::find_suite_file(options.file);
    suite::Context context = suite::work::suite_context(suite.path, options.plan);
    // The programs ran elsewhere, so they may be missing here.
    context.find_program = [find = context.find_program](const std::string& bin) {
        return find(bin).empty() ? bin : find(bin);
    };
    suite.file = suite::read_suite(suite::work::read_suite_text(suite.path), suite.path, context);
    suite.expansion = suite::expand(suite.file, suite.path, context);
    suite.store_path = std::filesystem::absolute(options.store).lexically_normal().string();
    suite.out = options.out;
    return merge_parts(suite, options.folders);
}

}  // namespace

void add_suite_merge_command(CLI::App& suite, Command* chosen) {
    CLI::App* command =
        suite.add_subcommand("merge", "Merge the shards of a suite that several machines ran");
    auto options = std::make_shared<MergeOptions>();
    command->add_option("file", options->file, "The suite file")->required();
    command
        ->add_option(
            "folders", options->folders, "Directories of the shards, each with a suites.db")
        ->required();
    command->add_option("--store", options->store, "SQLite file for the merged results")
        ->default_val("runs/suites.db");
    command->add_option(
        "--out", options->out, "New directory for runs and reports; default: one under runs/");
    add_plan_flags(*command, options->plan, Flags::suite);
    command->callback([chosen, options] { *chosen = [options] { return merge(*options); }; });
}

}  // namespace squall::harness::cli
