#include "harness/testing/replay.hpp"

#include <array>
#include <memory>
#include <stdexcept>
#include <string_view>

#include <fmt/format.h>

#include "raft/replica/snapshot_buffers.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace squall::testing {
namespace {

using raft::replica::MakeStateMachine;
using raft::replica::StateMachine;

/// One call of a twin, and what the twin shows of it. Empty members are not compared.
struct Turn {
    const MakeStateMachine& make;
    std::unique_ptr<StateMachine>& machine;
    const Call& call;
    bool last = false;
    std::optional<std::string> response = {};
    std::optional<std::string> before = {};  ///< The snapshot of the state before the call.
    std::optional<std::string> after = {};

    void play() {
        response = call.on(*machine);
        after = text_of(machine->snapshot());
    }

    void restore(const std::string& snapshot) {
        if (!machine->restore(snapshot)) {
            throw std::runtime_error("restore() refused a snapshot");
        }
    }
};

void play_plainly(Turn& turn) {
    turn.play();
}

// The next two reveal what queries and snapshots change outside the snapshot, such as a cache.

void play_with_more_reads(Turn& turn) {
    if (!turn.call.command) {
        turn.play();
    }
    turn.play();
}

void play_with_fewer_reads(Turn& turn) {
    if (turn.last) {
        turn.play();
    } else if (turn.call.command) {
        turn.response = turn.call.on(*turn.machine);
    }
}

void play_restored(Turn& turn) {
    const std::string snapshot = turn.machine->snapshot();
    turn.machine = turn.make();
    turn.restore(snapshot);
    turn.before = text_of(turn.machine->snapshot());
    turn.play();
}

struct StringSink final : raft::SnapshotSink {
    void append(std::string_view bytes) override { data->append(bytes); }

    std::shared_ptr<const raft::SnapshotSource> finish() override { return nullptr; }

