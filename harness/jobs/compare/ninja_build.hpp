// Reads what Ninja reports about a build, and finds the objects that two builds compile alike.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace squall::harness::compare {

/// A CMake build as Ninja describes it. All paths are absolute.
struct FinishedBuild {
    std::string root;      ///< The source directory.
    std::string build;     ///< The build directory, below the root.
    std::string commands;  ///< The output of `ninja -t commands`.
    std::string deps;      ///< The output of `ninja -t deps`.
};

/// Lists of words or files, by the path of an object within its build directory.
using ByObject = std::map<std::string, std::vector<std::string>>;

/// Returns whether a shell, Ninja and a dependency file all take the path literally.
[[nodiscard]] bool is_plain(std::string_view path);

[[nodiscard]] bool below(std::string_view path, std::string_view directory);

[[nodiscard]] std::vector<std::string> command_words(const std::string& line);

/// Returns an empty string if the flag is absent or last.
[[nodiscard]] std::string word_after(const std::vector<std::string>& words, std::string_view flag);

/// Returns the arguments of each compilation among these lines, without launcher and compiler.
[[nodiscard]] ByObject compilations(const std::string& commands);

/// Returns the absolute paths of the files that each object was compiled from.
[[nodiscard]] ByObject object_inputs(const FinishedBuild& finished);

/// Returns the counterpart in `to` of a path or -I option of `from`. Other words stay the same.
[[nodiscard]] std::string relocated(const std::string& word,
                                    const FinishedBuild& from,
                                    const FinishedBuild& to);

/// Returns the inputs of those objects of `donor` that `wanted` compiles with the same arguments.
/// Such an object can be reused if it is up to date, both builds use the same compiler, and each
/// input has the same content as its counterpart.
[[nodiscard]] ByObject objects_compiled_alike(const FinishedBuild& donor,
                                              const FinishedBuild& wanted);

}  // namespace squall::harness::compare
