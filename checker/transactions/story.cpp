#include "checker/transactions/story.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "checker/transactions/evidence.hpp"
#include "checker/transactions/words.hpp"
#include "history/text_input.hpp"

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::nothing;
using history::Outcome;
using history::printable;
using history::TransactionHistory;
using history::TransactionKind;
using history::TransactionStep;

class Teller {
  public:
    Teller(const TransactionHistory& history, const Facts& facts)
        : history_(history), facts_(facts) {}

    Finding tell(const Cycle& cycle) {
        begin(cycle.phenomenon, cycle.level);
        std::vector<TransactionId> all;
        std::vector<Evidence> evidence;
        for (const Dependency& each : cycle.dependencies) {
            all.push_back(each.from);
            evidence.push_back(each.order == OrderLevel::data ? evidence_of(history_, facts_, each)
                                                              : Evidence{});
        }
        name(all, false);
        std::vector<TransactionId> witnesses;
        for (const Evidence& each : evidence) {
            for (const TransactionId id : {each.witness, each.met_earlier, each.met_later}) {
                if (id != nothing && !place_of(id)) {
                    witnesses.push_back(id);
                }
            }
        }
        name(witnesses, true);
        for (std::size_t i = 0; i < cycle.dependencies.size(); ++i) {
            const Dependency& each = cycle.dependencies[i];
            ToldDependency told;
            told.from = place_of(each.from).value_or(0);
            told.to = place_of(each.to).value_or(0);
            told.kind = kind_of(each);
            finding_.sentences.push_back(sentence_of(each, evidence[i]));
            finding_.dependencies.push_back(std::move(told));
        }
        // The story begins with the transaction that began first.
        const auto first = std::ranges::min_element(
            finding_.dependencies, {}, [](const ToldDependency& each) { return each.from; });
        std::ranges::rotate(finding_.sentences,
                            finding_.sentences.begin() + (first - finding_.dependencies.begin()));
        std::ranges::rotate(finding_.dependencies, first);
        return std::move(finding_);
    }

    Finding tell_of_every_order(std::vector<Consistency> excluded) {
        begin(Phenomenon::no_version_order, OrderLevel::data);
        finding_.excludes = std::move(excluded);
        std::vector<TransactionId> all;
        for (TransactionId id = 0; id < history_.size(); ++id) {
            if (facts_.took_effect[id] != 0) {
                all.push_back(id);
            }
        }
        name(all, false);
        finding_.sentences.emplace_back(
            "no read shows in which order some keys were written; every order was tried, and each "
            "of them contradicts what these transactions read");
        return std::move(finding_);
    }

    Finding tell(const BadRead& read) {
        begin(read.phenomenon, OrderLevel::data);
        finding_.count = read.count;
        std::vector<TransactionId> all{by(read.step)};
        const TransactionId writer =
            read.element == nothing ? nothing : history_.elements[read.element].writer;
        if (writer != nothing && read.phenomenon != Phenomenon::lost_update) {
            all.push_back(writer);
        }
        // A rollback may have removed some appends, and a dirty read seen the rest.
        if (read.phenomenon == Phenomenon::reordered_appends &&
            history_.outcomes[writer] != Outcome::ok) {
            finding_.excludes = {Consistency::read_committed};
        }
        if (read.other != nothing) {
            all.push_back(by(read.other));
        }
        const std::uint32_t longest =
            read.phenomenon == Phenomenon::incompatible_order ? longest_read(read) : nothing;
        if (longest != nothing) {
            all = {by(read.step), by(longest)};
        }
        name(all, false);
        finding_.sentences.push_back(sentence_of(read, writer, longest));
        return std::move(finding_);
    }

  private:
    void begin(Phenomenon phenomenon, OrderLevel level) {
        finding_.name = name_of(phenomenon, level);
        finding_.meaning = meaning_of(phenomenon);
        const std::span<const Consistency> excludes = excluded_by(phenomenon, level);
        finding_.excludes.assign(excludes.begin(), excludes.end());
    }

    /// In the order in which they began.
    void name(std::vector<TransactionId> all, bool witnesses) {
        std::ranges::sort(all);
        const auto repeated = std::ranges::unique(all);
        all.erase(repeated.begin(), repeated.end());
        for (const TransactionId id : all) {
            finding_.transactions.push_back(
                {.name = fmt::format("T{}", finding_.transactions.size() + 1),
                 .id = id,
                 .event = history_.invoked[id],
                 .client = history_.clients[id],
                 .steps = steps_text(history_, id),
                 .witness = witnesses});
        }
    }

    [[nodiscard]] std::optional<std::size_t> place_of(TransactionId id) const {
        const auto found = std::ranges::find(finding_.transactions, id, &ToldTransaction::id);
        return found == finding_.transactions.end()
                   ? std::nullopt
                   : std::optional{static_cast<std::size_t>(found - finding_.transactions.begin())};
    }

