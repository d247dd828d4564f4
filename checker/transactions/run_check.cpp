#include "checker/transactions/run_check.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/transactions/check.hpp"
#include "checker/transactions/sessions.hpp"
#include "checker/transactions/summary.hpp"
#include "history/transactions_builder.hpp"

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::KeyId;
using history::Operation;
using history::TransactionHistory;
using history::TransactionKind;
using history::TransactionsBuilder;
using history::TransactionStep;
using history::Value;

/// No run has more events.
history::EventIndex index_of(std::uint64_t event) {
    return static_cast<history::EventIndex>(event);
}

/// Makes one history of the operations. The first problem ends it.
class Reader {
  public:
    explicit Reader(std::span<const Operation> operations) : operations_(operations) {}

    /// Nothing: `problem` says why.
    std::optional<TransactionHistory> read() {
        std::vector<const Operation*> ended;
        for (const Operation& operation : operations_) {
            if (operation.completed != history::never) {
                ended.push_back(&operation);
            }
        }
        std::ranges::sort(ended, {}, &Operation::completed);
        auto next = ended.begin();
        for (const Operation& operation : operations_) {
            for (; next != ended.end() && (*next)->completed < operation.invoked; ++next) {
                complete(**next);
            }
            read_steps(operation.argument);
            note(builder_.invoke(index_of(operation.invoked), operation.client, steps_));
            if (!problem_.empty()) {
                return std::nullopt;
            }
        }
        for (; next != ended.end(); ++next) {
            complete(**next);
        }
        return problem_.empty() ? std::optional(builder_.take()) : std::nullopt;
    }

    [[nodiscard]] const std::string& problem() const { return problem_; }

  private:
    void note(const std::optional<std::string>& problem) {
        if (problem && problem_.empty()) {
            problem_ = *problem;
        }
    }

    void complete(const Operation& operation) {
        steps_.clear();
        if (operation.outcome == history::Outcome::ok) {
            read_steps(operation.result);
        }
        note(builder_.complete(index_of(operation.completed),
                               operation.client,
                               operation.outcome,
                               steps_,
                               operation.position));
    }

    void read_steps(const Value& value) {
        steps_.clear();
        const Value::List* list = value.as_list();
        for (const Value& step : list == nullptr ? Value::List{} : *list) {
            const Value::List* parts = step.as_list();
            const std::string* function =
                parts == nullptr || parts->size() != 3 ? nullptr : parts->front().as_string();
            const std::string* key = function == nullptr ? nullptr : (*parts)[1].as_string();
            if (key == nullptr) {
                note("a transaction has the step " + to_text(step));
                return;
            }
            steps_.push_back(step_of(*function, builder_.key(*key), parts->back()));
        }
    }

    TransactionStep step_of(const std::string& function, KeyId key, const Value& value) {
        const Value::List* list = value.as_list();
        if (function != "r") {
            note(builder_.is_of(function == "append" ? TransactionKind::list_append
                                                     : TransactionKind::rw_register));
            return TransactionsBuilder::write(key, element(key, value));
        }
        if (value.is_null()) {
            return TransactionsBuilder::read(key);
        }
        note(builder_.is_of(list == nullptr ? TransactionKind::rw_register
                                            : TransactionKind::list_append));
        if (list == nullptr) {
            return TransactionsBuilder::read(key, element(key, value));
        }
        std::vector<ElementId> elements;
        elements.reserve(list->size());
        for (const Value& each : *list) {
            elements.push_back(element(key, each));
        }
        return builder_.read_list(key, elements);
    }

    ElementId element(KeyId key, const Value& value) {
        const std::int64_t* number = value.as_int();
        return number != nullptr ? builder_.element(key, *number)
                                 : builder_.element(key, to_text(value));
    }

    std::span<const Operation> operations_;
    TransactionsBuilder builder_;
    std::vector<TransactionStep> steps_;
    std::string problem_;
};

constexpr std::string_view sequential = "sequential";

/// An operation on a register. A cas that found what it expected is a read and a write; one that
/// found something else is a read.
Operation as_transaction(const Operation& operation) {
    const auto step = [&](const char* function, const Value& value) {
        return Value(Value::List{std::string(function), operation.key, value});
    };
    const Value::List* expected_and_new = operation.argument.as_list();
    const bool ok = operation.outcome == history::Outcome::ok;
    Value::List steps;
    if (operation.function == "write") {
        steps = {step("w", operation.argument)};
    } else if (operation.function == "read" || expected_and_new == nullptr ||
               (ok && operation.applied == false)) {
        steps = {step("r", operation.result)};
    } else {
        steps = {step("r", expected_and_new->front()), step("w", expected_and_new->back())};
    }
    Operation transaction = operation;
    transaction.function = "txn";
    transaction.argument = steps;
    transaction.result = std::move(steps);
    return transaction;
}

/// `judge` takes the history and returns a TransactionsResult.
template <typename Judge>
JudgedRun judged_as(std::string_view name,
                    std::span<const Operation> operations,
                    std::string_view model,
                    const Judge& judge) {
    JudgedRun run{.check = {.name = std::string(name), .detector = "transactions"}};
    Check& check = run.check;
    Reader reader(operations);
    const std::optional<TransactionHistory> history = reader.read();
    if (!history) {
        check.verdict = Verdict::unknown;
        check.reason = reader.problem();
        return run;
    }
    TransactionsResult judged = judge(*history);
    Summary summary = summary_of(judged, model);
    check.verdict = judged.verdict;
    check.reason = std::move(summary.reason);
    check.spent = judged.spent;
    check.details = std::move(summary.details);
    if (judged.verdict != Verdict::invalid) {
        return run;
    }
    run.worst = std::move(judged.findings.front());
    for (const ToldTransaction& each : run.worst->transactions) {
        check.evidence.push_back(each.event);
        if (history->completed[each.id] != history::never_completed) {
            check.evidence.push_back(history->completed[each.id]);
        }
    }
    std::ranges::sort(check.evidence);
    return run;
}

}  // namespace

JudgedRun judge_transactions(std::span<const Operation> operations, Consistency model) {
    const auto judge = [model](const TransactionHistory& history) {
        return check_transactions(history, {.model = model});
    };
    return judged_as("transactions", operations, name_of(model), judge);
}

std::vector<std::string_view> register_models() {
    return {sequential,
            name_of(SessionModel::causal),
            name_of(SessionModel::read_your_writes),
            name_of(SessionModel::monotonic_reads)};
}

JudgedRun judge_registers(std::span<const Operation> operations, std::string_view model) {
    std::vector<Operation> transactions;
    transactions.reserve(operations.size());
    std::ranges::transform(operations, std::back_inserter(transactions), as_transaction);
    const auto judge = [model](const TransactionHistory& history) {
        const std::optional<SessionModel> sessions = find_session_model(model);
        // Of single operations, this is sequential consistency.
        return sessions ? check_sessions(history, *sessions, {})
                        : check_transactions(history,
                                             {.model = Consistency::strong_session_serializable});
    };
    return judged_as("consistency", transactions, model, judge);
}

}  // namespace squall::checker::transactions
