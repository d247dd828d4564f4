// Describes a property test of a state machine (docs/guides/raft-library.md#test-it). Tests include
// gtest.hpp, which runs it. This header needs neither GoogleTest nor RapidCheck, so the library is
// built without them and works with the user's versions.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/replica/state_machine.hpp"

namespace squall::testing {

/// A simpler implementation that specifies the responses. The methods mean what those of
/// raft::replica::StateMachine do.
class Model {
  public:
    virtual ~Model() = default;

    virtual std::optional<raft::replica::Outcome> apply(std::string_view command) = 0;
    [[nodiscard]] virtual std::optional<std::string> query(std::string_view question) const = 0;
};

/// Holds an rc::Gen<std::string>, or nothing.
class Generator {
  public:
    Generator() = default;

    template <template <typename> typename Gen>
    Generator(Gen<std::string> gen)  // NOLINT(google-explicit-constructor)
        : draw_([gen = std::move(gen)](std::uint64_t seed, int size) {
              return gen(seed, size).value();
          }) {}

    explicit operator bool() const { return static_cast<bool>(draw_); }

    /// Requires a generator. Equal arguments give equal bytes.
    [[nodiscard]] std::string operator()(std::uint64_t seed, int size) const {
        return draw_(seed, size);
    }

  private:
    std::function<std::string(std::uint64_t, int)> draw_;
};

/// Initialize it with designators. Later versions may append members.
struct StateMachineTest {
    /// Required. Instances must share no state.
    raft::replica::MakeStateMachine machine = {};
    /// Required. Any bytes, including commands that `apply` rejects.
    Generator commands = {};
    Generator queries = {};
    /// Without a model, a sequential instance of the state machine specifies the responses.
    std::function<std::unique_ptr<Model>()> model = {};
    /// The seed of the first run; each further run takes the next. $SQUALL_SEED overrides it.
    std::uint64_t seed = 1;
    /// So many runs must pass. A run counts only if a client saw a command accepted and, if there
    /// are queries, one of them answered. The test fails if most runs do not count.
    std::uint32_t runs = 200;
    /// Commands and queries in each run.
    std::uint32_t operations = 200;
    /// No further run starts after this time, and those that have passed suffice, with a warning
    /// on standard error. Shrinking a failure may take half as long again.
    std::chrono::milliseconds time_limit = std::chrono::seconds(10);
};

namespace detail {

struct Conclusion {
    bool passed = false;
    std::string message;
};

/// `argument` makes this program run only the calling test; it may be empty.
[[nodiscard]] Conclusion run(const StateMachineTest& test, const std::string& argument);

}  // namespace detail
}  // namespace squall::testing
