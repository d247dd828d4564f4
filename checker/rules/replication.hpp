// The rules for logs, acknowledgements and commits.
#pragma once

#include <map>
#include <utility>

#include "checker/rules/cluster.hpp"
#include "checker/trace/elections.hpp"
#include "checker/trace/logs.hpp"

namespace squall::checker::rules {

/// Reconstructs each leader's log from its requests, for sources without steps.
class Replication {
  public:
    explicit Replication(Cluster& cluster) : cluster_(cluster) {
        completeness_.set_origin(cluster.setup.origin);
        completeness_.infer_roles();
    }

    void request_sent(Node& node, const Message& request);
    void response_sent(Node& node, const Message& response);
    /// Checks a commit without `match` against the acknowledgements.
    void commit_traced(Node& node, const TraceCommit& commit);

  private:
    struct SentEntry {
        Entry entry;
        Claim claim;
        bool linked = false;  ///< It was sent together with its predecessor's term.
    };

    struct Match {
        Index index = 0;  ///< An upper bound.
        Claim claim;
    };

    struct Leadership {
        std::map<Index, SentEntry> log;
        std::map<NodeId, Match> matches;
        Index commit = 0;
        Index end = 0;  ///< Of all the entries that it has sent or mentioned.

        [[nodiscard]] std::optional<Term> term_at(Index index) const;
    };

    using Key = std::pair<Term, NodeId>;
    enum class Support : std::uint8_t { none, earlier_term, sufficient };

    [[nodiscard]] bool record_entries(const Node& node,
                                      Leadership& leadership,
                                      const Message& request,
                                      const Claim& claim);
    void check_completeness(const Leadership& leadership, const Claim& claim);
    void check_commit(const Node& node, Leadership& leadership, const Claim& claim, Index commit);
    void require_support(const Node& node, Term term, Index commit, const Claim& claim);
    [[nodiscard]] bool has_stored(const Node& node, Index index) const;
    /// `tracer` is the leader if it has traced this commit, or else null.
    [[nodiscard]] Support support(const Key& key,
                                  const Leadership& leadership,
                                  Index commit,
                                  const Node* tracer);
    void count(const Claim& response, const Pairing& pairing);
    void check_acceptance(Node& node, const Claim& response, const Request& request);
    void check_rejection(const Node& node, const Message& response, const Request& request);

    Cluster& cluster_;
    std::map<Key, Leadership> leaderships_;
    LogInvariants logs_;
    LeaderCompleteness completeness_;
    bool heartbeat_responses_ = false;
    Index traced_commit_ = 0;  ///< The highest of any node.
};

/// Records an append, a heartbeat or a snapshot at its receiver.
void leader_request_delivered(Node& node, const Message& request);

/// `index` must be durable when the node acknowledges it.
void check_durable(Cluster& cluster, const Node& node, const Message& response, Index index);

/// Records a `durable` event.
void log_synced(Cluster& cluster, Node& node, LogId last);

}  // namespace squall::checker::rules
