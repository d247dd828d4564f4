// `squall check` for one file: what to judge it by, and what came out. The JSON of the result is
// what `--json` prints.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "checker/linearizability.hpp"
#include "checker/transactions/consistency.hpp"
#include "checker/transactions/sessions.hpp"
#include "history/formats/format.hpp"
#include "history/value.hpp"

namespace squall::harness::check {

struct CheckFileOptions {
    std::string model;  ///< Empty: the file's own.
    history::formats::ReadOptions read;
    checker::CheckOptions check;
    /// For transactions; nothing: strict serializability. For single operations on registers;
    /// nothing: linearizability.
    std::optional<checker::transactions::Consistency> consistency;
    /// In place of it, for single operations.
    std::optional<checker::transactions::SessionModel> sessions;
    std::string page;                    ///< Not empty: where a page of the history is written.
    bool negative_balances = false;      ///< Whether the accounts of a bank may be overdrawn.
    std::vector<std::string> ignored{};  ///< Checks that do not affect the verdict.
    std::vector<std::string> model_program{};  ///< If not empty, this command replaces `model`.
    std::vector<std::string>
        arguments{};  ///< Of the command with which the page repeats the check.
};

struct CheckedFile {
    std::string file;
    std::string error;  ///< Not empty: it could not be read, or not be judged.
    std::vector<std::string> warnings;
    checker::Verdict verdict = checker::Verdict::unknown;
    std::string format;
    std::string model;
    std::string initial;  ///< What objects begin with, as --init has it.
    std::string engine;
    std::string check = "linearizable";  ///< The check that gave the verdict.
    std::size_t operations = 0;
    std::size_t keys = 0;
    double read_ms = 0;
    double check_ms = 0;
    double peak_mb = 0;  ///< Of the process that judged it.
    std::string reason;
    std::vector<std::string> details;
    // Of transactions.
    std::string consistency;   ///< The model that they were judged by; empty for other histories.
    std::string transactions;  ///< More fields of the JSON, as an object.

    std::vector<std::string> ignored{};  ///< By the options or by the plan of the run.
    std::set<std::string> ignored_violations{};
    std::string interpretation{};  ///< The meaning that the reader gave to the fields.
    std::vector<history::formats::Doubt> doubts{};  ///< Not part of the JSON.

    /// Excludes the ignored ones among `checks` from the verdict, and notes their violations.
    void ignore(std::span<checker::Check> checks);
};

/// A folder stands for the history in it. `progress` is told when the file is read and not judged
/// yet, and when a violation is certain and not explained yet. Never throws for what is wrong with
/// the file.
[[nodiscard]] CheckedFile check_file(const std::string& path,
                                     const CheckFileOptions& options,
                                     const std::function<void(const CheckedFile&)>& progress);

/// One line.
[[nodiscard]] std::string to_json(const CheckedFile& checked);

/// The form in which a child process sends the result to its parent, which is the same program.
[[nodiscard]] std::string to_bytes(const CheckedFile& checked);
[[nodiscard]] CheckedFile checked_file_of(std::string_view bytes);

/// Judges by the consistency model of this name, which may be one for registers. False: there is
/// none.
[[nodiscard]] bool choose_consistency(std::string_view name, CheckFileOptions& options);

/// `0`, `nil`, `"text"`, `[1 2]` or a word. Throws UsageError.
[[nodiscard]] history::Value value_from_flag(const std::string& text);

}  // namespace squall::harness::check