    std::shared_ptr<std::string> data = std::make_shared<std::string>();
};

/// Uses the stream buffers of a node. Unlike those of `snapshot` and `restore`, they do not seek.
void play_streamed(Turn& turn) {
    if (!raft::replica::is_streaming(*turn.machine)) {
        return;
    }
    StringSink sink;
    // `save` cannot observe the capacity, and a node's would be slow to allocate for every call.
    raft::replica::SinkBuffer written(sink, raft::limits::kib(1));
    std::ostream out(&written);
    out.exceptions(std::ios::badbit);
    raft::replica::save_state(*turn.machine, out);
    written.drain();

    const raft::Snapshot snapshot{.data = sink.data};
    raft::replica::SourceBuffer read(snapshot, 0, sink.data->size());
    std::istream in(&read);
    in.exceptions(std::ios::badbit);
    turn.machine = turn.make();
    if (!raft::replica::load_state(*turn.machine, in)) {
        throw std::runtime_error("load() refused a snapshot");
    }
    turn.before = text_of(turn.machine->snapshot());
    turn.play();
}

void play_rolled_back(Turn& turn) {
    const std::string snapshot = turn.machine->snapshot();
    turn.play();
    turn.restore(snapshot);
    turn.before = text_of(turn.machine->snapshot());
    turn.play();
}

/// A node only takes the snapshot of a copy, and does so while the original goes on.
void play_copied(Turn& turn) {
    const std::unique_ptr<StateMachine> copy = turn.machine->copy();
    turn.play();
    if (copy != nullptr) {
        turn.before = text_of(copy->snapshot());
    }
}

struct Twin {
    std::string_view defect;
    std::string_view instance;
    void (*play)(Turn&);
};

/// Each twin relies on what those before it have tested.
constexpr std::array twins{
    Twin{"The state machine is not deterministic", "on a second instance", play_plainly},
    Twin{"Reading changes the state", "when each query is repeated", play_with_more_reads},
    Twin{
        "Reading changes the state", "without earlier queries or snapshots", play_with_fewer_reads},
    Twin{"The snapshot does not restore the state", "on a restored instance", play_restored},
    Twin{"save() or load() fails on a node's streams, which cannot seek or report their size",
         "with these streams",
         play_streamed},
    Twin{"restore() keeps old state", "after restoring a used instance", play_rolled_back},
    Twin{"copy() is not an independent, equal copy", "with copy()", play_copied},
};

std::optional<Violation> compare(const Twin& twin,
                                 const MakeStateMachine& make,
                                 std::span<const Call> calls,
                                 const Replay& reference) {
    std::unique_ptr<StateMachine> machine;
    for (std::size_t i = 0; i < calls.size(); ++i) {
        const auto differs =
            [&](std::string_view what, const std::string& seen, const std::string& expected) {
                return Violation{i + 1,
                                 fmt::format(R"({} {} is "{}", but "{}" {})",
                                             what,
                                             calls[i].text,
                                             expected,
                                             seen,
                                             twin.instance)};
            };
        Turn turn{make, machine, calls[i], i + 1 == calls.size()};
        try {
            machine = i == 0 ? make() : std::move(machine);
            twin.play(turn);
        } catch (...) {
            return Violation{i + 1,
                             fmt::format("a call fails {}: {}", twin.instance, exception_text())};
        }
        if (turn.response && turn.response != reference.responses[i]) {
            return differs("the response to", *turn.response, reference.responses[i]);
        }
        if (turn.before && turn.before != reference.snapshots[i]) {
            return differs("the snapshot before", *turn.before, reference.snapshots[i]);
        }
        if (turn.after && turn.after != reference.snapshots[i + 1]) {
            return differs("the snapshot after", *turn.after, reference.snapshots[i + 1]);
        }
    }
    return std::nullopt;
}

/// A node keeps no record of a rejected command, so a retry would repeat its effect.
std::optional<Violation> unexpected_change(std::span<const Call> calls, const Replay& reference) {
    for (std::size_t i = 0; i < calls.size(); ++i) {
        const bool read_only = !calls[i].command || reference.responses[i] == rejected_text;
        if (read_only && reference.snapshots[i] != reference.snapshots[i + 1]) {
            return Violation{
                i + 1,
                fmt::format(R"({} changes the state: {} turns the snapshot "{}" into "{}")",
                            calls[i].command ? "A rejected command" : "Reading",
                            calls[i].text,
                            reference.snapshots[i],
                            reference.snapshots[i + 1])};
        }
    }
    return std::nullopt;
}

Replay play_reference(const MakeStateMachine& make, std::span<const Call> calls) {
    Replay reference;
    try {
        const std::unique_ptr<StateMachine> machine = make();
        reference.snapshots.push_back(text_of(machine->snapshot()));
        for (const Call& call : calls) {
            reference.responses.push_back(call.on(*machine));
            reference.snapshots.push_back(text_of(machine->snapshot()));
        }
    } catch (...) {
        reference.violation = {reference.snapshots.size(),
                               "The state machine throws: " + exception_text()};
    }
    return reference;
}

/// Chance can spare the first twin and hit any other. The defect of a twin is therefore blamed only
/// for a difference that is the same every time.
bool recurs(const Twin& twin,
            const MakeStateMachine& make,
            std::span<const Call> calls,
            const Violation& violation) {
    constexpr int repetitions = 20;
    for (int i = 0; i < repetitions; ++i) {
        const Replay reference = play_reference(make, calls);
        if (reference.violation || compare(twin, make, calls, reference) != violation) {
            return false;
        }
    }
    return true;
}

}  // namespace

Replay replay(const MakeStateMachine& make, std::span<const Call> calls) {
    Replay reference = play_reference(make, calls);
    if (reference.violation) {
        return reference;
    }
    for (const Twin& twin : twins) {
        if (const std::optional<Violation> found = compare(twin, make, calls, reference)) {
            const Twin& blamed =
                recurs(twin, make, calls.first(found->calls), *found) ? twin : twins.front();
            reference.violation = {found->calls,
                                   fmt::format("{}: {}", blamed.defect, found->reason)};
            return reference;
        }
    }
    reference.violation = unexpected_change(calls, reference);
    return reference;
}

std::optional<Violation> compare_with_model(const StateMachineTest& test,
                                            std::span<const Call> calls,
                                            const Replay& reference) {
    std::size_t i = 0;
    try {
        for (const std::unique_ptr<Model> model = test.model(); i < calls.size(); ++i) {
            const std::string expected = calls[i].on(*model);
            if (expected != reference.responses[i]) {
                return Violation{
                    i + 1,
                    fmt::format(
                        R"(The model disagrees: the response to {} is "{}", but "{}" in the model)",
                        calls[i].text,
                        reference.responses[i],
                        expected)};
            }
        }
    } catch (...) {
        return Violation{i + 1, "The model throws: " + exception_text()};
    }
    return std::nullopt;
}

}  // namespace squall::testing
