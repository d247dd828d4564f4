#include "harness/experiment/program_files.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <set>
#include <string_view>

#include "harness/os/find_program.hpp"
#include "harness/services/launch.hpp"

namespace squall::harness::experiment {

namespace {

namespace fs = std::filesystem;

bool is_plain_file(const fs::path& path) {
    std::error_code ignored;
    return fs::is_regular_file(path, ignored);
}

bool has_code_extension(const fs::path& path) {
    constexpr std::array<std::string_view, 9> extensions{
        ".py", ".sh", ".js", ".mjs", ".rb", ".pl", ".lua", ".jar", ".so"};
    return std::ranges::count(extensions, path.extension().string()) > 0;
}

/// Splits text into possible file names. The target of a redirection is output, and is left out.
std::vector<std::string> tokens_of(std::string_view text) {
    constexpr std::string_view separators = " \t\r\n\"'`;|&()<>=,:";
    std::vector<std::string> tokens;
    for (std::size_t end = 0, begin = text.find_first_not_of(separators); begin != text.npos;
         begin = text.find_first_not_of(separators, end)) {
        const bool redirected = text.substr(end, begin - end).find('>') != text.npos;
        end = std::min(text.find_first_of(separators, begin), text.size());
        if (!redirected) {
            tokens.emplace_back(text.substr(begin, end - begin));
        }
    }
    return tokens;
}

class FileCollector {
  public:
    explicit FileCollector(fs::path folder) : folder_(std::move(folder)) {}

    void add_command(const std::vector<std::string>& words) {
        for (const std::string& word : words) {
            if (add_named(word)) {
                continue;
            }
            for (const std::string& token : tokens_of(word)) {
                add_named(token);
            }
        }
    }

    /// Follows the scripts among the files, and those that they lead to.
    std::vector<fs::path> take() {
        for (std::size_t i = 0; i < files_.size(); ++i) {
            const fs::path script = files_[i];  // The list grows meanwhile.
            follow(script);
        }
        return std::move(files_);
    }

  private:
    bool add_named(const std::string& name) {
        return !name.empty() &&
               (add(name) || add(folder_ / name) || add(os::find_program(name, ".")));
    }

    bool add(const fs::path& path) {
        constexpr std::size_t files_max = 200;
        if (!is_plain_file(path)) {
            return false;
        }
        const fs::path file = fs::absolute(path).lexically_normal();
        const bool changes_by_itself =
            file.native().starts_with("/proc/") || file.native().starts_with("/dev/") ||
            file.native().starts_with("/sys/") || file.extension() == ".log";
        if (!changes_by_itself && files_.size() < files_max &&
            std::ranges::count(files_, file) == 0) {
            files_.push_back(file);
        }
        return true;
    }

    /// Only code counts here, because a script also names the files that it writes.
    void follow(const fs::path& script) {
        std::string text(std::size_t{256} << 10U, '\0');
        std::ifstream file(script, std::ios::binary);
        file.read(text.data(), static_cast<std::streamsize>(text.size()));
        text.resize(static_cast<std::size_t>(file.gcount()));
        if (text.find('\0') != text.npos ||
            !(text.starts_with("#!") || has_code_extension(script))) {
            return;
        }
        const fs::path beside = script.parent_path();
        const auto add_code = [this](const fs::path& path) {
            return (has_code_extension(path) ||
                    !os::find_program(fs::absolute(path), ".").empty()) &&
                   add(path);
        };
        std::set<std::string> seen;
        std::string previous;
        for (std::string& token : tokens_of(text)) {
            if (previous == "exec" && token.find('/') == token.npos) {
                add(os::find_program(token, beside));
            } else if (previous == "import" || previous == "from") {
                std::ranges::replace(token, '.', '/');
                add(beside / (token.substr(token.find_first_not_of('/') == 1 ? 1 : 0) + ".py"));
            } else if (token.find_first_of("./") != token.npos && seen.insert(token).second) {
                // A variable, or "$(dirname "$0")", often stands for the script's directory.
                const std::size_t slash = token.find('/');
                static_cast<void>(
                    add_code(beside / token) ||
                    (slash != token.npos && add_code(beside / token.substr(slash + 1))));
            }
            previous = std::move(token);
        }
    }

    fs::path folder_;
    std::vector<fs::path> files_;
};

}  // namespace

std::vector<fs::path> files_of_command(const std::vector<std::string>& words,
                                       const fs::path& folder) {
    FileCollector collector(folder);
    collector.add_command(words);
    return collector.take();
}

std::vector<fs::path> program_files(const Plan& plan) {
    if (plan.service.empty()) {
        std::vector<std::string> words = plan.program;
        words.insert(words.end(), plan.upgrade_from.begin(), plan.upgrade_from.end());
        return files_of_command(words, ".");
    }
    const services::Description service =
        services::read_description(plan.service, plan.service_file);
    FileCollector collector(service.folder);
    const auto add = [&](const std::vector<std::string>& words) {
        collector.add_command(services::words_of(words, {{"folder", service.folder}}));
    };
    add(plan.program);
    if (plan.program.size() == 1) {
        add({service.command.begin() + 1, service.command.end()});
    }
    add(plan.upgrade_from);
    for (const auto& [name, value] : service.environment) {
        if (value.find("{folder}") != std::string::npos) {
            add({value});
        }
    }
    add(service.client_command);
    for (const services::Hook* hook : service.hooks()) {
        add(hook->command);
    }
    return collector.take();
}

}  // namespace squall::harness::experiment
