// The run is first copied without its secrets. The reports are then made from that copy, so they
// cannot contain more than it does.
#include "harness/jobs/experiment/bundle.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sys/file.h>
#include <sys/stat.h>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/jobs/experiment/bundle_files.hpp"
#include "harness/jobs/experiment/output_file.hpp"
#include "harness/jobs/experiment/program_files.hpp"
#include "harness/jobs/experiment/read_files.hpp"
#include "harness/jobs/experiment/run_directory.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/tool.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/systems/services/secrets.hpp"
#include "harness/verdict/report/markdown.hpp"
#include "harness/verdict/report/results_json.hpp"
#include "harness/verdict/report/words.hpp"
#include "history/jsonl.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::experiment {
namespace {

namespace fs = std::filesystem;

constexpr const char* bundle_name = "squall-bundle";
constexpr const char* staging_prefix = "squall-staging-";
constexpr std::size_t bundled_bytes_max = std::size_t{256} << 20U;

std::string size_in_words(std::uintmax_t bytes) {
    return bytes < 1'000'000 ? fmt::format("{:.1f} kB", static_cast<double>(bytes) / 1e3)
                             : fmt::format("{:.1f} MB", static_cast<double>(bytes) / 1e6);
}

/// In code, `password = args[1]` names no secret, so only string literals are searched.
bool is_code(const fs::path& place, std::string_view text) {
    const std::set<std::string> configuration{".conf",
                                              ".cfg",
                                              ".ini",
                                              ".json",
                                              ".yml",
                                              ".yaml",
                                              ".toml",
                                              ".hcl",
                                              ".properties",
                                              ".xml",
                                              ".env",
                                              ".sh"};
    const bool shell = text.starts_with("#!") && text.substr(0, text.find('\n')).ends_with("sh");
    return place.extension() == ".html" ||
           (*place.begin() == "system" && !shell && !configuration.contains(place.extension()));
}

os::Descriptor open_staging(const fs::path& directory) {
    return os::Descriptor(
        ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}

/// Removes the staging directories of killed calls. A live call locks its own before it fills it.
void remove_stale_staging() {
    std::error_code ignored;
    for (const auto& entry : fs::directory_iterator(fs::temp_directory_path(), ignored)) {
        if (!entry.path().filename().string().starts_with(staging_prefix) ||
            !fs::exists(entry.path() / bundle_name, ignored)) {
            continue;
        }
        const os::Descriptor directory = open_staging(entry.path());

        struct stat status {};

        if (::fstat(directory.number(), &status) == 0 && status.st_uid == ::geteuid() &&
            ::flock(directory.number(), LOCK_EX | LOCK_NB) == 0) {
            fs::remove_all(entry.path(), ignored);
        }
    }
}

class BundleWriter {
  public:
    BundleWriter(const Results& results, fs::path stage)
        : results_(results),
          run_(results.directory),
          stage_(std::move(stage)),
          files_(choose_bundle_files(results.plan)),
          secrets_(results.plan) {}

    /// Returns the list of contents.
    std::string fill() {
        // Every file must get the same substitutes, so all secrets are collected first.
        for (const fs::path& name : logs_and_traces()) {
            if (name.filename() == "log" || name.extension() == ".log") {
                secrets_.collect_likely(os::part_of(run_ / name, 0, bundled_bytes_max), false);
            }
        }
        copy_user_files();
        const Plan plan = portable_plan(results_.plan);
        put("plan.json", to_json(plan));
        if (const fs::path realised = run_ / "realised.json"; fs::exists(realised)) {
            put(realised.filename(), to_json(portable_plan(read_plan(realised))));
        }
        if (!files_.definition.empty()) {
            put(files_.definition, plan.service);
        }
        put("replay", replay_script(plan));
        fs::permissions(stage_ / "replay", fs::perms::owner_exec, fs::perm_options::add);
        for (const char* name : {"history.jsonl", "audit.jsonl"}) {
            copy_history(name);
        }
        copy_logs_and_traces();
        write_texts(plan);
        const std::string contents = list_contents();
        put("contents.txt", contents);
        return contents;
    }

  private:
    void put(const fs::path& name, const std::string& content) const {
        fs::create_directories((stage_ / name).parent_path());
        write_file(stage_ / name, content);
    }

    void copy_user_files() {
        std::map<fs::path, std::string> texts;
        for (const auto& [file, place] : files_.places) {
            fs::create_directories((stage_ / place).parent_path());
            fs::copy_file(file, stage_ / place);
            fs::permissions(stage_ / place, fs::perms::owner_write, fs::perm_options::add);
            if (os::part_of(file, 0, 4096).find('\0') == std::string::npos) {
                texts[place] = os::part_of(file, 0, bundled_bytes_max);
            }
        }
        for (const auto& [place, text] : texts) {
            if (is_code(place, text)) {
                secrets_.collect_likely(text, true);
            } else {
                secrets_.collect(text);
            }
        }
        for (const auto& [place, text] : texts) {
            const fs::perms permissions = fs::status(stage_ / place).permissions();
            put(place, secrets_.hidden_in(text));
            fs::permissions(stage_ / place, permissions);
        }
    }

    [[nodiscard]] std::vector<std::string> portable_words(std::vector<std::string> words) const {
        if (!words.empty() && is_version_shim(words.front())) {
            words.front() = fs::path(words.front()).filename();
        }
        // A secret is recognized by the flag before it, so the words are searched together.
        for (std::size_t i = words.size(); i-- > 0;) {
            const std::string flag = i > 0 && words[i - 1].starts_with('-') ? words[i - 1] : "";
            const std::string lead = secrets_.hidden_in(flag) + " \"";
            const std::string both = secrets_.hidden_in(flag + " \"" + words[i] + "\"");
            words[i] =
                files_.relocated(both.starts_with(lead) && both.size() > lead.size()
                                     ? both.substr(lead.size(), both.size() - lead.size() - 1)
                                     : secrets_.hidden_in(words[i]));
        }
        return words;
    }

    [[nodiscard]] Plan portable_plan(Plan plan) const {
        plan.program = portable_words(plan.program);
        plan.library.directory = fs::path(plan.library.directory).filename();
        if (!plan.emulated_node.empty()) {
            plan.emulated_node = own_node;
        }
        plan.upgrade_from = portable_words(plan.upgrade_from);
        plan.model_program = portable_words(plan.model_program);
        plan.version_command = files_.relocated(secrets_.hidden_in(plan.version_command));
        plan.service = files_.relocated(secrets_.hidden_in(plan.service), /*in_definition=*/true);
        plan.service_file = files_.definition;
        return plan;
    }

    [[nodiscard]] std::string replay_script(const Plan& plan) const {
        std::vector<std::string> words{results_.command, "--plan", "plan.json"};
        if (!plan.service_file.empty()) {
            words.insert(words.end(), {"--system", plan.service_file});
        }
        Results given = results_;
        given.plan_given = true;
        std::ranges::copy(report::replay_flags(given), std::back_inserter(words));
        if (results_.command == "sim") {
            words.emplace_back("--no-shrink");
        }
        return fmt::format(
            "#!/bin/sh\n# Repeats the run with the squall in PATH, or with $SQUALL. Exit code 1 "
            "means that it failed.\n# Warning: it runs the sender's commands with your rights. "
            "Read them first:\n{}cd \"$(dirname \"$0\")\" && exec \"${{SQUALL:-squall}}\"{} "
            "\"$@\"\n",
            executed_files(plan, "#   "),
            as_shell_words(words));
    }

    /// Lists what a replay executes or may execute, one line each.
    [[nodiscard]] std::string executed_files(const Plan& plan, const std::string& indent) const {
        std::vector<std::string> lines{"plan.json, with its command" +
                                       as_shell_words(plan.program)};
        if (!plan.model_program.empty()) {
            lines.push_back("its model program:" + as_shell_words(plan.model_program));
        }
        if (!files_.definition.empty()) {
            lines.push_back(files_.definition.string() + ", with all its commands and hooks");
        }
        for (const auto& [file, place] : files_.places) {
            lines.push_back(place);
        }
        std::string text;
        for (const std::string& line : lines) {
            text += indent + history::visible_line(line) + "\n";
        }
        return text;
    }

    void copy_history(const char* name) const {
        if (!fs::exists(run_ / name)) {
            return;
        }
        std::string lines = history::header_line() + "\n";
        for (history::Event& event : read_history(run_ / name)) {
            for (std::string* text :
                 {&event.text, &event.error, event.fault ? &event.fault->detail : nullptr}) {
                if (text != nullptr && !text->empty()) {
                    *text = secrets_.hidden_in(*text);
                }
            }
            lines += history::to_line(event) + "\n";
        }
        put(name, lines);
    }

    /// Data directories and generated configuration stay behind: they may hold keys.
    [[nodiscard]] std::vector<fs::path> logs_and_traces() const {
        std::vector<fs::path> names{"messages.jsonl", "mapping.toml", "nodes/clients.log"};
        std::error_code ignored;
        for (const auto& node : fs::directory_iterator(run_ / "nodes", ignored)) {
            const fs::path directory = "nodes" / node.path().filename();
            names.insert(names.end(), {directory / "log", directory / "log-times"});
            for (const auto& trace : fs::directory_iterator(node.path() / "trace", ignored)) {
                names.push_back(directory / "trace" / trace.path().filename());
            }
        }
        std::erase_if(names, [&](const fs::path& name) {
            return !fs::is_regular_file(fs::symlink_status(run_ / name, ignored));
        });
        std::ranges::sort(names);
        return names;
    }

    void copy_logs_and_traces() {
        const std::vector<fs::path> names = logs_and_traces();
        std::error_code ignored;
        for (const fs::path& name : names) {
            put(name, os::part_of(run_ / name, 0, bundled_bytes_max));
        }
        // `log-times` has offsets into the original logs, so they are read before they change.
        traces_ = load_node_traces(stage_, NodeNames(results_.plan));
        for (report::LogLine& line : traces_.logs) {
            line.text = secrets_.hidden_in(line.text);
        }
        for (const fs::path& name : names) {
            if (name.filename() == "log-times") {
                fs::remove(stage_ / name, ignored);
            } else if (fs::exists(stage_ / name, ignored)) {
                put(name, secrets_.hidden_in(os::part_of(stage_ / name, 0, bundled_bytes_max)));
            }
        }
        traces_.messages = load_node_traces(stage_, NodeNames(results_.plan)).messages;
    }

    void hide_in_strings(nlohmann::ordered_json& json) const {
        if (json.is_string()) {
            json = secrets_.hidden_in(json.get<std::string>());
        } else if (json.is_structured()) {
            for (nlohmann::ordered_json& part : json) {
                hide_in_strings(part);
            }
        }
    }

    void write_texts(const Plan& plan) const {
        Results own = results_;
        own.arguments.clear();
        own.plan_given = true;
        own.shrunk_to.reset();
        nlohmann::ordered_json json = nlohmann::ordered_json::parse(report::results_json(own));
        hide_in_strings(json);
        put("results.json", json.dump(2) + "\n");
        own = read_results(stage_ / "results.json", plan);
        own.squall = "squall";
        own.replay_script = "./replay";
        const std::vector<history::Event> events = read_history(stage_ / "history.jsonl");
        write_pages(stage_, own, events, traces_);
        fs::remove(stage_ / "junit.xml");
        const report::Material material{
            events, traces_.records, traces_.logs, traces_.messages, "", NodeNames(plan)};
        std::vector<std::string> needed = files_.needed;
        if (!files_.left_out.empty() || services::has_private_key(results_.plan.service)) {
            needed.emplace_back(
                "replacements for the keys and files that contents.txt lists as left out");
        }
        put("issue.md",
            report::issue_text(own, material, needed) +
                "\nA replay runs the sender's commands with your rights. Read these first:\n\n" +
                executed_files(plan, "    "));
    }

    [[nodiscard]] std::string list_contents() const {
        std::map<std::string, std::uintmax_t> sizes;
        for (const auto& entry : fs::recursive_directory_iterator(stage_)) {
            const fs::path name = entry.path().lexically_relative(stage_);
            if (entry.is_regular_file()) {
                const bool trace = name.parent_path().filename() == "trace";
                sizes[trace ? name.parent_path() / "" : name] += entry.file_size();
            }
        }
        std::string text;
        for (const auto& [name, size] : sizes) {
            text += fmt::format("  packed    {} ({})\n", name, size_in_words(size));
        }
        for (const std::string& file : files_.left_out) {
            text += fmt::format("  left out  {}\n", file);
        }
        if (secrets_.count() > 0) {
            text += fmt::format("  left out  {}, replaced by redacted1 and so on\n",
                                report::counted(secrets_.count(), "password"));
        }
        if (services::has_private_key(results_.plan.service)) {
            text += "  left out  the private keys in the definition\n";
        }
        if (!files_.needed.empty()) {
            text += fmt::format("  needs     {}\n", fmt::join(files_.needed, ", "));
        }
        return text + list_suspicious_lines();
    }

    /// Searches every file as it will be packed, including pages and programs.
    [[nodiscard]] std::string list_suspicious_lines() const {
        constexpr std::size_t listed_max = 10;
        std::set<std::string> found;
        for (const auto& entry : fs::recursive_directory_iterator(stage_)) {
            const fs::path name = entry.path().lexically_relative(stage_);
            std::string text =
                entry.is_regular_file() ? os::part_of(entry.path(), 0, SIZE_MAX) : "";
            // In a mapping of peer messages, this key names the field that pairs them.
            constexpr std::string_view pairing = ", token = ";
            for (std::size_t at = name == "mapping.toml" ? text.find(pairing) : std::string::npos;
                 at != std::string::npos;
                 at = text.find(pairing, at)) {
                text.replace(at, pairing.size(), ", field = ");
            }
            const std::set<std::size_t> lines =
                secrets_.suspicious_lines(text, is_code(name, text));
            if (lines.empty()) {
                continue;
            }
            const std::size_t listed = std::min(lines.size(), listed_max);
            found.insert(fmt::format(
                "  review    {}, line {}{}: may hold a secret\n",
                name.string(),
                fmt::join(lines.begin(), std::next(lines.begin(), std::ptrdiff_t(listed)), ", "),
                listed < lines.size() ? fmt::format(" and {} more", lines.size() - listed) : ""));
        }
        return fmt::format("{}", fmt::join(found, ""));
    }

    const Results& results_;
    const fs::path run_;
    const fs::path stage_;
    const BundleFiles files_;
    services::Secrets secrets_;
    NodeTraces traces_;
};

}  // namespace

std::string write_bundle(const Results& results,
                         const std::string& archive,
                         const std::atomic<int>& stop_requests) {
    OutputFile output(archive);
    remove_stale_staging();
    const os::ScratchDirectory scratch(fs::temp_directory_path(), staging_prefix);
    const os::Descriptor lock = open_staging(scratch.path());
    ::flock(lock.number(), LOCK_EX);  // Without support for locks, no other call gets one either.
    std::string contents;
    try {
        contents = BundleWriter(results, fs::path(scratch.path()) / bundle_name).fill();
    } catch (const fs::filesystem_error& error) {
        throw Failure(
            fmt::format("cannot pack {}: {}", error.path1().string(), error.code().message()));
    }
    const auto run = [&](std::vector<std::string> words, const char* problem) {
        const os::ToolResult tool = os::run_tool({.words = std::move(words),
                                                  .log = scratch.path() + "/tool.log",
                                                  .limit = std::chrono::minutes(10),
                                                  .stop_requests = &stop_requests});
        if (stop_requests > 0) {
            throw os::Interrupted();
        }
        if (tool.code != 0) {
            throw Failure(fmt::format("{} {}: {}", problem, archive, tool.output.substr(0, 1000)));
        }
    };
    const std::string packed = scratch.path() + "/bundle.tar.gz";
    run({"tar",
         "--owner=0",
         "--group=0",
         "--numeric-owner",
         "--mode=u+rw,go=rX",
         "-czf",
         packed,
         "-C",
         scratch.path(),
         bundle_name},
        "tar could not write");
    // Inserting a stream buffer would not report a partial write.
    const std::string bytes = os::part_of(packed, 0, SIZE_MAX);
    if (bytes.size() != fs::file_size(packed) ||
        !output.stream().write(bytes.data(), std::ssize(bytes)).flush()) {
        throw Failure(
            fmt::format("cannot write {}: {}", archive, std::generic_category().message(errno)));
    }
    if (!output.temporary().empty() && os::part_of(output.temporary(), 0, SIZE_MAX) != bytes) {
        throw Failure(
            fmt::format("cannot read back {}: it differs from what was written", archive));
    }
    const os::ScratchDirectory unpacked(scratch.path());
    run({"tar", "-xzf", packed, "-C", unpacked.path()}, "cannot read back");
    run({"diff", "-rq", scratch.path() + "/" + bundle_name, unpacked.path() + "/" + bundle_name},
        "the files are not intact in");
    output.commit();
    return contents;
}

}  // namespace squall::harness::experiment
