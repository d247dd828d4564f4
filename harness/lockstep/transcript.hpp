// All input and output of a host during one run, step by step. It is bounded: steps beyond its
// limit are counted, but not kept.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/lockstep/host.hpp"
#include "history/event.hpp"

namespace squall::harness::lockstep {

class Transcript {
  public:
    /// Input that is no step, such as a stop, does not get a number.
    void begin_step(history::NodeId node, history::Time now, std::string_view input, bool numbered);
    /// Both belong to the latest step.
    void add_line(std::string_view line);
    void add_errors(std::string_view errors);

    /// Returns a place such as "step 17 of n2 (at 1.204 s)", of the latest step of that node.
    [[nodiscard]] std::string place(history::NodeId node) const;

    /// Equal for equal runs.
    [[nodiscard]] std::uint64_t digest() const;

    /// Gives the input of at most `steps_max` steps to a host that was just greeted. Returns the
    /// place and both versions of the first differing line, or nothing.
    [[nodiscard]] std::vector<std::string> first_difference(Host& host,
                                                            std::size_t steps_max) const;

    /// Returns each node's input, output and log, by their paths in the directory of a run.
    [[nodiscard]] std::map<std::string, std::string> files(const std::string& hello_ok) const;

  private:
    struct Place {
        history::NodeId node = 0;
        std::uint64_t number = 0;  ///< Among the steps of that node, from 1.
        history::Time at{};

        [[nodiscard]] std::string text() const;
    };

    /// Offsets in the three texts. The first element of `steps_` is an empty step.
    struct Step {
        Place place;
        std::size_t input_end = 0;
        std::size_t output_end = 0;
        std::size_t errors_end = 0;
    };

    [[nodiscard]] std::string_view part(const std::string& text,
                                        std::size_t Step::*end,
                                        std::size_t step) const {
        return std::string_view(text).substr(steps_[step - 1].*end,
                                             steps_[step].*end - steps_[step - 1].*end);
    }

    std::vector<Step> steps_{Step{}};
    std::map<history::NodeId, Place> latest_;
    std::string input_;
    std::string output_;
    std::string errors_;
    bool full_ = false;
};

}  // namespace squall::harness::lockstep
