#include "harness/jobs/experiment/read_files.hpp"

#include <utility>

#include <fmt/format.h>

#include "harness/jobs/experiment/called_as.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/remark.hpp"
#include "harness/verdict/report/page_plan.hpp"
#include "harness/verdict/report/results_load.hpp"
#include "history/input_file.hpp"
#include "history/jsonl.hpp"
#include "history/operation.hpp"

namespace squall::harness::experiment {
namespace {

/// A plan of a day with a fault a second, and results with every finding, are far below.
constexpr std::size_t document_bytes_max = std::size_t{256} << 20U;
constexpr const char* remedy_of_pages = "; use the plan.json next to the report";
/// Squall writes no larger reports than 10 MB.
constexpr std::size_t page_bytes_max = 16'000'000;

}  // namespace

std::string read_document(const std::string& path, std::size_t bytes_max) {
    const std::string name = history::name_of_input(path);
    history::InputFile file(path);
    if (!file.problem().empty()) {
        throw UsageError(name + ": " + file.problem());
    }
    std::string text;
    std::vector<char> block(std::size_t{64} << 10U);
    while (file.stream().read(block.data(), static_cast<std::streamsize>(block.size())) ||
           file.stream().gcount() > 0) {
        text.append(block.data(), static_cast<std::size_t>(file.stream().gcount()));
        if (text.size() > bytes_max) {
            throw UsageError(fmt::format("{}: is larger than {} bytes", name, bytes_max));
        }
    }
    if (file.stream().bad()) {
        throw UsageError(name + ": an error occurred while reading the file");
    }
    return text;
}

std::vector<history::Event> read_history(const std::string& path) {
    history::Loaded loaded = history::load_file(path);
    for (const std::string& warning : loaded.warnings) {
        remark("squall: warning: {}\n", warning);
    }
    if (loaded.error) {
        throw UsageError(loaded.error->message());
    }
    if (const auto& wrong = history::pair(loaded.events).error) {
        // Event 0 stands behind the header.
        throw UsageError(fmt::format("{}:{}: client: {}", path, wrong->event + 2, wrong->problem));
    }
    return std::move(loaded.events);
}

namespace {

/// The plan that a report carries.
std::string plan_of(const std::string& text, const std::string& path) {
    if (text.size() > page_bytes_max) {
        throw UsageError(fmt::format("{}: is larger than {} bytes, too large for a report{}",
                                     path,
                                     page_bytes_max,
                                     remedy_of_pages));
    }
    const auto plan = report::plan_in_page(text);
    if (!plan) {
        throw UsageError(fmt::format(
            "{}: this page carries no plan: an earlier squall wrote it, or it is not the report of "
            "a run, or the plan was too large{}",
            path,
            remedy_of_pages));
    }
    return std::string(*plan);
}

}  // namespace

Plan read_plan(const std::string& path) {
    const std::string text = read_document(path, document_bytes_max);
    const bool page = report::is_page(text);
    try {
        return plan_from_json(page ? plan_of(text, path) : text, path);
    } catch (const Failure& failure) {
        throw UsageError(failure.what() + std::string(page ? remedy_of_pages : ""));
    }
}

Results read_results(const std::string& path, const Plan& plan) {
    const std::string text = read_document(path, document_bytes_max);
    try {
        Results results = report::results_from_json(text, path, plan);
        results.squall = called_as();
        return results;
    } catch (const Failure& failure) {
        throw UsageError(failure.what());
    }
}

}  // namespace squall::harness::experiment
