// Finds or validates the mapping of one run, and decodes by it. It keeps the first messages as
// samples, and their decoding is provisional until `settle`. Later it learns only new types and
// fields, and a value that contradicts the conventions is the program's defect.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/systems/dialect/conventions.hpp"
#include "harness/systems/dialect/placements.hpp"
#include "harness/systems/dialect/readings.hpp"
#include "harness/systems/dialect/replies.hpp"

namespace squall::harness::dialect {

class Recognizer {
  public:
    /// `variants`: those that the system or its mapping declares.
    Recognizer(Mapping mapping, const checker::Variants& variants);

    /// Decodes the body into the message, whose link is set. Returns false if it is harmless.
    [[nodiscard]] bool read(std::string_view json, const std::shared_ptr<Message>& message);
    void delivered(const Message& message);

    /// Whether the samples suffice, or have reached their limit.
    [[nodiscard]] bool ripe() const;
    /// Fixes the conventions, and decodes the samples again. `ended`: no message follows.
    void settle(bool ended);

    /// Returns why the mapping must not be used, or "". After `settle`, a doubt is permanent.
    [[nodiscard]] const std::string& doubt() const { return validation_.doubt; }

    [[nodiscard]] bool too_early() const { return validation_.too_early; }

    /// Whether the system has no log, by its declaration, its mapping or its messages.
    [[nodiscard]] bool no_log() const { return no_log_; }

    /// Whether this number of an append is decoded with an offset.
    [[nodiscard]] bool shifts(Number Shape::*number) const;

    /// Returns the program's index before its first entry.
    [[nodiscard]] std::int64_t origin() const { return origin_; }

    /// Adds the offsets to the mapping, for the report. Returns the changed sums as TOML, or "".
    std::string adjust(const Offsets& offsets);

    /// Adds a comment to the report.
    void note(const std::string& sentence) { notes_.insert("# " + sentence + '\n'); }

    /// Returns commented TOML, or "" if the user has nothing to review.
    [[nodiscard]] std::string report() const;

  private:
    /// Returns the body's type, or the limit if there are too many.
    std::size_t learn(const Body& body, history::NodeId sender);
    [[nodiscard]] bool is_familiar(const Body& body);
    void review();
    void decode_and_note(const Shape& shape, const Body& body, Message& message);
    [[nodiscard]] std::string notes() const;

    Mapping mapping_;
    bool given_;  ///< The user wrote the shapes.
    bool no_log_;
    std::vector<Shape> unmapped_;  ///< The types that those lack.
    std::vector<MessageType> types_;
    Replies replies_;
    Placements placements_;
    std::set<std::string> notes_;
    std::int64_t origin_ = 0;
    std::map<history::NodeId, bool> leads_;  ///< By the latest message of each node.
    std::set<std::uint64_t> layouts_;
    std::vector<Sample> samples_;
    std::size_t sample_bytes_ = 0;
    std::size_t next_review_ = 0;
    Validation validation_{.doubt = "no messages were sent", .too_early = true};
    bool changed_ = false;
    bool settled_ = false;
};

}  // namespace squall::harness::dialect
