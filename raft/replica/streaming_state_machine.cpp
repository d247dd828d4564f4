#include "raft/replica/streaming_state_machine.hpp"

#include <iterator>
#include <sstream>
#include <stdexcept>
#include <utility>

namespace squall::raft::replica {

std::string StreamingStateMachine::snapshot() const {
    std::ostringstream out;
    save_state(*this, out);
    return std::move(out).str();
}

bool StreamingStateMachine::restore(std::string_view bytes) {
    std::istringstream in{std::string(bytes)};
    return load(in);
}

bool is_streaming(const StateMachine& machine) {
    const auto* streaming = dynamic_cast<const StreamingStateMachine*>(&machine);
    return streaming != nullptr && streaming->streams();
}

std::unique_ptr<StateMachine> snapshot_verifier_of(const StateMachine& machine) {
    const auto* streaming = dynamic_cast<const StreamingStateMachine*>(&machine);
    return streaming == nullptr ? nullptr : streaming->snapshot_verifier();
}

void save_state(const StateMachine& machine, std::ostream& out) {
    if (const auto* streaming = dynamic_cast<const StreamingStateMachine*>(&machine)) {
        streaming->save(out);
    } else {
        out << machine.snapshot();
    }
    if (out.fail()) {
        throw std::runtime_error("the state machine could not write its snapshot");
    }
}

bool load_state(StateMachine& machine, std::istream& in) {
    if (auto* streaming = dynamic_cast<StreamingStateMachine*>(&machine)) {
        return streaming->load(in);
    }
    return machine.restore(std::string(std::istreambuf_iterator<char>(in), {}));
}

}  // namespace squall::raft::replica
