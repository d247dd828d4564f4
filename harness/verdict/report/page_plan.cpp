#include "harness/verdict/report/page_plan.hpp"

#include <fmt/format.h>

#include "harness/run/plan/plan.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/verdict/report/escape.hpp"

namespace squall::harness::report {
namespace {

constexpr std::string_view plan_begins = R"(<script type="application/json" id="plan">)";
constexpr std::string_view plan_ends = "</script>";

}  // namespace

bool is_page(std::string_view text) {
    return text.starts_with("<!doctype html>") || text.starts_with("<!DOCTYPE html>");
}

std::string plan_element(const Results& results) {
    if (results.command == "check") {
        return "";
    }
    const std::string plan = escape_script_json(to_json(results.plan));
    return plan.size() > page_plan_bytes_max
               ? ""
               : std::string(plan_begins) + plan + std::string(plan_ends) + "\n";
}

std::optional<std::string_view> plan_in_page(std::string_view page) {
    const std::size_t at = page.find(plan_begins);
    if (at == std::string_view::npos) {
        return std::nullopt;
    }
    page.remove_prefix(at + plan_begins.size());
    // A page that was cut off in the middle of its plan has a broken one, which its reader says.
    return page.substr(0, page.find(plan_ends));
}

std::string page_command(const Results& results) {
    return fmt::format("{} {} --plan report.html", as_shell_word(results.squall), results.command);
}

}  // namespace squall::harness::report
