// What single clients of registers are promised, compared with the definition on the closure of who
// could have influenced whom.
#include "checker/transactions/sessions.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "checker/transactions/facts.hpp"
#include "checker/transactions/reads.hpp"
#include "history/random.hpp"
#include "tests/checker/property_cases.hpp"
#include "tests/checker/transactions/small_history.hpp"

namespace squall::checker::transactions {
namespace {

using history::ElementId;
using history::nothing;
using history::TransactionHistory;
using history::TransactionStep;

constexpr std::array session_models{
    SessionModel::monotonic_reads, SessionModel::read_your_writes, SessionModel::causal};

/// Operations of one step each that took effect, and which of them came before which.
class Influence {
  public:
    Influence(const TransactionHistory& history, const Facts& facts)
        : history_(history), size_(history.size()), before_(size_ * size_, false) {
        for (std::uint32_t a = 0; a < size_; ++a) {
            for (std::uint32_t b = 0; b < size_; ++b) {
                const bool client = a < b && history.clients[a] == history.clients[b];
                const ElementId read = version(b, history::StepKind::read);
                const bool wrote = read != nothing && history.elements[read].writer == a;
                before_[a * size_ + b] =
                    facts.took_effect[a] != 0 && facts.took_effect[b] != 0 && (client || wrote);
            }
        }
        for (std::size_t via = 0; via < size_; ++via) {
            for (std::size_t a = 0; a < size_; ++a) {
                for (std::size_t b = 0; b < size_; ++b) {
                    const bool leads = before_[a * size_ + via] && before_[via * size_ + b];
                    before_[a * size_ + b] = before_[a * size_ + b] || leads;
                }
            }
        }
    }

    [[nodiscard]] bool has_circle() const {
        for (std::size_t a = 0; a < size_; ++a) {
            if (before_[a * size_ + a]) {
                return true;
            }
        }
        return false;
    }

    [[nodiscard]] bool keeps(SessionModel model) const {
        for (std::uint32_t read = 0; read < size_; ++read) {
            for (std::uint32_t other = 0; other < size_; ++other) {
                if (history_.outcomes[read] == history::Outcome::ok &&
                    step(read).kind == history::StepKind::read && contradicts(read, other, model)) {
                    return false;
                }
            }
        }
        return true;
    }

  private:
    [[nodiscard]] const TransactionStep& step(std::uint32_t id) const {
        return history_.steps_of(id).front();
    }

    [[nodiscard]] ElementId version(std::uint32_t id, history::StepKind kind) const {
        return step(id).kind == kind ? step(id).what : nothing;
    }

    /// The other operation met a newer version of the key, and the client of the read knew it.
    [[nodiscard]] bool contradicts(std::uint32_t read,
                                   std::uint32_t other,
                                   SessionModel model) const {
        const bool reads = model == SessionModel::monotonic_reads;
        const ElementId newer =
            version(other, reads ? history::StepKind::read : history::StepKind::write);
        const bool own = other < read && history_.clients[other] == history_.clients[read];
        if (newer == nothing || step(other).key != step(read).key || newer == step(read).what ||
            !before_[other * size_ + read] || (model != SessionModel::causal && !own)) {
            return false;
        }
        return step(read).what == nothing ||
               before_[history_.elements[step(read).what].writer * size_ +
                       history_.elements[newer].writer];
    }

