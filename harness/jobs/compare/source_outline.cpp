#include "harness/jobs/compare/source_outline.hpp"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <span>
#include <string>
#include <utility>

namespace squall::harness::compare {
namespace {

bool is_one_of(std::string_view text, std::initializer_list<std::string_view> choices) {
    return std::ranges::find(choices, text) != choices.end();
}

bool is_name_byte(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

std::size_t length_through(std::string_view rest, std::string_view closing, std::size_t from) {
    const std::size_t found = rest.find(closing, from);
    return found == std::string_view::npos ? rest.size() : found + closing.size();
}

/// Returns the length up to the first `closing` or newline that no backslash escapes.
std::size_t length_before(std::string_view rest, char closing) {
    std::size_t at = 1;
    while (at < rest.size() && rest[at] != closing && rest[at] != '\n') {
        at += rest[at] == '\\' ? 2U : 1U;
    }
    return std::min(at, rest.size());
}

/// Returns the length of the token, comment or blank at the start of `rest`.
std::size_t lexeme_length(std::string_view rest) {
    if (rest.starts_with("/*")) {
        return length_through(rest, "*/", 2);
    }
    if (rest.starts_with("//") || rest.starts_with('#')) {
        return length_before(rest, '\n');
    }
    if (rest.starts_with("R\"")) {
        const std::string_view start = rest.substr(2, 17);
        return length_through(rest, ")" + std::string(start.substr(0, start.find('('))) + "\"", 2);
    }
    if (rest.starts_with('"') || rest.starts_with('\'')) {
        return std::min(length_before(rest, rest.front()) + 1, rest.size());
    }
    if (rest.starts_with("::") || rest.starts_with("->")) {
        return 2;
    }
    const bool number = std::isdigit(static_cast<unsigned char>(rest.front())) != 0;
    std::size_t at = 0;
    while (at < rest.size() && (is_name_byte(rest[at]) || (number && rest[at] == '\''))) {
        ++at;
    }
    return std::max<std::size_t>(at, 1);
}

using TokenRange = std::span<const SourceToken>;

bool is_inert(TokenRange tokens) {
    const std::string_view first = tokens.front().text;
    return first.starts_with("#include") || first == "#pragma once" ||
           is_one_of(first, {"namespace", "static_assert", "public", "protected", "private"}) ||
           std::ranges::all_of(tokens, [](const SourceToken& token) {
               return is_one_of(token.text, {"{", "}", "(", ")", ";", ",", "else", "do", "try"});
           });
}

/// Returns the last identifier before the parameters, the initialiser or the body.
std::string_view declared_name(TokenRange tokens) {
    constexpr std::string_view define = "#define ";
    if (tokens.front().text.starts_with(define)) {
        const std::string_view rest = tokens.front().text.substr(define.size());
        return rest.empty() ? rest : rest.substr(0, lexeme_length(rest));
    }
    std::string_view name;
    int depth = 0;
    for (const SourceToken& token : tokens) {
        if (token.text == "operator") {
            return {};
        }
        if (depth == 0 && is_one_of(token.text, {"(", "=", "{", ";", ":", ","})) {
            break;
        }
        depth += is_one_of(token.text, {"<", "["}) ? 1 : 0;
        depth -= is_one_of(token.text, {">", "]"}) ? 1 : 0;
        if (depth == 0 && is_name_byte(token.text.front()) && token.text != "final") {
            name = token.text;
        }
    }
    return name;
}

class Outliner {
  public:
    explicit Outliner(std::string_view text) : outline_{tokens_of(text), {}} {}

    SourceOutline result() && {
        for (; at_ < outline_.tokens.size(); ++at_) {
            step(outline_.tokens[at_].text);
        }
        if (first_ < at_) {
            end_statement(at_ - 1);
        }
        return std::move(outline_);
    }

  private:
    enum class Braces : std::uint8_t { initialiser, name_space, type, enumeration, block };

    struct Scope {
        Braces kind = Braces::name_space;
        std::size_t block = 0;
        std::size_t depth = 0;  ///< Open parentheses and initialiser braces.
    };

    void step(std::string_view text) {
        Scope& scope = scopes_.back();
        if (text.starts_with('#')) {
            end_previous();
            end_statement(at_);
        } else if (text == "{") {
            open(classify_brace());
        } else if (text == "(") {
            ++scope.depth;
        } else if (scope.depth > 0) {
            scope.depth -= is_one_of(text, {")", "}"}) ? 1U : 0U;
            if (scope.depth == 0 && text == ")" &&
                is_one_of(text_at(first_), {"if", "else", "for", "while"})) {
                split_unbraced_body();
            }
        } else if (text == "}") {
            end_previous();
            end_statement(at_);
            scopes_.resize(std::max<std::size_t>(scopes_.size() - 1, 1));
        } else if (text == ";" || (text == "," && scope.kind == Braces::enumeration) ||
                   (text == ":" &&
                    is_one_of(text_at(first_), {"public", "protected", "private"}))) {
            end_statement(at_);
        } else if (text == "else" && text_at(at_ + 1) != "if") {
            split_unbraced_body();
        }
    }

    [[nodiscard]] std::string_view text_at(std::size_t index) const {
        return index < outline_.tokens.size() ? outline_.tokens[index].text : "";
    }

    [[nodiscard]] Braces classify_brace() {
        bool returns = false;
        Braces named = Braces::initialiser;
        // Each token is examined for only one brace, so that long initialisers take linear time.
        for (std::size_t i = std::max(first_, std::exchange(examined_, at_)); i < at_; ++i) {
            const std::string_view text = text_at(i);
            const SourcePosition next = outline_.tokens[i + 1].at;
            returns |= text == "->" && next.column != outline_.tokens[i].at.column + 2;
            if (is_one_of(text, {"(", "="})) {
                named = Braces::initialiser;
            } else if (is_one_of(text, {"namespace", "enum"})) {
                named = text == "enum" ? Braces::enumeration : Braces::name_space;
            } else if (is_one_of(text, {"class", "struct", "union"})) {
                named = named == Braces::enumeration ? named : Braces::type;
            }
        }
        if (named != Braces::initialiser) {
            return named;
        }
        const std::string_view before = text_at(at_ - 1);
        const bool body =
            at_ == first_ || returns ||
            is_one_of(before, {")", "]", "}", ":", "&", "else", "do"}) ||
            is_one_of(before, {"try", "const", "noexcept", "override", "final", "mutable"});
        return body ? Braces::block : Braces::initialiser;
    }

    void open(Braces kind) {
        if (kind == Braces::initialiser) {
            ++scopes_.back().depth;
            return;
        }
        const std::size_t outer = scopes_.back().block;
        const bool label = is_one_of(text_at(first_), {"case", "default"});
        end_statement(at_);
        scopes_.push_back({kind, kind == Braces::block ? ++blocks_ : outer, 0});
        SourceStatement& head = outline_.statements.back();
        if (kind == Braces::block && (outer == 0 || label)) {
            head.kind = label ? StatementKind::code : StatementKind::function;
            head.block = blocks_;
        }
    }

    /// A body without braces is a block of one statement.
    void split_unbraced_body() {
        if (!is_one_of(text_at(at_ + 1), {"{", ";", "["})) {
            end_statement(at_);
            unbraced_ = true;
        }
    }

    void end_previous() {
        if (first_ < at_) {
            end_statement(at_ - 1);
        }
    }

    void end_statement(std::size_t last) {
        const TokenRange tokens = TokenRange(outline_.tokens).subspan(first_, last + 1 - first_);
        const Scope& scope = scopes_.back();
        SourceStatement statement{
            .first = first_,
            .last = last,
            .block = std::exchange(unbraced_, false) ? ++blocks_ : scope.block,
            .top_level = scope.kind == Braces::name_space};
        if (!is_inert(tokens)) {
            const bool runs = scope.block != 0 && !tokens.front().text.starts_with('#');
            statement.kind = runs ? StatementKind::code : StatementKind::declaration;
            statement.name = runs ? "" : declared_name(tokens);
        }
        outline_.statements.push_back(statement);
        first_ = last + 1;
    }

    SourceOutline outline_;
    std::vector<Scope> scopes_{Scope()};
    std::size_t at_ = 0;
    std::size_t first_ = 0;  ///< Of the open statement.
    std::size_t examined_ = 0;
    std::size_t blocks_ = 0;
    bool unbraced_ = false;
};

}  // namespace

std::vector<SourceToken> tokens_of(std::string_view text) {
    std::vector<SourceToken> tokens;
    SourcePosition at{1, 1};
    while (!text.empty()) {
        const std::string_view lexeme = text.substr(0, lexeme_length(text));
        const SourcePosition begin = at;
        for (const char c : lexeme) {
            at =
                c == '\n' ? SourcePosition{at.line + 1, 1} : SourcePosition{at.line, at.column + 1};
        }
        if (std::isspace(static_cast<unsigned char>(lexeme.front())) == 0 &&
            !lexeme.starts_with("//") && !lexeme.starts_with("/*")) {
            tokens.push_back({lexeme, begin, at.line});
        }
        text.remove_prefix(lexeme.size());
    }
    return tokens;
}

SourceOutline outline_of(std::string_view text) {
    return Outliner(text).result();
}

}  // namespace squall::harness::compare
