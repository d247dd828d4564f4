// The formats that recorded histories come in. docs/reference/formats.md is the reference for what
// each of them means; each has a reader of its own in this folder.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "history/compact_history.hpp"
#include "history/etcd_report.hpp"
#include "history/formats/unused_input.hpp"
#include "history/jsonl.hpp"
#include "history/transactions.hpp"

namespace squall::history::formats {

enum class Format : std::uint8_t {
    jsonl,
    jepsen_edn,     ///< Jepsen's history.edn: a map a line, or records.
    knossos_edn,    ///< The same maps in one vector or list.
    porcupine_kv,   ///< Maps with get, put and append on texts.
    jepsen_log,     ///< Lines of a log, with tabs.
    jepsen_txt,     ///< Jepsen's history.txt: the same lines without the log.
    hist_v1,        ///< Tab-separated, `#hist-v1 model=M init=V`.
    jepsen_json,    ///< Jepsen's maps as JSON objects, in one array or one after another.
    porcupine_json  ///< Operations with call and return times, also those of etcd's reports.
};

inline constexpr Format all_formats[] = {Format::jsonl,
                                         Format::jepsen_edn,
                                         Format::knossos_edn,
                                         Format::porcupine_kv,
                                         Format::jepsen_log,
                                         Format::jepsen_txt,
                                         Format::hist_v1,
                                         Format::jepsen_json,
                                         Format::porcupine_json};

/// Written by Jepsen, or for Knossos: objects begin as `settle_beginning` says, and values may have
/// their keys in them.
[[nodiscard]] bool is_jepsens(Format format);

/// As on the command line: jsonl, jepsen-edn, ...
[[nodiscard]] const char* to_string(Format format);

[[nodiscard]] std::optional<Format> find_format(std::string_view name);

/// By how the file begins; nothing when it is none of them.
[[nodiscard]] std::optional<Format> sniff(std::string_view beginning);

/// What a cas that failed, of which the current value was not recorded, tells.
enum class FailedCas : std::uint8_t {
    strict,  ///< That the value was not the one expected.
    drop     ///< Nothing.
};

/// The user's description of a file, which overrides any guess.
struct FieldMapping {
    std::map<std::string, std::string> fields;     ///< By role (go_structs.hpp).
    std::map<std::string, std::string> functions;  ///< By the value of the field `input.op`.
    std::vector<std::string> ignored;              ///< Fields and files.
};

struct ReadOptions {
    std::optional<Format> format;         ///< Nothing: sniffed.
    std::optional<FailedCas> failed_cas;  ///< Nothing: as the format's own tool has it.
    /// In Jepsen's formats: is every value [key value]? Nothing: it is seen (keys.hpp). Refused for
    /// formats that have keys of their own.
    std::optional<bool> keyed;
    /// What objects begin with. Nothing: what the file says or shows, or else the model.
    std::optional<Value> initial;
    /// Where all operations are transactions, `Imported::transactions` is wanted.
    bool transactions = false;
    /// Only the function `txn` is a transaction, even if other values look like lists of steps.
    bool single_operations = false;
    /// A `drain` becomes one dequeue for each element.
    bool split_drains = true;
    /// The user's model interprets the operations, so arguments and results stay as written. Those
    /// of `porcupine-json` are the JSON texts of `Input` and `Output`.
    bool verbatim = false;
    FieldMapping mapping{};
};

struct Imported {
    std::string name;  ///< For messages.
    CompactHistory history;
    /// In place of `history`, which is empty then.
    std::optional<TransactionHistory> transactions;
    Format format = Format::jsonl;
    bool compressed = false;
    std::string model;  ///< That the file names, or that its operations suggest; may be empty.
    std::uint64_t events = 0;
    /// Not 0: number of the last line, which is an event and may have been cut off, as it has no
    /// newline. Only where a part of such a line would make sense, too.
    std::size_t open_line = 0;
    std::optional<ParseError> error;  ///< Set: the history is not usable.
    std::vector<std::string> warnings;
    std::uint64_t nemesis_events = 0;  ///< They are skipped without a warning.
    std::uint64_t skipped_events = 0;  ///< Events of other processes that are not clients.
    UnusedInput unused;                ///< Already reported in `warnings` and `doubts`.
    std::vector<Doubt> doubts;
    std::string interpretation;  ///< One line about the meaning that the fields were given.
    /// The file's client for each one that was added because operations of a client overlap.
    std::map<ClientId, ClientId> renumbered_clients;
    /// The whole of an etcd report, of which `history` expresses only a part.
    std::shared_ptr<const etcd::Report> etcd;
};

/// Reads a history in any of the formats, also compressed by gzip. `name` is only for messages.
[[nodiscard]] Imported read_history(std::istream& in,
                                    std::string_view name,
                                    const ReadOptions& options);

/// "-" is the standard input; a folder stands for the history in it (`history_in`).
[[nodiscard]] Imported read_history_file(const std::string& path, const ReadOptions& options);

/// The history of a folder: of a run of Squall's, or of a test in Jepsen's store. Any other path,
/// and that of a folder without one, is returned as it is.
[[nodiscard]] std::string history_in(const std::string& path);

}  // namespace squall::history::formats
