// Transactions in EDN, by the reader that compares texts and by the one that parses every form.
#include <sstream>

#include "checker/transactions/check.hpp"
#include "history/formats/format.hpp"
#include "history/formats/import.hpp"
#include "history/visible_text.hpp"
#include "tests/fuzz/target.hpp"

namespace squall::fuzz {
namespace {

using checker::transactions::Finding;
using history::TransactionHistory;
using history::formats::Format;
using history::formats::Imported;

constexpr std::size_t transactions_message_max = 500;

Imported read_fuzzed_transactions(std::string_view text,
                                  const history::formats::ReadOptions& options) {
    std::istringstream in{std::string(text)};
    return history::formats::read_history(in, "h", options);
}

std::optional<TransactionHistory> read_slowly(std::string_view text) {
    const Imported imported =
        read_fuzzed_transactions(text, {.format = Format::jepsen_edn, .keyed = false});
    if (imported.error) {
        return std::nullopt;
    }
    try {
        return history::formats::transactions_in(imported.history);
    } catch (const history::formats::BadInput&) {
        return std::nullopt;
    }
}

std::string findings_in(const TransactionHistory& history) {
    const auto result = checker::transactions::check_transactions(history, {.positions = false});
    std::string all;
    for (const Finding& finding : result.findings) {
        all += finding.name + "\n";
        for (const std::string& sentence : finding.sentences) {
            all += sentence + "\n";
        }
    }
    return all;
}

bool run_transactions(std::string_view text) {
    const Imported imported =
        read_fuzzed_transactions(text, {.format = Format::jepsen_edn, .transactions = true});
    if (imported.error) {
        const std::string message = imported.error->message();
        must(message.size() < transactions_message_max, "a message is short");
        must(history::visible_line(message) == message, "a message is fit to print");
        return false;
    }
    if (!imported.transactions) {
        return false;
    }
    const std::string found = findings_in(*imported.transactions);
    if (const std::optional<TransactionHistory> slowly = read_slowly(text)) {
        must(slowly->size() == imported.transactions->size(), "both readers find all transactions");
        must(findings_in(*slowly) == found, "both readers find the same");
    }
    return imported.transactions->size() > 0;
}

std::vector<std::string> transactions_seeds() {
    return {
        "{:process 0, :type :invoke, :f :txn, :value [[:append 5 1] [:r 5 nil]]}\n"
        "{:process 1, :type :invoke, :f :txn, :value [[:r 5 nil] [:append 5 2] [:append :y 1]]}\n"
        "{:process 0, :type :ok, :f :txn, :value [[:append 5 1] [:r 5 [1]]]}\n"
        "{:process :nemesis, :type :info, :f :start, :value {:a #{1}}}\n"
        "{:process 1, :type :ok, :f :txn, :value [[:r 5 [1]] [:append 5 2] [:append :y 1]]}\n"
        "{:process 2, :type :invoke, :f :txn, :value [[:r 5 nil]]}\n"
        "{:process 2, :type :ok, :f :txn, :value [[:r 5 [1 2]]]}\n"
        "{:process 2, :type :invoke, :f :txn, :value [[:r 5 nil] [:r :y nil]]}\n"
        "{:process 2, :type :ok, :f :txn, :value [[:r 5 [1]] [:r :y []]]}\n",
        "[{:value [[:w \"a b\" 1]] :f :txn :type :invoke :process 3 :index 4}\n"
        " #jepsen.history.Op{:index 5 :process 3 :type :info :f :txn :value [[:w \"a b\" 1]]}\n"
        " {:index 6 :process 4 :type :invoke :f :txn :value [[:r \"a b\" nil]]} #_ 5\n"
        " {:index 7 :process 4 :type :ok :f :txn :value [[:r \"a b\" 1]] :position 3}]\n"};
}

std::vector<std::string> transactions_tokens() {
    return {":process ", ":type :", ":invoke", ":ok", ":fail", ":info",   ":value ", ":f :txn",
            "[:append ", "[:r ",    "[:w ",    "nil", "#_ ",   "[1 2 3]", "[1 2]",   "\\u0041",
            "\"",        "\\a",     "#{",      "\n",  ", ",    "-7",      "5N"};
}

}  // namespace

const Target transactions{
    "transactions", run_transactions, transactions_seeds, transactions_tokens};

}  // namespace squall::fuzz
