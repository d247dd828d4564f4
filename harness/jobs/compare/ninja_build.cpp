#include "harness/jobs/compare/ninja_build.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <utility>

#include "history/assert.hpp"

namespace squall::harness::compare {

bool is_plain(std::string_view path) {
    return std::ranges::all_of(path, [](unsigned char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               std::string_view("/._-+@").find(static_cast<char>(c)) != std::string_view::npos;
    });
}

bool below(std::string_view path, std::string_view directory) {
    return path.size() > directory.size() && path.starts_with(directory) &&
           path[directory.size()] == '/';
}

std::vector<std::string> command_words(const std::string& line) {
    std::istringstream in(line);
    return {std::istream_iterator<std::string>(in), {}};
}

std::string word_after(const std::vector<std::string>& words, std::string_view flag) {
    const auto found = std::ranges::find(words, flag);
    return found == words.end() || std::next(found) == words.end() ? "" : *std::next(found);
}

ByObject compilations(const std::string& commands) {
    ByObject found;
    std::istringstream in(commands);
    for (std::string line; std::getline(in, line);) {
        auto words = command_words(line.substr(std::min(line.find(" -"), line.size())));
        const std::string object = word_after(words, "-o");
        if (!object.empty() && !word_after(words, "-c").empty()) {
            found[object] = std::move(words);
        }
    }
    return found;
}

ByObject object_inputs(const FinishedBuild& finished) {
    constexpr std::string_view indent = "    ";
    ByObject found;
    std::string object;
    std::istringstream in(finished.deps);
    for (std::string line; std::getline(in, line);) {
        if (line.starts_with(indent)) {
            // ccache may have made the path relative to the build directory.
            const auto file = std::filesystem::path(finished.build) / line.substr(indent.size());
            found[object].push_back(file.lexically_normal().string());
        } else {
            object = line.substr(0, line.find(": #deps"));
        }
    }
    return found;
}

std::string relocated(const std::string& word, const FinishedBuild& from, const FinishedBuild& to) {
    SQUALL_ASSERT(below(from.build, from.root));
    const std::string option = word.starts_with("-I") ? "-I" : "";
    const std::string path = word.substr(option.size());
    if (path == from.build || below(path, from.build)) {
        return option + to.build + path.substr(from.build.size());
    }
    if (path == from.root || below(path, from.root)) {
        return option + to.root + path.substr(from.root.size());
    }
    return word;
}

ByObject objects_compiled_alike(const FinishedBuild& donor, const FinishedBuild& wanted) {
    const ByObject needed = compilations(wanted.commands);
    const ByObject inputs = object_inputs(donor);
    ByObject alike;
    for (auto& [object, words] : compilations(donor.commands)) {
        for (std::string& word : words) {
            word = relocated(word, donor, wanted);
        }
        if (needed.contains(object) && needed.at(object) == words && inputs.contains(object) &&
            std::ranges::all_of(inputs.at(object), is_plain)) {
            alike[object] = inputs.at(object);
        }
    }
    return alike;
}

}  // namespace squall::harness::compare
