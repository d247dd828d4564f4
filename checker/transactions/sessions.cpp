#include "checker/transactions/sessions.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "checker/transactions/facts.hpp"
#include "checker/transactions/reads.hpp"
#include "checker/transactions/repeated_values.hpp"
#include "checker/transactions/stale_reads.hpp"
#include "checker/transactions/words.hpp"
#include "history/text_input.hpp"

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::nothing;
using history::TransactionHistory;
using history::TransactionId;

constexpr std::array session_names{std::string_view("monotonic-reads"),
                                   std::string_view("read-your-writes"),
                                   std::string_view("causal")};

/// The operations that show it, and why.
Finding tell(const TransactionHistory& history, SessionModel model, const StaleRead& stale) {
    const auto value = [&](ElementId version) {
        return history::printable(version == nothing ? history.initial : history.text_of(version));
    };
    const TransactionId reader = stale.read.by;
    const TransactionId writer = history.elements[stale.newer].writer;
    std::vector<TransactionId> all{writer, reader};
    if (stale.read.read != nothing) {
        all.push_back(history.elements[stale.read.read].writer);
    }
    std::ranges::sort(all);
    const auto repeated = std::ranges::unique(all);
    all.erase(repeated.begin(), repeated.end());
    Finding finding{
        .name = std::string(name_of(model)),
        .meaning = "a client read a value that was older than one that it had seen before"};
    const auto called = [&](TransactionId id) {
        return fmt::format("T{}", std::ranges::find(all, id) - all.begin() + 1);
    };
    for (const TransactionId id : all) {
        finding.transactions.push_back({.name = called(id),
                                        .id = id,
                                        .event = history.invoked[id],
                                        .client = history.clients[id],
                                        .steps = steps_text(history, id)});
    }
    constexpr std::array met{"had read", "had written", "knew of"};
    finding.sentences.push_back(
        fmt::format("{} read {}, although client {} {} {}, which {} wrote after {}",
                    called(reader),
                    value_text(history, stale.read.key, value(stale.read.read)),
                    history.clients[reader],
                    met[static_cast<std::size_t>(model)],
                    value(stale.newer),
                    called(writer),
                    value(stale.read.read)));
    return finding;
}

}  // namespace

std::string_view name_of(SessionModel model) {
    return session_names[static_cast<std::size_t>(model)];
}

std::optional<SessionModel> find_session_model(std::string_view name) {
    const auto* const found = std::ranges::find(session_names, name);
    return found == session_names.end()
               ? std::nullopt
               : std::optional{static_cast<SessionModel>(found - session_names.begin())};
}

TransactionsResult check_sessions(const TransactionHistory& history,
                                  SessionModel model,
                                  const Budget& budget) {
    TransactionsResult result;
    const auto convict = [&](Finding finding) {
        result.verdict = Verdict::invalid;
        result.excluded = 1;
        result.findings.push_back(std::move(finding));
        return result;
    };
    constexpr std::uint64_t bytes_of_operation = 100;
    result.spent.bytes = history.size() * bytes_of_operation;
    if (result.spent.bytes > budget.bytes) {
        result.verdict = Verdict::unknown;
        result.reason = fmt::format("{} operations need about {} bytes; allow more with --bytes",
                                    history.size(),
                                    result.spent.bytes);
        return result;
    }
    if (repeats_values(history)) {
        return check_repeated_values(history, std::nullopt, budget);
    }
    const Facts facts(history);
    for (const BadRead& read : bad_reads(history, facts)) {
        if (read.phenomenon == Phenomenon::garbage_read ||
            read.phenomenon == Phenomenon::aborted_read ||
            read.phenomenon == Phenomenon::future_read) {
            return convict(tell(history, facts, read));
        }
    }
    const StaleReadSearch search = find_stale_read(history, facts, model, budget.steps);
    result.spent.steps = search.steps;
    if (search.found) {
        return convict(tell(history, model, *search.found));
    }
    if (search.has_circle && model == SessionModel::causal) {
        // Causality has no circles, and this model forbids exactly those.
        const TransactionsResult circular =
            check_transactions(history,
                               {.model = Consistency::strong_session_read_committed,
                                .budget = budget,
                                .positions = false});
        if (circular.verdict == Verdict::invalid) {
            return convict(circular.findings.front());
        }
    }
    if (search.steps > budget.steps) {
        result.verdict = Verdict::unknown;
        result.reason = "the search for a stale read ended early; allow more with --steps";
    } else if (search.has_circle) {
        result.verdict = Verdict::unknown;
        result.reason =
            "some values were read before anything could have written them, so there is no order "
            "to check the reads against";
    }
    return result;
}

}  // namespace squall::checker::transactions
