// Readers account for their input. A reader marks what it uses or knows to be irrelevant, and
// UnusedInput reports the rest. Data that could change a verdict becomes a Doubt.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "history/formats/edn.hpp"

namespace squall::history::formats {

/// A reason for which a verdict would rest on a guess. That verdict becomes *unknown*.
struct Doubt {
    bool if_valid = true;
    bool if_invalid = true;
    std::string problem;  ///< Begins with the file and line.
    std::string remedy;
};

class UnusedInput {
  public:
    enum class Kind : std::uint8_t { field, file };

    /// Drops these fields and files from now on. A name also covers everything below it.
    void ignore(std::vector<std::string> names) { ignored_ = std::move(names); }

    /// Names the file of the following fields.
    void enter(std::string file) { file_ = std::move(file); }

    /// `line` is 0 if it is not known.
    void add(Kind kind, const std::string& name, std::size_t line, bool matters);

    /// Adds the members of the form that no reader has marked. Those with a value other than Go's
    /// zero value matter, unless `may_matter` is false.
    void add_members(const Edn& form, const std::string& path = "", bool may_matter = true);

    /// Adds a field of a Jepsen operation, unless Jepsen defines it. Jepsen's checkers read the
    /// data from :value, so another field matters only if that is missing.
    void add_jepsen_field(std::string_view name, std::size_t line, bool lacks_value);

    /// Appends one warning for each name, and a doubt for each that matters.
    void report(std::vector<std::string>& warnings, std::vector<Doubt>& doubts) const;

  private:
    struct Item {
        std::string place;
        std::uint64_t count = 0;
        bool matters = false;
    };

    std::vector<std::string> ignored_;
    std::string file_;
    std::map<std::pair<Kind, std::string>, Item> items_;
};

/// Returns whether two names are equal, apart from case and underscores.
[[nodiscard]] bool same_name(std::string_view first, std::string_view second);

/// Returns whether Go would encode a zero value in this way.
[[nodiscard]] bool is_zero_value(const Edn& value);

/// Returns the place in `object->items` of the name of a member, or null. Marks nothing.
[[nodiscard]] const Edn* json_name(const Edn* object, std::string_view name);

/// Returns the member of a JSON object, and marks it as used; its own members stay unmarked.
/// Returns null if it is absent or null, or if `object` is null.
[[nodiscard]] const Edn* json_member(const Edn* object, std::string_view name);

/// Like `json_member`, but throws BadInput unless the member is of this kind: a boolean, an integer
/// or a string. Any other would read as the zero value, which can change the verdict.
[[nodiscard]] const Edn* json_scalar(const Edn* object, const char* name, Edn::Kind kind);

/// Marks a value and everything in it, because it was used whole or is irrelevant. Accepts null.
void accept_whole(const Edn* value);

/// Marks the members with these names if they hold zero values. Go encodes every field of a struct,
/// including those that only other operations use.
void accept_zero_members(const Edn* object, std::span<const std::string_view> names);

}  // namespace squall::history::formats
