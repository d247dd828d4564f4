#include "harness/systems/maelstrom/breach.hpp"

#include <fmt/format.h>

namespace squall::harness::maelstrom {

namespace {

constexpr std::size_t sample_bytes_max = 200;

std::string_view in_words(Breach breach) {
    switch (breach) {
        case Breach::not_a_message:
            return "wrote a line that is not a message";
        case Breach::line_too_long:
            return "wrote a line that is too long";
        case Breach::no_such_receiver:
            return "sent a message to an unknown name";
        case Breach::no_such_sender:
            return "sent a message from an unknown name";
        case Breach::unexpected_reply:
            return "sent a response that does not match its request";
        case Breach::contradicting_replies:
            return "sent both a success and a definite error for one request";
        case Breach::message_too_long:
            return "sent a message of more than 8 MiB, which was lost";
        case Breach::more_on_a_line:
            return "wrote extra text after a message on the same line, which was ignored";
        case Breach::cut_off:
            return "left a line incomplete when it was paused or killed";
        case Breach::false_sender:
            return "sent in another node's name";
        case Breach::reply_to_nobody:
            return "responded to a request that was never sent";
        case Breach::second_reply:
            return "answered a request twice";
        case Breach::output_closed:
            return "closed its standard output and kept running";
        case Breach::flood:
            return "wrote more than the router reads, and was slowed down";
        case Breach::input_unread:
            return "did not read its input, so that messages to it were lost";
    }
    return "broke the protocol";
}

bool convicts(Breach breach, bool duplicates_were_injected) {
    switch (breach) {
        case Breach::not_a_message:
        case Breach::line_too_long:
        case Breach::no_such_receiver:
        case Breach::no_such_sender:
        case Breach::unexpected_reply:
            return true;
        case Breach::contradicting_replies:
            return !duplicates_were_injected;
        case Breach::message_too_long:
        case Breach::more_on_a_line:
        case Breach::cut_off:
        case Breach::false_sender:
        case Breach::reply_to_nobody:
        case Breach::second_reply:
        case Breach::output_closed:
        case Breach::flood:
        case Breach::input_unread:
            return false;
    }
    return true;
}

/// One line of printable text, whatever the node wrote.
std::string printable(std::string_view sample) {
    std::string text;
    for (const char letter : sample.substr(0, sample_bytes_max)) {
        const bool plain = letter >= ' ' && letter <= '~';
        text += plain ? std::string(1, letter)
                      : fmt::format("\\x{:02x}", static_cast<unsigned char>(letter));
    }
    return sample.size() > sample_bytes_max ? text + "..." : text;
}

}  // namespace

void BreachLog::add(history::NodeId node, Breach breach, std::string_view sample) {
    Seen& seen = seen_[{breach, node}];
    if (seen.count++ == 0) {
        seen.first = printable(sample);
    }
}

std::vector<std::string> BreachLog::remarks() const {
    std::vector<std::string> sentences;
    for (const auto& [where, seen] : seen_) {
        const auto& [breach, node] = where;
        if (breach == Breach::message_too_long || breach == Breach::more_on_a_line) {
            sentences.push_back(fmt::format("n{} {} ({} times), so its content is not checked",
                                            node,
                                            in_words(breach),
                                            seen.count));
        }
    }
    return sentences;
}

checker::Check BreachLog::check(bool duplicates_were_injected) const {
    checker::Check check;
    check.name = "protocol";
    check.detector = "protocol";
    for (const auto& [where, seen] : seen_) {
        const auto& [breach, node] = where;
        const std::string what = fmt::format("n{} {} ({} times){}{}",
                                             node,
                                             in_words(breach),
                                             seen.count,
                                             seen.first.empty() ? "" : "; the first: ",
                                             seen.first);
        check.details.push_back(what);
        if (convicts(breach, duplicates_were_injected) &&
            check.verdict != checker::Verdict::invalid) {
            check.verdict = checker::Verdict::invalid;
            check.reason = what;
        }
    }
    return check;
}

}  // namespace squall::harness::maelstrom
