#include "harness/jobs/experiment/bundle_files.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <system_error>

#include <fmt/format.h>

#include "harness/jobs/experiment/program_files.hpp"
#include "harness/support/os/files.hpp"
#include "harness/systems/services/launch.hpp"
#include "harness/systems/services/secrets.hpp"

namespace squall::harness::experiment {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t packed_file_bytes_max = std::uintmax_t{200} << 20U;

bool is_program_binary(const fs::path& file) {
    return os::part_of(file, 0, 4) == "\177ELF";
}

bool belongs_to_system(const fs::path& file) {
    std::error_code ignored;
    const std::string path = fs::weakly_canonical(file, ignored);
    constexpr std::array<std::string_view, 7> roots{
        "/usr/", "/bin/", "/sbin/", "/lib", "/etc/", "/nix/", "/snap/"};
    return is_version_shim(file) || std::ranges::any_of(roots, [&](std::string_view root) {
               return path.starts_with(root);
           });
}

/// Returns whether the machine supplies the file. A service finds some programs in PATH.
bool comes_with_machine(const fs::path& file, const Plan& plan) {
    if (plan.service_file.empty()) {
        return belongs_to_system(file);
    }
    const bool beside = file.parent_path() == fs::path(plan.service_file).parent_path();
    if (!is_program_binary(file)) {
        return !beside && belongs_to_system(file);
    }
    return belongs_to_system(file) ||
           (!beside && std::ranges::count(plan.upgrade_from, file.string()) == 0 &&
            std::ranges::count(plan.model_program, file.string()) == 0 &&
            plan.service.find("/" + file.filename().string()) == std::string::npos);
}

/// Returns the reason to leave a file out, or nothing.
std::string reason_to_omit(const fs::path& file) {
    std::error_code error;
    if (fs::file_size(file, error) > packed_file_bytes_max) {
        return error ? "it cannot be read" : "it is larger than 200 MiB";
    }
    if (is_program_binary(file)) {
        return {};
    }
    constexpr std::array<std::string_view, 5> key_stores{".key", ".p12", ".pfx", ".jks", ".p8"};
    const std::string content = os::content_of(file);
    if (std::ranges::count(key_stores, file.extension().string()) > 0 ||
        (!content.starts_with("#!") && services::has_private_key(content))) {
        return "it holds a private key";
    }
    const bool code = content.starts_with("#!") || file.extension() == ".py";
    return !code && (services::names_secret(file.stem().string()) || file.filename() == ".env" ||
                     file.filename() == ".netrc")
               ? "its name suggests a secret"
               : "";
}

fs::path common_directory(const std::set<fs::path>& files) {
    fs::path common = files.begin()->parent_path();
    for (const fs::path& file : files) {
        while (std::ranges::mismatch(common, file).in1 != common.end()) {
            common = common.parent_path();
        }
    }
    return common;
}

bool continues_path(char c) {
    return std::string_view(" \t\r\n\"'`;|&()<>=,:[]").find(c) == std::string_view::npos;
}

void replace_path(const std::string& from, const std::string& to, std::string& text) {
    for (std::size_t at = text.find(from); at != std::string::npos; at = text.find(from, at + 1)) {
        const std::size_t end = at + from.size();
        if ((at == 0 || !continues_path(text[at - 1])) &&
            (end == text.size() || !continues_path(text[end]))) {
            text.replace(at, from.size(), to);
            at += to.size() - 1;
        }
    }
}

}  // namespace

std::string BundleFiles::relocated(std::string text, bool in_definition) const {
    for (const auto& [file, place] : places) {
        const std::string target =
            in_definition ? "{folder}" / place.lexically_relative(definition.parent_path()) : place;
        const std::string relative = file.lexically_relative(fs::current_path());
        // In a definition, a bare name is a word, or a program that is found beside it anyway.
        if (!in_definition || relative.find_first_of("./") != std::string::npos) {
            replace_path(relative, target, text);
        }
        replace_path("./" + relative, target, text);
        replace_path(file, target, text);
    }
    return text;
}

BundleFiles choose_bundle_files(const Plan& plan) {
    BundleFiles chosen;
    std::vector<fs::path> named = program_files(plan);
    const std::vector<std::string> tls = services::inventory_of(plan).tls_files;
    named.insert(named.end(), tls.begin(), tls.end());
    std::set<fs::path> packed;
    std::set<fs::path> seen;
    for (const fs::path& file : named) {
        std::error_code ignored;
        // The values of flags look like these programs.
        const bool truth_value = file.filename() == "true" || file.filename() == "false";
        if (truth_value || !seen.insert(file).second || !fs::is_regular_file(file, ignored)) {
            continue;
        }
        const std::string reason =
            !tls.empty() && file == tls.back() ? "it holds a private key" : reason_to_omit(file);
        if (comes_with_machine(file, plan)) {
            chosen.needed.push_back(file.filename());
        } else if (!reason.empty()) {
            chosen.left_out.push_back(fmt::format("{}: {}", file.filename().string(), reason));
        } else {
            packed.insert(file);
        }
    }
    std::set<fs::path> all = packed;
    if (!plan.service_file.empty()) {
        all.insert(plan.service_file);
        chosen.definition =
            "system" / fs::path(plan.service_file).lexically_relative(common_directory(all));
    }
    const fs::path root = all.empty() ? fs::path() : common_directory(all);
    for (const fs::path& file : packed) {
        chosen.places[file] = "system" / file.lexically_relative(root);
    }
    return chosen;
}

}  // namespace squall::harness::experiment
