#include "harness/jobs/suite/work/defect_labels.hpp"

#include <filesystem>

#include <nlohmann/json.hpp>

#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/shipped_hosts.hpp"
#include "harness/jobs/experiment/tested_system.hpp"
#include "harness/jobs/suite/suite_file.hpp"
#include "harness/systems/services/settings.hpp"

namespace squall::harness::suite::work {

namespace {

/// Returns the path of the system's library.toml, or nothing if it has none.
std::string library_manifest(const std::string& system) {
    const std::string file = experiment::shipped_host_file(system, "library.toml");
    std::error_code ignored;
    return experiment::is_shipped_host(system) && std::filesystem::exists(file, ignored) ? file
                                                                                         : "";
}

/// Returns the library.toml whose `name` is that of the library in the host's hello, or nothing.
std::string manifest_of_application(const Plan& plan) {
    const std::string library = experiment::library_of(plan);
    if (library.empty()) {
        return "";
    }
    for (const std::string& system : experiment::shipped_hosts()) {
        std::string file = library_manifest(system);
        if (!file.empty() &&
            read_library_name(experiment::read_document(file, limits::file_bytes_max), file) ==
                library.substr(0, library.rfind(' '))) {
            return file;
        }
    }
    return "";
}

}  // namespace

std::vector<KnownDefect> known_defects_of(const std::string& system, const Plan& plan) {
    const std::string file =
        system.empty() ? manifest_of_application(plan) : library_manifest(system);
    if (file.empty()) {
        return {};
    }
    // Only the host knows the version of Debian's package or of a checkout.
    const auto release = library_version(plan.library.version);
    std::vector<KnownDefect> defects =
        read_known_defects(experiment::read_document(file, limits::file_bytes_max),
                           file,
                           release ? release : library_version(experiment::library_of(plan)));
    for (KnownDefect& defect : defects) {
        defect.only_liveness = system.empty();
    }
    return defects;
}

std::vector<std::string> compare_settings_of(const std::string& system) {
    const std::string file = library_manifest(system);
    return file.empty() ? std::vector<std::string>()
                        : read_compare_settings(
                              experiment::read_document(file, limits::file_bytes_max), file);
}

std::vector<triage::Symptom> labelled(std::vector<triage::Symptom> symptoms,
                                      const std::vector<KnownDefect>& defects,
                                      const Plan& plan) {
    if (defects.empty()) {
        return symptoms;
    }
    Plan with_settings = plan;
    for (const auto& [name, text] : services::setting_values(plan.service, plan.service_file)) {
        with_settings.host_settings[name] = nlohmann::json(text).dump();
    }
    for (triage::Symptom& symptom : symptoms) {
        symptom.known = known_defect(defects, with_settings, symptom);
    }
    return symptoms;
}

}  // namespace squall::harness::suite::work
