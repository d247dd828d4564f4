// What Run has decided during one input: collects the actions, numbers the events and stamps them
// with the time of the input. Part of Run; nobody else includes it.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/node_names.hpp"
#include "harness/run/run.hpp"
#include "history/notes.hpp"

namespace squall::harness {

class RunOutput {
  public:
    explicit RunOutput(NodeNames names) : names_(names) {}

    /// For what is told in words.
    [[nodiscard]] const NodeNames& names() const { return names_; }

    /// Starts a new input. Time never goes back, whatever the driver says.
    void begin(Time now) { now_ = now > now_ ? now : now_; }

    [[nodiscard]] Time now() const { return now_; }

    /// A copy is made where it is to stay.
    template <typename Event>
    void record(Event&& event, bool audit = false) {
        if (actions_.empty()) {
            actions_.reserve(2);  // Most inputs lead to an event and what follows from it.
        }
        RunAction& action =
            actions_.emplace_back(std::in_place_type<Record>, std::forward<Event>(event), audit);
        history::Event& recorded = std::get<Record>(action).event;
        recorded.index = (audit ? next_audit_index_ : next_index_)++;
        recorded.time = now_;
    }

    template <typename Note>
    void note(const Note& note) {
        history::Event event;
        event.type = history::EventType::note;
        event.text = names_.in(history::to_text(note));
        record(std::move(event));
    }

    template <typename Action>
    void push(Action action) {
        actions_.emplace_back(std::move(action));
    }

    /// `actions` is empty, and its memory serves the next input.
    void take(std::vector<RunAction>& actions) { actions.swap(actions_); }

    [[nodiscard]] QuoteTally& error_responses() { return error_responses_; }

  private:
    QuoteTally error_responses_;
    NodeNames names_;
    Time now_{};
    std::uint64_t next_index_ = 0;
    std::uint64_t next_audit_index_ = 0;
    std::vector<RunAction> actions_;
};

}  // namespace squall::harness
