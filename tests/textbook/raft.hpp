// One node of the Raft in Figure 2 of the paper, without snapshots or membership changes. Reads go
// through the log. It does no I/O: after each step, the caller makes `journal.unwritten` durable
// and only then sends `outbox`. Node names keep their JSON quotes.
#pragma once

#include <cstdint>

#include "tests/textbook/state.hpp"

namespace textbook {

/// README.md describes each bug.
enum class Bug {
    none,
    votes_twice,
    forgets_vote,
    longer_log_wins,
    counts_old_votes,
    ignores_response_term,
    accepts_old_leader,
    unchecked_heartbeat,
    always_truncates,
    commits_old_term,
    matches_own_log,
    skips_sync,
    reads_locally,
    forgets_term,
    ignores_log_length,
    counts_voter_twice,
    grants_old_candidate,
    keeps_vote,
    ignores_prev_term,
    keeps_conflicts,
    commits_past_request,
    keeps_match,
    never_steps_back,
    responds_early,
    executes_twice,
    clears_vote,
    keeps_tally,
    stays_leader,
    counts_old_acks,
    appends_duplicates,
    reports_whole_log,
    commits_on_minority,
    commits_on_rejection,
    leader_skips_sync,
    replays_whole_log,
    responds_by_index,
    fails_pending
};

/// In the order of `Bug`.
inline constexpr auto bug_names = std::to_array<Text>({
    "none",
    "votes-twice",
    "forgets-vote",
    "longer-log-wins",
    "counts-old-votes",
    "ignores-response-term",
    "accepts-old-leader",
    "unchecked-heartbeat",
    "always-truncates",
    "commits-old-term",
    "matches-own-log",
    "skips-sync",
    "reads-locally",
    "forgets-term",
    "ignores-log-length",
    "counts-voter-twice",
    "grants-old-candidate",
    "keeps-vote",
    "ignores-prev-term",
    "keeps-conflicts",
    "commits-past-request",
    "keeps-match",
    "never-steps-back",
    "responds-early",
    "executes-twice",
    "clears-vote",
    "keeps-tally",
    "stays-leader",
    "counts-old-acks",
    "appends-duplicates",
    "reports-whole-log",
    "commits-on-minority",
    "commits-on-rejection",
    "leader-skips-sync",
    "replays-whole-log",
    "responds-by-index",
    "fails-pending",
});

struct Options {
    Dialect dialect = dialects[0];
    Bug bug = Bug::none;
    long heartbeat_ms = 30, election_min_ms = 150, election_max_ms = 300;
};

class Raft {
  public:
    Journal journal;
    std::string outbox;

    /// `node` supplies time and random numbers, and outlives this object.
    Raft(const Options& options, squall_node& node) : options_(options), node_(node) {}

    /// Returns the size to which the caller must truncate the journal's file.
    std::size_t start(Text self, Text node_ids, Text file);
    void receive(Text source, Text body);
    /// Ends a step, and returns the next deadline.
    std::uint64_t tick();
    void respond(Text client, Text request, Text members);
    /// Whether the caller must sync after writing `journal.unwritten`.
    [[nodiscard]] bool must_sync() const;

  private:
    enum class Role { follower, pre_candidate, candidate, leader };

    struct Peer {
        std::string name;
        bool granted = false;
        long next = 1, match = 0;
        long stride = 1;  ///< How far the next rejection moves `next` back.
    };

    [[nodiscard]] bool has(Habit habit) const { return (dialect_.habits & habit) != 0; }

    [[nodiscard]] bool has(Bug bug) const { return options_.bug == bug; }

    [[nodiscard]] bool is_majority(long peers) const;
    [[nodiscard]] bool is_up_to_date(const Fields& request) const;
    [[nodiscard]] bool responds_early(Text command) const;
    [[nodiscard]] std::uint64_t after(long ms) const;

    void emit(Text source, Text destination, Text body);
    void send(Text destination, Text format, Fields fields, Text source = {});
    void restart_timer();
    void follow();
    void observe(long term);
    void campaign(Role role);
    void count_votes();
    void lead();
    void append(Text command);
    void replicate(Peer& peer);
    void advance_commit();
    void commit_to(long index);
    void on_command(Text command, bool forwarded);
    void on_vote(const Peer& peer, const Fields& request);
    void on_voted(Peer& peer, const Fields& response, Role role);
    void on_append(const Peer& peer, const Fields& request);
    void on_appended(Peer& peer, const Fields& response);

    const Options options_;
    const Dialect& dialect_ = options_.dialect;
    squall_node& node_;
    std::string self_, leader_;
    std::vector<Peer> peers_;
    Store store_{!has(Bug::executes_twice)};
    Role role_ = Role::follower;
    long commit_ = 0, message_id_ = 0;
    long votes_ = 0;                     ///< The votes of peers in this campaign.
    long verified_ = 0;                  ///< The log equals this term's leader's up to here.
    std::map<long, long> request_ends_;  ///< The last index of each pending append, by message id.
    /// Unanswered commands by index, for `responds_by_index` and `fails_pending` only.
    std::map<long, std::string> pending_;
    std::uint64_t election_at_ = 0, heartbeat_at_ = 0;
};

}  // namespace textbook
