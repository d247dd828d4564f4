#include "harness/jobs/experiment/shipped_hosts.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <sstream>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/support/failure.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/support/os/own_program.hpp"
#include "harness/support/shell_word.hpp"
#include "history/assert.hpp"
#include "history/text_input.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::experiment {

namespace {

std::filesystem::path folder_of_hosts() {
    const std::string folder = os::shipped_folder("hosts", "hosts");
    return folder.empty() ? std::filesystem::path() : std::filesystem::absolute(folder);
}

std::string host_variable(const char* name) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment.
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

std::string provide_command(const Library& library) {
    return fmt::format("SQUALL_LIBRARY={} SQUALL_LIBRARY_VERSION={} {} {}",
                       as_shell_word(library.directory),
                       as_shell_word(library.version.empty() ? "pinned" : library.version),
                       as_shell_word((folder_of_hosts() / "provide").string()),
                       as_shell_word(library.system));
}

constexpr const char* provided_variable = "SQUALL_PROVIDED_HOSTS";

/// The output of each command of `provide_command` in this process or in its parent.
struct ProvidedHosts {
    ProvidedHosts() {
        const auto inherited =
            nlohmann::json::parse(host_variable(provided_variable), nullptr, false);
        if (inherited.is_object()) {
            inherited.get_to(outputs);
        }
    }

    std::mutex mutex;
    std::map<std::string, std::string> outputs;
};

ProvidedHosts& provided_hosts() {
    static ProvidedHosts hosts;
    return hosts;
}

/// Runs each command only once, so that a suite neither repeats a failed build nor changes its
/// program when the checkout is edited. The build's progress goes to standard error, and an
/// interrupt from the terminal ends it.
std::string output_of_provide(const std::string& command) {
    const std::scoped_lock lock(provided_hosts().mutex);
    const auto [entry, is_new] = provided_hosts().outputs.try_emplace(command);
    if (is_new) {
        // NOLINTNEXTLINE(cert-env33-c,bugprone-command-processor): every word is quoted.
        const std::unique_ptr<std::FILE, int (*)(std::FILE*)> pipe(::popen(command.c_str(), "re"),
                                                                   ::pclose);
        std::array<char, 8192> text{};
        entry->second.assign(text.data(),
                             pipe ? std::fread(text.data(), 1, text.size(), pipe.get()) : 0);
    }
    return entry->second;
}

void normalise_library(Library& library) {
    if (library.version.empty() && library.directory.empty()) {
        library.directory = host_variable("SQUALL_LIBRARY");
        library.version = library.directory.empty() ? host_variable("SQUALL_LIBRARY_VERSION") : "";
    }
    if (library.version.starts_with('v')) {
        library.version.erase(0, 1);
    }
    const auto plain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '+';
    };
    if (!std::ranges::all_of(library.version, plain)) {
        throw UsageError(fmt::format(R"(--library-version: "{}" is no version, such as 3.6.0)",
                                     history::printable(library.version)));
    }
    if (!library.directory.empty()) {
        std::error_code error;
        const auto directory = std::filesystem::canonical(library.directory, error);
        if (error || !std::filesystem::is_directory(directory, error)) {
            throw UsageError(fmt::format("--library: there is no directory {}",
                                         history::visible(library.directory)));
        }
        library.directory = directory;
    }
}

}  // namespace

std::vector<std::string> shipped_hosts() {
    std::vector<std::string> names;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder_of_hosts(), error), end;
         !error && entry != end;
         entry.increment(error)) {
        std::error_code ignored;
        if (std::filesystem::exists(entry->path() / "build", ignored)) {
            names.push_back(entry->path().filename());
        }
    }
    std::ranges::sort(names);
    return names;
}

bool is_shipped_host(const std::string& name) {
    return std::ranges::count(shipped_hosts(), name) > 0;
}

std::string shipped_host_file(const std::string& name, const std::string& file) {
    return folder_of_hosts() / name / file;
}

bool library_in_environment() {
    return !host_variable("SQUALL_LIBRARY").empty() ||
           !host_variable("SQUALL_LIBRARY_VERSION").empty();
}

std::string library_build_command(const std::string& name,
                                  const std::string& checkout,
                                  const std::string& program) {
    return provide_command({.system = name, .version = {}, .directory = checkout}) + " " +
           as_shell_word(program);
}

std::pair<std::string, std::string> same_hosts_variable() {
    const std::scoped_lock lock(provided_hosts().mutex);
    // A child builds again if a path is not UTF-8, because its command then differs.
    return {provided_variable,
            nlohmann::json(provided_hosts().outputs)
                .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

std::string provide_host(Library& library) {
    SQUALL_ASSERT(!library.system.empty());
    normalise_library(library);
    const bool chosen = !library.version.empty() || !library.directory.empty();
    std::string program = chosen ? "" : os::find_program_or_own(library.system + "-host", ".");
    const bool may_build = host_variable("SQUALL_BUILD_HOSTS") != "0";
    const Library wanted = library;
    if (program.empty() && may_build) {
        std::istringstream lines(output_of_provide(provide_command(library)));
        std::getline(lines, program);
        std::getline(lines, library.version);
    }
    if (!program.empty()) {
        return program;
    }
    if (!chosen) {
        throw UsageError(fmt::format(
            "{0}: there is no program \"{0}-host\" in PATH{1}; install the Debian packages in "
            "{2}, and build it with: {3} ~/.local/bin/{0}-host",
            wanted.system,
            may_build ? ", and its build failed" : "",
            shipped_host_file(wanted.system, "packages.txt"),
            shipped_host_file(wanted.system, "build")));
    }
    throw Failure(fmt::format("{} cannot be built with {} {}; {}",
                              wanted.system,
                              wanted.directory.empty() ? "version" : "the library in",
                              history::visible(wanted.version + wanted.directory),
                              may_build ? "the reason is above" : "SQUALL_BUILD_HOSTS is 0"));
}

}  // namespace squall::harness::experiment
