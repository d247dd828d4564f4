// Jepsen's tests of many objects (jepsen.independent) write every value as [key value]. Whether a
// file does so, and taking the two apart, is decided here for every reader of Jepsen's formats.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>

#include "history/formats/edn.hpp"
#include "history/formats/import.hpp"

namespace squall::history::formats {

/// An operation's event as it stands in the file: its value may still have its key in it.
struct WrittenEvent {
    ImportedEvent event;  ///< Without `value`.
    Edn value;
    bool has_value = false;
};

/// Whether an error or the value of a failure says that the queue was empty.
[[nodiscard]] bool says_empty(const Edn& reason);

/// Hands events on to an importer, in order, with keys and values told apart. Throws BadInput.
class KeyedEvents {
  public:
    /// `keyed`: known already. Otherwise it is seen by the first event that tells.
    /// `single_operations` is that of ReadOptions.
    KeyedEvents(Importer& importer, std::optional<bool> keyed, bool single_operations)
        : importer_(importer), keyed_(keyed), single_operations_(single_operations) {}

    void add(WrittenEvent&& written);

    /// Hands on what waited for an event that tells: there was none.
    void finish();

  private:
    void import(WrittenEvent& written);
    void import_undecided();
    void name_transaction(WrittenEvent& written);

    Importer& importer_;
    std::optional<bool> keyed_;
    bool single_operations_;
    bool guessed_ = false;  ///< `keyed_` was set because too many events waited.
    std::deque<WrittenEvent> undecided_;
    std::set<std::string> step_functions_;  ///< Functions whose values were lists of steps.
};

}  // namespace squall::history::formats
