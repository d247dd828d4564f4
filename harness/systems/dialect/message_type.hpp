// Infers what a type of message is from its fields and from the request to which it responds. Its
// name separates types that have the same fields. conventions.hpp adds where a log starts and how
// single responses are paired.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/systems/dialect/body.hpp"
#include "harness/systems/dialect/mapping.hpp"

namespace squall::harness::dialect {

/// Returns a field's name in a normal form: "args.prevLogIdx" and "prev.index" give "previndex".
[[nodiscard]] std::string word_of(std::string_view path);
/// In both, `list` has words that are separated by spaces.
[[nodiscard]] bool is_among(std::string_view word, std::string_view list);
[[nodiscard]] bool contains_any(std::string_view word, std::string_view list);
/// Whether the word names an id or a counter of messages.
[[nodiscard]] bool names_token(std::string_view word);

/// Returns the conditions that distinguish the body's type from others.
[[nodiscard]] std::vector<Condition> selector_of(const Body& body);

class MessageType {
  public:
    enum class Form : std::uint8_t { null, number, flag, list, other };

    struct Field {
        std::string path;
        std::string word;
        Form form = Form::null;
    };

    /// How a type first appears.
    enum class Debut : std::uint8_t {
        first_election,
        verified,  ///< The leader sent it, or validation will test who did.
        unverified,
    };

    /// What the traffic shows about a type (replies.hpp).
    struct Relation {
        Kind request = Kind::unknown;  ///< To which it responds.
        bool by_id = false;            ///< An id proves that.
        bool pre_vote = false;

        friend bool operator==(const Relation&, const Relation&) = default;
    };

    MessageType(const Body& first, Debut debut);

    void relate(const Relation& relation);

    [[nodiscard]] bool precedes_leaders() const { return debut_ == Debut::first_election; }

    /// For a response without a known flag: its kind, and the only field that can hold its result.
    /// The path is empty if there is no such field.
    [[nodiscard]] std::pair<Kind, Field> unread_result() const;

    /// Returns whether the body changes the shape. Any field may be absent from earlier bodies.
    bool add(const Body& body);

    /// Has no offsets, token, acknowledged index or layout of entries.
    [[nodiscard]] const Shape& shape() const { return shape_; }

    [[nodiscard]] const std::vector<Field>& fields() const { return fields_; }

    /// Returns the fields other than the type, the term, ids and the objects around them.
    [[nodiscard]] std::vector<Field> payload() const;
    [[nodiscard]] bool has_fields_of(const MessageType& other) const;

    /// Whether it may respond to a request of Raft, even if its name says that it is harmless.
    [[nodiscard]] bool resembles_response(bool by_id) const;

    /// Whether it concerns elections, even if its kind is unknown.
    [[nodiscard]] bool concerns_votes() const;

    /// Returns the path for the first of `words` that a field of this form has, or "".
    [[nodiscard]] std::string find(std::string_view words, Form form = Form::number) const;

  private:
    [[nodiscard]] Shape infer() const;
    [[nodiscard]] std::optional<Kind> infer_kind(Shape& shape) const;
    [[nodiscard]] Kind infer_response(Kind kind, Shape& shape) const;
    [[nodiscard]] Kind infer_request(Kind kind, Shape& shape) const;
    [[nodiscard]] Kind infer_from_structure(Shape& shape) const;
    [[nodiscard]] bool is_misnamed(std::optional<Kind> named, Kind structure) const;
    [[nodiscard]] Kind response_kind() const;
    [[nodiscard]] bool is_response() const;
    void find_log(std::string_view indices, std::string_view terms, Shape& shape) const;
    bool order_pair(const Body& body);

    Shape shape_;
    std::string name_;    ///< The words of the selector, joined.
    std::string prefix_;  ///< That the names of its fields share.
    std::vector<Field> fields_;
    Debut debut_;
    Relation relation_;
    bool carries_request_ = false;
    /// Within a pair such as [term, index], once a body has shown which is which.
    std::string pair_index_;
    std::string pair_term_;
};

}  // namespace squall::harness::dialect