    [[nodiscard]] std::string called(TransactionId id) const {
        const std::optional<std::size_t> place = place_of(id);
        return place ? finding_.transactions[*place].name : "another transaction";
    }

    [[nodiscard]] TransactionId by(std::uint32_t step) const {
        return history_.transaction_of(step);
    }

    [[nodiscard]] std::string key_name(KeyId key) const {
        const std::string name = printable(history_.keys.at(key));
        return !name.empty() ? name : is_list() ? "the list" : "the register";
    }

    [[nodiscard]] std::string value(ElementId element) const {
        return printable(element == nothing ? history_.initial : history_.text_of(element));
    }

    [[nodiscard]] bool is_list() const { return history_.kind == TransactionKind::list_append; }

    [[nodiscard]] const char* wrote() const { return is_list() ? "appended" : "wrote"; }

    // ---- cycles

    [[nodiscard]] std::string kind_of(const Dependency& each) const {
        if (each.order != OrderLevel::data) {
            return each.order == OrderLevel::process ? "process" : "real time";
        }
        const char* const kind = each.label.kind == EdgeKind::ww   ? "ww"
                                 : each.label.kind == EdgeKind::wr ? "wr"
                                                                   : "rw";
        const std::string key = printable(history_.keys.at(each.key));
        return key.empty() ? kind : fmt::format("{} {}", kind, key);
    }

    [[nodiscard]] std::string sentence_of(const Dependency& each, const Evidence& evidence) const {
        const std::string from = called(each.from);
        const std::string to = called(each.to);
        if (each.order == OrderLevel::process) {
            return fmt::format("client {} had finished {} when it began {}",
                               history_.clients[each.from],
                               from,
                               to);
        }
        if (each.order == OrderLevel::real_time) {
            return fmt::format("{} had ended before {} began", from, to);
        }
        const std::string so = fmt::format(", so {} came before {}", from, to);
        switch (each.label.kind) {
            case EdgeKind::wr:
                return fmt::format(
                           "{} read {}, where {} is by {}",
                           to,
                           read_text(history_, history_.steps[evidence.read], evidence.place),
                           value(evidence.earlier),
                           from) +
                       so;
            case EdgeKind::rw:
                return missed(each, evidence) + so;
            case EdgeKind::ww:
                break;
        }
        return fmt::format("{} {} {} to {} before {} {} {} ({})",
                           from,
                           wrote(),
                           value(evidence.earlier),
                           key_name(each.key),
                           to,
                           wrote(),
                           value(evidence.later),
                           reason_of(each, evidence));
    }

    [[nodiscard]] std::string missed(const Dependency& each, const Evidence& evidence) const {
        const std::string read = read_text(history_, history_.steps[evidence.read]);
        if (is_list()) {
            return fmt::format("{} read {}, which lacks {}, appended by {}",
                               called(each.from),
                               read,
                               value(evidence.later),
                               called(each.to));
        }
        return fmt::format("{} read {}, which {} overwrote with {} ({})",
                           called(each.from),
                           read,
                           called(each.to),
                           value(evidence.later),
                           reason_of(each, evidence));
    }

    /// How one knows which of the two versions came first.
    [[nodiscard]] std::string reason_of(const Dependency& each, const Evidence& evidence) const {
        const std::string earlier = value(evidence.earlier);
        const std::string later = value(evidence.later);
        switch (each.label.reason) {
            case OrderReason::list:
            case OrderReason::unread:
                if (evidence.witness == nothing) {
                    return "no read returned " + later;
                }
                return fmt::format(
                    "{} read {}{}",
                    called(evidence.witness),
                    read_text(history_, history_.steps[evidence.read], evidence.place),
                    each.label.reason == OrderReason::unread ? ", and no read returned " + later
                                                             : "");
            case OrderReason::initial:
                return key_name(each.key) + " begins as " + value(nothing);
            case OrderReason::updated:
                return fmt::format("{} had read {}", called(each.to), earlier);
            case OrderReason::seen_apart:
                return fmt::format("{} saw another write of {} and {} {}",
                                   called(evidence.met_later),
                                   called(evidence.met_earlier),
                                   met(evidence.met_later, evidence.later),
                                   later);
            case OrderReason::client:
                return fmt::format("client {} {} {} in {} and then {} {} in {}",
                                   client_of(evidence.met_earlier),
                                   met(evidence.met_earlier, evidence.earlier),
                                   earlier,
                                   called(evidence.met_earlier),
                                   met(evidence.met_later, evidence.later),
                                   later,
                                   called(evidence.met_later));
            case OrderReason::time:
                return fmt::format("{}, which {} {}, had ended before {}, which {} {}, began",
                                   called(evidence.met_earlier),
                                   met(evidence.met_earlier, evidence.earlier),
                                   earlier,
                                   called(evidence.met_later),
                                   met(evidence.met_later, evidence.later),
                                   later);
            case OrderReason::position:
                break;
        }
        if (position_of(evidence.later) == 0) {
            return fmt::format("in the log of the system, {} precedes the transaction that read {}",
                               earlier,
                               later);
        }
        return fmt::format("the system reports the log positions {} and {}",
                           position_of(evidence.earlier),
                           position_of(evidence.later));
    }