    const TransactionHistory& history_;
    std::size_t size_;
    std::vector<bool> before_;
};

TEST(Sessions, AgreeWithTheirDefinition) {
    std::array<std::uint64_t, session_models.size()> kept{};
    std::uint64_t judged = 0;
    for (std::uint64_t seed = 0; seed < checker::testing::property_cases(5000); ++seed) {
        testing::SmallHistory small = testing::drawn(
            {.kind = history::TransactionKind::rw_register, .seed = seed, .transactions = 10});
        for (testing::SmallTransaction& transaction : small.transactions) {
            transaction.steps.resize(1);
        }
        const TransactionHistory history = testing::compact(small);
        const Facts facts(history);
        const Influence influence(history, facts);
        if (!bad_reads(history, facts).empty() || influence.has_circle()) {
            continue;
        }
        ++judged;
        for (std::size_t i = 0; i < session_models.size(); ++i) {
            const bool expected = influence.keeps(session_models[i]);
            const auto result = check_sessions(history, session_models[i], {});
            ASSERT_EQ(result.verdict, expected ? Verdict::valid : Verdict::invalid)
                << name_of(session_models[i]) << ", seed " << seed << "\n"
                << testing::listing(small);
            kept[i] += expected ? 1 : 0;
        }
    }
    for (const std::uint64_t number : kept) {
        EXPECT_GT(number, judged / 2);
        EXPECT_LT(number, judged);
    }
}

/// Clients read one of the last few versions of a key, so that more than 64 versions are suspects.
testing::SmallHistory long_and_stale(std::uint64_t seed) {
    constexpr std::uint64_t operations = 330;
    const history::Stream chance(seed, "stale");
    testing::SmallHistory history{.kind = history::TransactionKind::rw_register};
    std::array<int, 2> versions{};
    for (std::uint64_t i = 0; i < operations; ++i) {
        const bool writes = i % 2 == 0;
        const std::uint64_t key = i / 2 % 2;
        versions[key] += writes ? 1 : 0;
        // Each read has its own client, except for some late ones.
        const bool again = i > 280 && i % 4 == 1 && chance.below(6, 0, i) == 0;
        const int at = static_cast<int>(i);
        const int behind = again ? 2 + static_cast<int>(chance.below(2, 1, i)) : 1;
        history.transactions.push_back(
            {.client = writes ? 0 : at - (again ? 4 : 0),
             .invoked = 2 * at,
             .completed = 2 * at + 1,
             .steps = {
                 {writes, static_cast<int>(key), versions[key] - (writes ? 0 : behind), {}}}});
    }
    return history;
}

TEST(Sessions, AreJudgedAcrossManyVersions) {
    std::uint64_t kept = 0;
    constexpr std::uint64_t cases = 20;
    for (std::uint64_t seed = 0; seed < cases; ++seed) {
        const testing::SmallHistory small = long_and_stale(seed);
        // One client writes, so a read is stale exactly if its client had read a larger value.
        std::map<int, int> last;
        bool expected = true;
        for (const testing::SmallTransaction& each : small.transactions) {
            const int value = each.steps.front().value;
            expected =
                (each.client == 0 || std::exchange(last[each.client], value) <= value) && expected;
        }

        for (const SessionModel model : {SessionModel::monotonic_reads, SessionModel::causal}) {
            EXPECT_EQ(check_sessions(testing::compact(small), model, {}).verdict,
                      expected ? Verdict::valid : Verdict::invalid)
                << seed;
        }
        kept += expected ? 1 : 0;
    }
    EXPECT_GT(kept, 0);
    EXPECT_LT(kept, cases);
}

/// Returns nothing where the model says nothing: if operations influence themselves.
std::optional<bool> keeps_by_definition(const TransactionHistory& history, SessionModel model) {
    for (const TransactionStep& step : history.steps) {
        const auto writer = step.what == nothing ? 0 : history.elements[step.what].writer;
        if (step.kind == history::StepKind::read && step.what != nothing &&
            (writer == nothing || history.outcomes[writer] == history::Outcome::fail)) {
            return false;
        }
    }
    const Influence influence(history, Facts(history));
    if (influence.has_circle()) {
        return model == SessionModel::causal ? std::optional(false) : std::nullopt;
    }
    return influence.keeps(model);
}

TEST(Mutants, OfSessionsAgreeWithTheirDefinition) {
    const std::uint64_t cases = checker::testing::property_cases(500);
    for (const SessionModel model : session_models) {
        std::array<std::uint64_t, 2> judged{};
        for (std::uint64_t seed = test_settings::seed() << 32U; judged[0] + judged[1] < cases;
             ++seed) {
            testing::SmallHistory small = testing::drawn(
                {.kind = history::TransactionKind::rw_register, .seed = seed, .transactions = 7});
            for (testing::SmallTransaction& transaction : small.transactions) {
                transaction.steps.resize(1);
            }
            const auto is_single = [](const auto& each) { return each.steps.size() == 1; };
            if (check_sessions(testing::compact(small), model, {}).verdict != Verdict::valid ||
                !testing::mutate(small, seed) ||
                !std::ranges::all_of(small.transactions, is_single)) {
                continue;
            }
            const TransactionHistory history = testing::compact(small);
            const std::optional<bool> kept = keeps_by_definition(history, model);
            if (!kept) {
                continue;
            }
            ++judged[*kept ? 1 : 0];
            ASSERT_EQ(check_sessions(history, model, {}).verdict,
                      *kept ? Verdict::valid : Verdict::invalid)
                << name_of(model) << "\n"
                << testing::listing(small);
        }
        EXPECT_GT(std::min(judged[0], judged[1]), cases / 20);
    }
}

TEST(Sessions, NeedNoMemoryForEachClient) {
    constexpr int clients = 2000;
    testing::SmallHistory small{.kind = history::TransactionKind::rw_register};
    for (int i = 0; i < clients; ++i) {
        small.transactions.push_back({.client = i,
                                      .invoked = 2 * i,
                                      .completed = 2 * i + 1,
                                      .steps = {{false, 0, i, {}}, {true, 0, i + 1, {}}}});
    }

    const auto result =
        check_sessions(testing::compact(small), SessionModel::causal, {.bytes = 1'000'000});

    EXPECT_EQ(result.verdict, Verdict::valid);
}

TEST(Sessions, AreExplained) {
    const auto history = testing::compact(testing::written("wx1@1 -> wx2@1 -> rx2@2 -> rx1@2"));

    const auto result = check_sessions(history, SessionModel::monotonic_reads, {});

    EXPECT_EQ(result.verdict, Verdict::invalid);
    ASSERT_EQ(result.findings.size(), 1);
    EXPECT_EQ(result.findings.front().sentences,
              std::vector<std::string>{
                  "T3 read x=1, although client 2 had read 2, which T2 wrote after 1"});
    EXPECT_EQ(check_sessions(history, SessionModel::read_your_writes, {}).verdict, Verdict::valid);
}

}  // namespace
}  // namespace squall::checker::transactions
