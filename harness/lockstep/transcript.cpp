#include "harness/lockstep/transcript.hpp"

#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "harness/lockstep/effects.hpp"
#include "harness/lockstep/hello.hpp"

namespace squall::harness::lockstep {

namespace {

constexpr std::size_t transcript_bytes_max = std::size_t{256} << 20U;
constexpr std::size_t errors_bytes_max = std::size_t{16} << 20U;

/// Removes the first line from `text`, and returns it without its newline.
std::string_view take_line(std::string_view& text) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    return line;
}

/// Returns a description instead if the host fails.
std::string next_line_of(Host& host) {
    try {
        return std::string(host.receive());
    } catch (const HostFailure& failure) {
        return "the host " + failure.problem;
    }
}

/// Long lines are shown from shortly before the place at which they differ.
std::vector<std::string> both_lines(std::string place,
                                    std::string_view first,
                                    std::string_view again) {
    constexpr std::size_t context = 200;
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(first, again).in1 - first.begin());
    const std::size_t from = same - std::min(same, context);
    const char* cut = from > 0 ? "..." : "";
    return {std::move(place),
            fmt::format("first: {}{}", cut, quoted_line(first.substr(from))),
            fmt::format("again: {}{}", cut, quoted_line(again.substr(from)))};
}

}  // namespace

std::string Transcript::Place::text() const {
    return fmt::format("step {} of n{} (at {:.3f} s)", number, node, history::to_seconds(at));
}

void Transcript::begin_step(history::NodeId node,
                            history::Time now,
                            std::string_view input,
                            bool numbered) {
    Place& latest = latest_[node];
    latest = {node, latest.number + (numbered ? 1 : 0), now};
    full_ = full_ || input_.size() + output_.size() > transcript_bytes_max;
    if (!full_) {
        input_ += input;
        steps_.push_back({latest, input_.size(), output_.size(), errors_.size()});
    }
}

void Transcript::add_line(std::string_view line) {
    if (!full_) {
        output_ += line;
        output_ += '\n';
        steps_.back().output_end = output_.size();
    }
}

void Transcript::add_errors(std::string_view errors) {
    if (!full_ && errors_.size() < errors_bytes_max) {
        errors_ += errors;
        steps_.back().errors_end = errors_.size();
    }
}

std::string Transcript::place(history::NodeId node) const {
    return latest_.at(node).text();
}

std::uint64_t Transcript::digest() const {
    return std::hash<std::string>()(output_);
}

std::vector<std::string> Transcript::first_difference(Host& host, std::size_t steps_max) const {
    for (std::size_t i = 1; i < steps_.size() && i <= steps_max; ++i) {
        host.send(part(input_, &Step::input_end, i));
        std::string_view expected = part(output_, &Step::output_end, i);
        for (std::size_t number = 1; !expected.empty(); ++number) {
            const std::string_view first = take_line(expected);
            if (const std::string again = next_line_of(host); again != first) {
                return both_lines(
                    fmt::format("line {} in {}", number, steps_[i].place.text()), first, again);
            }
        }
    }
    return {};
}

std::map<std::string, std::string> Transcript::files(const std::string& hello_ok) const {
    std::map<std::string, std::string> all;
    for (const auto& [node, unused] : latest_) {
        const std::string folder = fmt::format("nodes/{}/", node);
        std::string& input = all[folder + "input.jsonl"] = hello_line;
        std::string& output = all[folder + "output.jsonl"] = hello_ok + "\n";
        std::string& log = all[folder + "log"];
        for (std::size_t i = 1; i < steps_.size(); ++i) {
            if (steps_[i].place.node != node) {
                continue;
            }
            input += part(input_, &Step::input_end, i);
            output += part(output_, &Step::output_end, i);
            for (std::string_view errors = part(errors_, &Step::errors_end, i); !errors.empty();) {
                log += fmt::format(
                    "t={:.6f} {}\n", history::to_seconds(steps_[i].place.at), take_line(errors));
            }
        }
    }
    return all;
}

}  // namespace squall::harness::lockstep
