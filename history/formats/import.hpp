// What the readers of foreign formats share: events of one line or form on their way into a
// CompactHistory, and the meaning of failed operations.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "history/compact_builder.hpp"
#include "history/formats/caveats.hpp"
#include "history/formats/edn.hpp"
#include "history/formats/format.hpp"

namespace squall::history::formats {

/// What is wrong, and where. Thrown by readers, caught in format.cpp.
struct BadInput {
    std::size_t line = 0;
    std::string field;
    std::string problem;
};

/// One event, whatever it was written as.
struct ImportedEvent {
    std::size_t line = 0;
    EventType type = EventType::note;  ///< Only invoke, ok, fail and info.
    ClientId client = 0;
    std::string function;
    std::string key;
    Value value;                          ///< invoke: the argument; ok: the result.
    bool any_result = false;              ///< ok: the value is not known.
    bool explained = false;               ///< fail: it says why.
    std::optional<LogPosition> position;  ///< Completions of transactions.
    bool found_empty = false;             ///< fail: the reason is that the queue was empty.
};

/// Replaces each `drain` by a dequeue for each element. The dequeues of one drain are adjacent, in
/// the order of its result, and share its events. Warns of drains that list no elements.
void split_drains(Imported& imported);

/// Takes events in their order. Throws BadInput.
class Importer {
  public:
    /// `verbatim` is that of ReadOptions.
    Importer(FailedCas failed_cas, bool verbatim) : failed_cas_(failed_cas), verbatim_(verbatim) {}

    void add(const ImportedEvent& event);

    /// Sets the history, the number of events and, unless the file named one, the model.
    void finish(Imported& imported);

    /// `finish` reports them.
    [[nodiscard]] Caveats& caveats() { return caveats_; }

  private:
    void append(const ImportedEvent& event);
    void complete(const ImportedEvent& event, EventIndex index);
    void append_completions();
    void observe_empty_queues(Imported& imported) const;
    [[nodiscard]] bool changes_argument(const ImportedEvent& completion) const;
    [[nodiscard]] bool adds_version(const ImportedEvent& completion) const;
    void doubt_changed_writes(Imported& imported) const;

    FailedCas failed_cas_;
    bool verbatim_;
    std::map<ValueId, std::size_t> changed_;  ///< Ignored values of completions, with their lines.
    CompactBuilder builder_;
    Caveats caveats_;
    std::uint64_t events_ = 0;
    bool has_invoked_transaction_ = false;
    std::vector<ImportedEvent> completions_;  ///< Of transactions, while none was invoked.
    std::vector<EventIndex> found_empty_;     ///< Completions of failed dequeues.
};

/// Gets a line and its number, and says whether it was an event.
using AddLine = std::function<bool(std::string_view line, std::size_t number)>;

/// Hands every line to `add` and calls `settle` in the end. An unterminated last line counts, too,
/// and `imported` has its number, since it may have been cut off; where it makes no sense it is
/// dropped with a warning. Throws BadInput.
void read_lines(std::istream& in,
                Imported& imported,
                const AddLine& add,
                const std::function<void()>& settle);

[[nodiscard]] std::optional<EventType> operation_type(std::string_view name);

/// Does the function return something, so that its argument is none?
[[nodiscard]] bool is_read(std::string_view function);

/// Whether a successful completion only repeats the argument.
[[nodiscard]] bool returns_nothing(std::string_view function);

/// Whether the value is [nil x], with which Jepsen's versioned registers leave the version open.
[[nodiscard]] bool lacks_version(const Value& value);

/// Null, integers, strings, lists; keywords, symbols and booleans as strings; sets as sorted lists.
/// Throws BadInput for what cannot be one, naming the field.
[[nodiscard]] Value value_of(const Edn& edn, const char* field);

/// A key as text.
[[nodiscard]] std::string key_of(const Value& value);

/// The readers. `imported.format` says which dialect. Throw BadInput and NotEdn.
void read_edn(std::streambuf& in, const ReadOptions& options, Imported& imported);
void read_edn_transactions(std::streambuf& in, Imported& imported);
void read_jepsen_lines(std::istream& in, const ReadOptions& options, Imported& imported);
void read_hist_v1(std::istream& in, const ReadOptions& options, Imported& imported);

/// What other readers made of transactions: every value is a list of steps, ["append", key, value],
/// ["w", key, value] or ["r", key, result]. Throws BadInput.
[[nodiscard]] TransactionHistory transactions_in(const CompactHistory& history);

/// Replaces `imported.history` by its transactions, with a warning if it has other operations.
/// Throws BadInput.
void take_transactions(Imported& imported);

/// Returns the problem if an operation of this function cannot be skipped among transactions,
/// because it may write what they read.
[[nodiscard]] std::optional<std::string> obstacle_to_skipping(std::string_view function);

/// Warns that `count` operations among transactions were skipped, the first one of `function`.
void warn_of_other_functions(std::uint64_t count, std::string_view function, Imported& imported);

/// Single operations on registers as transactions: a read is a transaction that reads one key.
/// Throws BadInput.
[[nodiscard]] TransactionHistory registers_as_transactions(const CompactHistory& history);

/// Is it an operation as Jepsen prints it, without anything before it?
[[nodiscard]] bool is_printed_operation(std::string_view line);

/// The model or workload that the functions and their values suggest; empty when none does.
[[nodiscard]] std::string implied_model(const CompactHistory& history);

}  // namespace squall::history::formats
