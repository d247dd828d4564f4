#include "harness/jobs/scorecard/kept.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/jobs/scorecard/json.hpp"
#include "harness/jobs/scorecard/text.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/remark.hpp"

namespace squall::harness::scorecard {

namespace {

/// Another version of squall is another program, not another setting.
std::string without_version(const std::string& settings) {
    return settings.substr(std::min(settings.find(", "), settings.size()));
}

}  // namespace

KeptScores::KeptScores(std::string directory,
                       std::string settings,
                       const experiment::Fingerprint& judged)
    : directory_(std::move(directory)), settings_(std::move(settings)), judged_(judged) {
    if (directory_.empty()) {
        return;
    }
    std::error_code error;
    std::filesystem::create_directories(directory_ + "/plans", error);
    if (error) {
        throw Failure("--out: cannot create the directory " + directory_ + ": " + error.message());
    }
    for (const auto& entry : std::filesystem::directory_iterator(directory_, error)) {
        const std::string why =
            entry.path().extension() == ".json" ? outdated(os::content_of(entry.path())) : "";
        if (!why.empty()) {
            remark(
                "squall: the scores in {} are outdated and are measured again; the old ones are "
                "renamed to *.json.old: {}\n",
                directory_,
                why);
            return;
        }
    }
}

std::string KeptScores::outdated(const std::string& text) const {
    const auto json = nlohmann::json::parse(text, nullptr, false);
    if (!json.is_object() || !json.contains("squall_zoo_bug") ||
        !json.value("settings", nlohmann::json()).is_string() ||
        !json.value("judged", nlohmann::json("")).is_string()) {
        return "";
    }
    const std::string then = json["settings"];
    if (without_version(then) != without_version(settings_)) {
        return "";  // Refused, with both.
    }
    if (then != settings_) {
        return "they were measured by squall " + then.substr(0, then.find(", "));
    }
    return judged_.change_since(json.value("judged", std::string()));
}

std::optional<BugScore> KeptScores::find(const std::string& slug) const {
    std::error_code ignored;
    if (directory_.empty() || !std::filesystem::exists(score_file(slug), ignored)) {
        return std::nullopt;
    }
    const std::string text = os::content_of(score_file(slug));
    if (!outdated(text).empty()) {
        return std::nullopt;
    }
    try {
        return score_from_json(text, score_file(slug), settings_);
    } catch (const Failure& problem) {
        throw UsageError(fmt::format("--out: {}", problem.what()));
    }
}

void KeptScores::keep(const BugScore& score) const {
    if (!directory_.empty()) {
        // Whole or not at all: the next one to start reads it.
        const std::string path = score_file(score.slug);
        experiment::write_file(path + ".new", score_to_json(score, settings_, judged_.text()));
        std::error_code ignored;  // Mostly there is none: it would have been taken.
        std::filesystem::rename(path, path + ".old", ignored);
        std::filesystem::rename(path + ".new", path);
    }
}

void KeptScores::keep_plan(const std::string& name, const Plan& plan) const {
    if (!directory_.empty()) {
        experiment::write_file(directory_ + "/plans/" + name + ".json", to_json(plan));
    }
}

void KeptScores::keep(const Scorecard& card) const {
    if (!directory_.empty()) {
        experiment::write_file(directory_ + "/scorecard.txt", to_text(card));
        experiment::write_file(directory_ + "/scorecard.json", to_json(card));
    }
}

std::string KeptScores::score_file(const std::string& slug) const {
    return directory_ + "/" + slug + ".json";
}

}  // namespace squall::harness::scorecard
