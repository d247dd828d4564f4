// Interprets the `Input` and `Output` of a Porcupine operation. Both are the user's own structs, so
// each field is found by its usual names or by a mapping. A field that no role explains stays
// unmarked, and UnusedInput then withholds the verdict.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "history/formats/porcupine.hpp"

namespace squall::history::formats {

/// Returns the roles that a mapping can assign, such as "input.key".
[[nodiscard]] std::vector<std::string> field_roles();

/// Returns the function that a name such as "get" or "put" stands for, or an empty string.
[[nodiscard]] std::string function_named(std::string name);

class GoStructs {
  public:
    enum class Role : std::uint8_t;

    explicit GoStructs(const FieldMapping& mapping);

    /// Completes `timed`, which has the times. Throws BadInput.
    void read(const Edn& form, TimedOperation& timed);

    /// Adds the interpretation and the doubts. Throws BadInput if a mapped field never occurred.
    void finish(Imported& imported) const;

    [[nodiscard]] bool versioned() const { return versioned_; }

  private:
    /// What the file showed of the operations with one `Op`.
    struct Usage {
        std::string function;
        std::set<std::string> inputs;
        std::set<std::string> outputs;
        bool ok_was_true = false;
        std::size_t false_as_success = 0;  ///< The first line at which Ok was taken so.
        std::size_t false_as_failure = 0;
    };

    [[nodiscard]] const Edn* name_of(const Edn* object, Role role) const;
    const Edn* take(const Edn* object, Role role);
    const Edn* take(const Edn* object, Role role, Edn::Kind kind);
    void read_function(const Edn& input, TimedOperation& timed);
    void read_argument(const Edn& input, TimedOperation& timed);
    [[nodiscard]] bool succeeded(const Edn* output, const TimedOperation& timed);
    [[nodiscard]] bool finds_no_key(const Edn* output);
    void read_result(const Edn* output, TimedOperation& timed);
    [[nodiscard]] Value result_value(const Edn* output);
    void read_versions(const Edn& input, const Edn* output, TimedOperation& timed);
    void accept_rest(const Edn& input, const Edn* output, const TimedOperation& timed) const;

    const FieldMapping& mapping_;
    std::vector<std::vector<std::string_view>> names_;    ///< By role.
    std::vector<bool> mapped_;                            ///< By role.
    std::array<std::vector<std::string_view>, 2> known_;  ///< All names in inputs, and in outputs.
    std::set<std::string> absent_;         ///< The mapped roles whose field has not occurred yet.
    std::map<std::string, Usage> usages_;  ///< By `Op`, as written.
    Usage* usage_ = nullptr;               ///< Of the current operation.
    bool has_versions_ = false;            ///< Of the current operation.
    bool versioned_ = false;
};

}  // namespace squall::history::formats
