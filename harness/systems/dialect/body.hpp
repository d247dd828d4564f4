// Finds values in JSON text without building a document. Callers have validated the text; on other
// text the results are meaningless, but reading stays within it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace squall::harness::dialect {

/// Iterates over an object or an array. Any other value has no children.
class Children {
  public:
    explicit Children(std::string_view json);
    [[nodiscard]] bool next();

    [[nodiscard]] std::string_view name() const { return name_; }  ///< Empty in an array.

    [[nodiscard]] std::string_view json();

    /// Returns the child and all text after it, which saves a scan if only its children matter.
    [[nodiscard]] std::string_view onwards() const { return rest_; }

  private:
    std::string_view rest_;
    std::string_view name_;
    std::optional<std::size_t> length_ = 0;
    bool object_;
};

/// Returns the value at a path such as "args.last.0", or "" if there is none.
[[nodiscard]] std::string_view value_at(std::string_view json, std::string_view path);
[[nodiscard]] std::string_view unquoted(std::string_view json);
/// Also accepts 3.0 and "3". Refuses magnitudes at which a sum could overflow.
[[nodiscard]] std::optional<std::int64_t> integer_of(std::string_view json);
/// Whether it is absent or null.
[[nodiscard]] bool is_nothing(std::string_view json);
/// Whether it is present and not null, false, 0 or empty.
[[nodiscard]] bool is_set(std::string_view json);
/// Ignores spacing and the order of an object's members. It is never 0.
[[nodiscard]] std::uint64_t digest_of(std::string_view json);

/// The fields of a value and of its nested objects and pairs, outermost first and bounded in
/// number. It points into the text.
class Body {
  public:
    struct Field {
        std::string path;
        std::string_view json;
    };

    static constexpr std::size_t fields_max = 64;

    explicit Body(std::string_view json);

    [[nodiscard]] const std::vector<Field>& fields() const { return fields_; }

    /// Returns "" if the field is absent or the path is empty.
    [[nodiscard]] std::string_view operator[](std::string_view path) const;

  private:
    void add_children(const std::string& prefix, std::string_view json);

    std::vector<Field> fields_;
};

}  // namespace squall::harness::dialect