    [[nodiscard]] const char* met(TransactionId id, ElementId version) const {
        return history_.elements[version].writer == id ? "wrote" : "read";
    }

    [[nodiscard]] history::ClientId client_of(TransactionId id) const {
        return id == nothing ? -1 : history_.clients[id];
    }

    [[nodiscard]] std::uint64_t position_of(ElementId element) const {
        return history_.positions[history_.elements[element].writer].index;
    }

    // ---- reads

    /// By which the order of the key is known.
    [[nodiscard]] std::uint32_t longest_read(const BadRead& read) const {
        const KeyId key = history_.steps[read.step].key;
        const history::ListId order = facts_.order[key];
        for (std::uint32_t at = 0; at < history_.steps.size(); ++at) {
            const TransactionStep& step = history_.steps[at];
            if (step.kind == history::StepKind::read && step.key == key && step.what == order &&
                step.length > facts_.agrees[history_.steps[read.step].what]) {
                return at;
            }
        }
        return nothing;
    }

    [[nodiscard]] std::string sentence_of(const BadRead& read,
                                          TransactionId writer,
                                          std::uint32_t longest) const {
        const TransactionStep& step = history_.steps[read.step];
        const std::string reader = called(by(read.step));
        const std::size_t place = place_in(step, read.element);
        std::string returned = fmt::format("{} read {}", reader, read_text(history_, step, place));
        const std::string what = value(read.element);
        switch (read.phenomenon) {
            case Phenomenon::garbage_read:
                return fmt::format("{}, but no transaction ever {} {}", returned, wrote(), what);
            case Phenomenon::duplicate_elements:
                return fmt::format("{}, which has {} twice", returned, what);
            case Phenomenon::aborted_read:
                return fmt::format(
                    "{}, but {}, which {} {}, failed", returned, called(writer), wrote(), what);
            case Phenomenon::intermediate_read:
                return fmt::format("{}, but {} {} to {} again after {}, before it ended",
                                   returned,
                                   called(writer),
                                   wrote(),
                                   key_name(step.key),
                                   what);
            case Phenomenon::dirty_update:
                return fmt::format(
                    "{}, where {} appended {} behind an element of a transaction "
                    "that failed",
                    returned,
                    called(writer),
                    what);
            case Phenomenon::incompatible_order:
                return longest == nothing
                           ? returned + ", which contradicts another read"
                           : fmt::format("{}, but {} read {}",
                                         returned,
                                         called(by(longest)),
                                         read_text(history_, history_.steps[longest], place));
            case Phenomenon::future_read:
                return fmt::format("{} before it {} {} itself", returned, wrote(), what);
            case Phenomenon::internal:
                return fmt::format("{}, which contradicts what it did to {} before: {}",
                                   returned,
                                   key_name(step.key),
                                   steps_text(history_, by(read.step)));
            case Phenomenon::lost_update:
                return fmt::format("{} and {} both read {} and then wrote {}",
                                   called(by(read.other)),
                                   reader,
                                   read_text(history_, step),
                                   key_name(step.key));
            case Phenomenon::reordered_appends:
                return fmt::format("{}, where {} does not follow {}, which {} appended before it",
                                   returned,
                                   what,
                                   value(history_.steps[read.other].what),
                                   called(writer));
            case Phenomenon::fractured_read:
            case Phenomenon::g0:
            case Phenomenon::g1c:
            case Phenomenon::g_single:
            case Phenomenon::g_nonadjacent:
            case Phenomenon::g2:
            case Phenomenon::no_version_order:
                break;
        }
        return returned;
    }

    /// Where to look in a long list: at the last place where it has the element.
    [[nodiscard]] std::size_t place_in(const TransactionStep& step, ElementId element) const {
        if (!is_list() || step.length == 0) {
            return 0;
        }
        const std::span<const ElementId> list = elements_of(history_, step);
        const auto found = std::find(list.rbegin(), list.rend(), element);
        return static_cast<std::size_t>(found == list.rend() ? step.length - 1
                                                             : list.rend() - found - 1);
    }

    const TransactionHistory& history_;
    const Facts& facts_;
    Finding finding_;
};

}  // namespace

Finding tell(const TransactionHistory& history, const Facts& facts, const Cycle& cycle) {
    return Teller(history, facts).tell(cycle);
}

Finding tell(const TransactionHistory& history, const Facts& facts, const BadRead& read) {
    return Teller(history, facts).tell(read);
}

Finding tell_of_every_order(const TransactionHistory& history,
                            const Facts& facts,
                            std::vector<Consistency> excluded) {
    return Teller(history, facts).tell_of_every_order(std::move(excluded));
}

}  // namespace squall::checker::transactions
