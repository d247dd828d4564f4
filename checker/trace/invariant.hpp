// Collects what one invariant over traces found, and turns it into a check. It decides nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "checker/trace/trace.hpp"

namespace squall::checker {

/// Returns the number of an entry in a program whose first entry follows `origin`.
[[nodiscard]] constexpr std::int64_t own_index(std::uint64_t index, std::int64_t origin) {
    return static_cast<std::int64_t>(index + static_cast<std::uint64_t>(origin));
}

class TraceInvariant {
  public:
    /// `property` is the paper's or dissertation's name for it, with the section. `wanted` names
    /// what must have been traced for the invariant to mean anything: "leader". All must outlive
    /// the object.
    TraceInvariant(const char* name, const char* property, const char* wanted)
        : name_(name), property_(property), wanted_(wanted) {}

    /// Of something that a node need not tell: valid where it was never told.
    struct IfTold {};

    TraceInvariant(const char* name, const char* property, const char* wanted, IfTold /*unused*/)
        : name_(name), property_(property), wanted_(wanted), needed_(false) {}

    /// The incarnation of an event that a message implies. Sentences do not cite such events.
    static constexpr std::uint64_t implied = ~std::uint64_t{0};

    /// Sets these fields of the check, if the next violation is the first.
    void name_rule(std::string_view rule, std::string_view headline, history::NodeId node) {
        if (holds()) {
            rule_ = rule;
            headline_ = headline;
            node_ = node;
        }
    }

    /// Later violations of this kind do not count.
    void ignore(Anomaly anomaly) { ignored_.push_back(anomaly); }

    /// Something that the invariant speaks of was seen.
    void seen() { seen_ = true; }

    /// `sentence` says what is wrong; `event` is where it came to light, and `other` the event that
    /// it contradicts. `anomaly`: where the property can be violated in several ways.
    void violate(const TraceEventId& event,
                 const TraceEventId& other,
                 const std::string& sentence,
                 std::optional<Anomaly> anomaly = {});

    /// The event is wrong by itself.
    void violate(const TraceEventId& event,
                 const std::string& sentence,
                 std::optional<Anomaly> anomaly = {});

    [[nodiscard]] bool holds() const { return violations_ == 0; }

    [[nodiscard]] Check check() const;

  private:
    void violated(std::vector<TraceEventId> events,
                  const std::string& sentence,
                  std::optional<Anomaly> anomaly);

    const char* name_;
    const char* property_;
    const char* wanted_;
    bool needed_ = true;
    bool seen_ = false;
    std::uint64_t violations_ = 0;
    std::vector<std::string> sentences_;  ///< Of the first few.
    std::vector<TraceEventId> first_;     ///< Events of the first one.
    std::optional<Anomaly> anomaly_;      ///< Of the first one.
    std::string rule_;
    std::string headline_;
    history::NodeId node_ = 0;
    std::vector<Anomaly> ignored_;
};

}  // namespace squall::checker
