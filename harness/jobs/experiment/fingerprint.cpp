#include "harness/jobs/experiment/fingerprint.hpp"

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <system_error>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/experiment/program_files.hpp"
#include "harness/support/os/find_program.hpp"
#include "harness/support/os/own_program.hpp"
#include "history/random.hpp"

namespace squall::harness::experiment {
namespace {

namespace fs = std::filesystem;

constexpr const char* squall_itself = "squall";

}  // namespace

std::string hash_text(std::string_view content) {
    return fmt::format("{:016x}", history::stream_hash(content));
}

std::string hash_of_file(const std::filesystem::path& path) {
    // Larger ones are data, and would take their time at every start.
    constexpr std::uintmax_t read_max = std::uintmax_t{1} << 30U;
    std::error_code error;
    const std::uintmax_t size = fs::file_size(path, error);
    if (!error && size > read_max) {
        const auto changed = fs::last_write_time(path, error).time_since_epoch();
        return hash_text(fmt::format("{} {}", size, changed.count()));
    }
    std::ifstream file(path, std::ios::binary);
    if (!file) {
        return "unreadable";
    }
    std::string hashes;
    std::string block(std::size_t{1} << 20U, '\0');
    while (file.read(block.data(), static_cast<std::streamsize>(block.size())) ||
           file.gcount() > 0) {
        hashes +=
            hash_text(std::string_view(block).substr(0, static_cast<std::size_t>(file.gcount())));
    }
    return hash_text(hashes);
}

Fingerprint::Fingerprint() {
    const fs::path self = os::own_program();
    hashes_[squall_itself] = hash_of_file(self);
    for (const char* name : {"libsquall_clock.so", "libsquall_emulator.so"}) {
        if (const fs::path library = self.parent_path() / name; fs::exists(library)) {
            hashes_[squall_itself] += hash_of_file(library);
        }
    }
}

void Fingerprint::add_command(const std::vector<std::string>& words) {
    if (words.empty()) {
        return;
    }
    const std::string program = os::find_program(words.front(), ".");
    hashes_[words.front()] = hash_of_file(program.empty() ? words.front() : program);
    for (std::size_t i = 1; i < words.size(); ++i) {
        // Also in --config=FILE.
        for (const std::string& name : {words[i], words[i].substr(words[i].find('=') + 1)}) {
            std::error_code ignored;
            if (fs::is_regular_file(name, ignored)) {
                hashes_[name] = hash_of_file(name);
            }
        }
    }
}

void Fingerprint::add_program(const Plan& plan) {
    for (const fs::path& file : program_files(plan)) {
        if (!hashes_.contains(file)) {
            hashes_[file] = hash_of_file(file);
        }
    }
    if (!plan.service.empty()) {
        // One file may be used with several settings.
        std::string& known = hashes_[plan.service_file];
        const std::string hash = hash_text(plan.service);
        known += known.find(hash) == std::string::npos ? hash : "";
    }
}

void Fingerprint::add(const std::string& what, std::string_view content) {
    hashes_[what] = hash_text(content);
}

std::string Fingerprint::text() const {
    return nlohmann::json(hashes_).dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

std::string Fingerprint::change_since(std::string_view before) const {
    const nlohmann::json then = nlohmann::json::parse(before, nullptr, false);
    if (!then.is_object() || then.empty()) {
        return "an earlier version of Squall wrote it without recording which program was tested";
    }
    // By way of the text, lest a name that is no UTF-8 differ from itself.
    const nlohmann::json now = nlohmann::json::parse(text());
    for (const auto& [what, hash] : now.items()) {
        if (!then.contains(what)) {
            return what + " was not used before";
        }
        if (then[what] != hash) {
            return (what == squall_itself ? "Squall itself" : what) + " has changed since then";
        }
    }
    for (const auto& [what, hash] : then.items()) {
        if (!now.contains(what)) {
            return what + " is no longer used";
        }
    }
    return "";
}

}  // namespace squall::harness::experiment
