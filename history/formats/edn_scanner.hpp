// EDN that is read in place: for histories so large that a tree of every form (edn.hpp) would take
// most of the time. The text moves through a window; a form that is not whole in it yet is begun
// again when more has been read. It takes the same notation as EdnReader, within the same bounds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <streambuf>
#include <string>
#include <string_view>

namespace squall::history::formats {

class EdnScanner {
  public:
    explicit EdnScanner(std::streambuf& in);

    /// The first byte of the next form at the outermost level, or -1 at the end.
    [[nodiscard]] int next();

    /// Calls `parse`, which takes the form that begins here, and calls it again if the form was not
    /// whole. What it does must come to the same when it is done twice. Throws NotEdn.
    void form(const std::function<void()>& parse);

    // For `parse`.

    /// Passes over blanks; the next byte.
    char first() {
        const char c = *at_;
        return c > ' ' && c != ',' && c != ';' && c != '#' ? c : behind_blanks();
    }

    void take() { ++at_; }

    /// The keyword, symbol or number that begins here; empty when there is something else.
    std::string_view token();
    /// Passes over one form of any kind, and returns its text.
    std::string_view skip();

    /// Everything that the window holds from here on.
    [[nodiscard]] std::string_view rest() const {
        return {at_, static_cast<std::size_t>(end_ - at_)};
    }

    void advance(std::size_t bytes) { at_ += bytes; }

    /// Says that the window ends too early.
    [[noreturn]] static void need_more();
    [[noreturn]] void fail(std::string problem) const;

    /// A place in the text of this form, to return to.
    struct Mark {
        const char* at = nullptr;
        std::size_t line = 0;
    };

    [[nodiscard]] Mark mark() const { return {at_, line_}; }

    void return_to(const Mark& mark) {
        at_ = mark.at;
        line_ = mark.line;
    }

    [[nodiscard]] std::size_t line() const { return line_; }

  private:
    struct Incomplete {};

    bool refill();
    char behind_blanks();
    void pass_comment();
    void string();

    std::streambuf& in_;
    std::string window_;
    const char* at_ = nullptr;
    const char* end_ = nullptr;  ///< A zero byte stands here.
    std::size_t line_ = 1;
    std::size_t discards_ = 0;  ///< The number of `#_` whose forms are being skipped.
};

/// 64 bits; nothing when it is no such number.
[[nodiscard]] std::optional<std::int64_t> integer_of(std::string_view token);

}  // namespace squall::history::formats
