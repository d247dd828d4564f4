// The clients' side of the protocol: which request stands for which operation, and what the answers
// amount to. Pure: whoever carries the lines says what became of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

#include "harness/run/attempts.hpp"
#include "harness/run/node_names.hpp"
#include "harness/systems/maelstrom/breach.hpp"
#include "harness/systems/maelstrom/envelope.hpp"

namespace squall::harness::maelstrom {

class Exchange {
  public:
    /// To be written to the node; if that is not possible now, say `refused`.
    struct Send {
        OpId op = 0;
        NodeId node = 0;
        std::string line;
    };

    struct Done {
        OpId op = 0;
        Answer answer;
    };

    using Step = std::variant<Send, Done>;

    /// What a message to a client amounts to.
    struct Heard {
        std::optional<Step> step;      ///< The operation goes on, or ends.
        std::optional<Breach> breach;  ///< The node had no business to say that.
    };

    /// With `remembers_leader`, a refused request goes next to the node that last served a write.
    explicit Exchange(NodeNames names, bool remembers_leader = false)
        : names_(names), remembers_leader_(remembers_leader) {}

    [[nodiscard]] Step invoke(const Invocation& invocation);

    /// The request that was to be sent for `op` was not.
    [[nodiscard]] Step refused(OpId op);

    /// The node ended: its requests will not be answered.
    [[nodiscard]] std::vector<Step> node_ended(NodeId node);

    /// The operation timed out. A late answer is no breach.
    void abandon(OpId op);

    [[nodiscard]] Heard heard(const Envelope& envelope, std::string_view line);

    /// Has that client asked anything yet?
    [[nodiscard]] bool knows(ClientId client) const;

  private:
    struct Open {
        Attempts attempts;
        std::uint64_t msg_id = 0;
        NodeId node = 0;
    };

    /// What answers have said of a mutation.
    enum class Said : std::uint8_t { nothing, done, refused };

    struct Asked {
        OpId op = 0;  ///< 0: not waited for any more.
        bool mutation = false;
        bool answered = false;
        Said said = Said::nothing;
    };

    [[nodiscard]] static Said said_by(const Envelope& envelope);
    [[nodiscard]] Asked& request_of(const Open& open);
    [[nodiscard]] Step take(OpId op, const Attempts::Step& step);

    NodeNames names_;
    bool remembers_leader_;
    NodeId leader_ = 0;
    std::unordered_map<OpId, Open> open_;
    /// Every request of the run, by client; its id is its place, from 1.
    std::unordered_map<ClientId, std::vector<Asked>> asked_;
};

}  // namespace squall::harness::maelstrom
