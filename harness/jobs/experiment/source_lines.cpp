#include "harness/jobs/experiment/source_lines.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <sstream>
#include <utility>

#include "harness/support/failure.hpp"
#include "harness/support/os/captured_child.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/find_program.hpp"
#include "history/utf8.hpp"

namespace squall::harness::experiment {
namespace {

namespace fs = std::filesystem;

/// The frames at each address of one object. There are several where calls were inlined.
using Symbols = std::map<std::string, Stack>;

void read_symbols(const std::string& object, Symbols& symbols) {
    constexpr std::size_t addresses_max = 2000;
    os::Command command{os::find_program("addr2line", "."), {"-aCfie", object}, {}};
    if (command.program.empty() || symbols.size() > addresses_max) {
        return;
    }
    for (const auto& [address, frames] : symbols) {
        command.arguments.push_back(address);
    }
    std::istringstream output;
    try {
        output.str(os::run_captured(command, std::chrono::seconds(20), nullptr).output);
    } catch (const Failure&) {
        return;
    }
    // Each address is echoed, and followed by pairs of a function and its place.
    Stack* frames = nullptr;
    auto next = symbols.begin();
    for (std::string function, place; std::getline(output, function);) {
        if (function.starts_with("0x") && next != symbols.end()) {
            frames = &next++->second;
        } else if (frames != nullptr && std::getline(output, place)) {
            const std::size_t colon = std::min(place.rfind(':'), place.size());
            const auto line = static_cast<std::uint32_t>(
                std::strtoul(place.substr(std::min(colon + 1, place.size())).c_str(), nullptr, 10));
            frames->push_back({.function = function,
                               .file = line == 0 ? "" : place.substr(0, colon),
                               .line = line});
        }
    }
}

bool is_native(const Frame& frame) {
    return frame.object.starts_with('/') &&
           is_tested_code({.function = {}, .object = frame.object}) &&
           frame.address.starts_with("0x");
}

void resolve_addresses(std::span<Stack* const> stacks) {
    std::map<std::string, Symbols> objects;
    for (const Stack* stack : stacks) {
        for (const Frame& frame : *stack) {
            if (is_native(frame)) {
                objects[frame.object].try_emplace(frame.address);
            }
        }
    }
    for (auto& [object, symbols] : objects) {
        read_symbols(object, symbols);
    }
    for (Stack* stack : stacks) {
        for (const Frame& frame : std::exchange(*stack, {})) {
            const Stack resolved =
                is_native(frame) ? objects[frame.object][frame.address] : Stack();
            for (Frame each : resolved.empty() ? Stack{frame} : resolved) {
                each.object = frame.object;
                each.address = frame.address;
                stack->push_back(std::move(each));
            }
        }
    }
}

/// A compiler may have replaced the beginning of the path by the name of a module.
fs::path find_source(const Plan& plan, const std::string& file) {
    std::error_code ignored;
    const fs::path folder = fs::path(node_program(plan, "")).parent_path();
    if (file.starts_with('/')) {
        return fs::is_regular_file(file, ignored) ? file : "";
    }
    std::vector<fs::path> roots{plan.library.directory};
    // A file of a versioned dependency may have the name of one of the user's.
    if (file.find('@') == std::string::npos) {
        roots.insert(roots.end(), {folder, "."});
    }
    for (std::size_t begin = 0; begin != std::string::npos; begin = file.find('/', begin + 1)) {
        for (const fs::path& root : roots) {
            fs::path path = root / file.substr(begin == 0 ? 0 : begin + 1);
            if (!root.empty() && fs::is_regular_file(path, ignored)) {
                return path;
            }
        }
    }
    return {};
}

std::string source_of(const Plan& plan, const Frame& frame) {
    constexpr std::size_t line_bytes_max = 120;
    const fs::path path = find_source(plan, frame.file);
    // A stack is the program's own text, so it must not make Squall quote any other file.
    constexpr auto extensions = std::to_array<std::string_view>(
        {".go", ".py", ".rs", ".java", ".c", ".cc", ".cpp", ".cxx", ".h", ".hpp", ".hxx"});
    const std::string program = frame.object.empty() ? node_program(plan, "") : frame.object;
    if (std::error_code ignored;
        std::ranges::count(extensions, path.extension().string()) == 0 ||
        (path.extension() != ".py" &&
         fs::last_write_time(path, ignored) > fs::last_write_time(program, ignored))) {
        return "";
    }
    std::istringstream text(os::content_of(path));
    std::string line;
    for (std::uint32_t number = 0; number < frame.line; ++number) {
        if (!std::getline(text, line)) {
            return "";
        }
    }
    line.erase(0, line.find_first_not_of(" \t"));
    line.erase(line.find_last_not_of(" \t\r") + 1);
    return history::utf8::shortened(line, line_bytes_max, "...");
}

}  // namespace

void add_source_lines(const Plan& plan, std::span<Stack* const> stacks) {
    resolve_addresses(stacks);
    std::map<std::pair<std::string, std::uint32_t>, std::string> known;
    for (Stack* stack : stacks) {
        for (Frame& frame : *stack) {
            if (frame.line > 0 && is_tested_code(frame)) {
                const auto [entry, is_new] = known.try_emplace({frame.file, frame.line});
                frame.source = entry->second = is_new ? source_of(plan, frame) : entry->second;
            }
        }
    }
}

}  // namespace squall::harness::experiment
