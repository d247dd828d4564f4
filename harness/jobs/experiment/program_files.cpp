#include "harness/jobs/experiment/program_files.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <set>
#include <sstream>
#include <string_view>

#include "harness/support/os/find_program.hpp"
#include "harness/systems/services/launch.hpp"

namespace squall::harness::experiment {

namespace {

namespace fs = std::filesystem;

bool is_plain_file(const fs::path& path) {
    std::error_code ignored;
    return fs::is_regular_file(path, ignored);
}

bool has_code_extension(const fs::path& path) {
    constexpr std::array<std::string_view, 10> extensions{
        ".py", ".sh", ".js", ".mjs", ".rb", ".pl", ".lua", ".jar", ".class", ".so"};
    return std::ranges::count(extensions, path.extension().string()) > 0;
}

class FileCollector {
  public:
    explicit FileCollector(fs::path folder) : folder_(std::move(folder)) {}

    void add_command(const std::vector<std::string>& words) {
        std::string previous;
        for (const std::string& word : words) {
            for (const std::string& token :
                 is_plain_file(word) ? std::vector{word} : services::shell_tokens(word)) {
                if (previous == "-m") {
                    add_module(".", token);
                    add_module(folder_, token);
                } else if (previous == "-cp" || previous == "-classpath") {
                    add_directory(token);
                }
                add_named(token);
                previous = token;
            }
        }
    }

    /// Follows the scripts among the files, and those that they lead to.
    std::vector<fs::path> take() {
        std::size_t followed = 0;
        while (followed < files_.size()) {
            const fs::path script = files_[followed++];  // The list grows meanwhile.
            if (!is_version_shim(script)) {
                follow(script);
            }
        }
        return std::move(files_);
    }

  private:
    void add_named(const std::string& name) {
        if (!add(name) && !add(folder_ / name)) {
            add(os::find_program(name, "."));
        }
    }

    /// Adds the code below a directory, in a fixed order.
    void add_directory(const fs::path& directory) {
        constexpr std::size_t entries_max = 10'000;
        std::set<fs::path> found;
        std::size_t entries = 0;
        std::error_code error;
        for (fs::recursive_directory_iterator entry(directory, error), end;
             !error && entry != end && ++entries < entries_max;
             entry.increment(error)) {
            if (has_code_extension(entry->path())) {
                found.insert(entry->path());
            }
        }
        for (const fs::path& file : found) {
            add(file);
        }
    }

    /// Adds a Python module, or its whole top-level package.
    void add_module(const fs::path& beside, const std::string& dotted) {
        const std::size_t begin = std::min(dotted.find_first_not_of('.'), dotted.size());
        const std::string name = dotted.substr(begin, dotted.find('.', begin) - begin);
        if (!name.empty() && name.find('/') == name.npos && !add(beside / (name + ".py"))) {
            add_directory(beside / name);
        }
    }

    bool add(const fs::path& path) {
        constexpr std::size_t files_max = 2000;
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
        std::istringstream lines(text);
        for (std::string line; std::getline(lines, line);) {
            const std::vector<std::string> tokens = services::shell_tokens(line);
            for (std::size_t i = 0; i < tokens.size(); ++i) {
                const std::string& token = tokens[i];
                const std::size_t slash = token.find('/');
                if (i > 0 && slash == token.npos && tokens[i - 1] == "exec") {
                    add(os::find_program(token, beside));
                } else if (i > 0 && slash == token.npos &&
                           (tokens[0] == "import" || tokens[0] == "from")) {
                    add_module(beside, token);
                } else if (token.find_first_of("./") != token.npos && !add_code(beside / token) &&
                           slash != token.npos && !add_code(beside / (token + ".js"))) {
                    // A variable, or "$(dirname "$0")", often stands for the script's directory.
                    add_code(beside / token.substr(slash + 1));
                }
            }
        }
    }

    fs::path folder_;
    std::vector<fs::path> files_;
};

}  // namespace

bool is_version_shim(const fs::path& file) {
    return file.parent_path().filename() == "shims";
}

std::vector<fs::path> program_files(const Plan& plan) {
    const services::Inventory inventory = services::inventory_of(plan);
    FileCollector collector(inventory.folder);
    collector.add_command(services::node_words(plan));
    for (const std::vector<std::string>& command : inventory.helpers) {
        collector.add_command(command);
    }
    collector.add_command(plan.model_program);
    return collector.take();
}

}  // namespace squall::harness::experiment
