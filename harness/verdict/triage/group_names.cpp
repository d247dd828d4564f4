#include "harness/verdict/triage/group_names.hpp"

#include <algorithm>
#include <optional>
#include <string_view>

#include <nlohmann/json.hpp>

#include "checker/catalogue.hpp"
#include "checker/former_words.hpp"

namespace squall::harness::triage {
namespace {

/// What 0.1.0 made the name of, if it was no state and no place in a program.
std::string named_after(const nlohmann::json& evidence, const char* sentence) {
    const auto text = [&](const char* key) {
        const auto found = evidence.find(key);
        return found != evidence.end() && found->is_string() ? found->get<std::string>() : "";
    };
    return text("site").empty() && text("state").empty() ? text(sentence) : "";
}

std::string today(const store::NewFailure& failure, const std::string& sentence) {
    const checker::CheckEntry* entry = checker::find_check(failure.check);
    if (entry != nullptr && entry->one_way) {
        return failure.check;
    }
    const std::optional<checker::Anomaly> anomaly = checker::anomaly_of_words(sentence);
    return anomaly ? failure.check + ": " + std::string(in_words(*anomaly)) : failure.signature;
}

/// In `form`, # stands for a digit.
bool begins_like(std::string_view text, std::string_view form) {
    return std::ranges::equal(text.substr(0, form.size()), form, [](char c, char wanted) {
        return wanted == '#' ? c >= '0' && c <= '9' : c == wanted;
    });
}

/// Returns the length of the date that begins `text`, or 0. Plain numbers are already masked.
std::size_t date_length(std::string_view text) {
    if (begins_like(text, "####-##-##")) {
        return std::min(text.find_first_not_of("0123456789_:.TZ+-"), text.size());
    }
    if (begins_like(text, "#### _:_:_")) {  // glog
        return 4;
    }
    constexpr std::string_view names =
        "Mon Tue Wed Thu Fri Sat Sun Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec ";
    const std::size_t time =
        text.substr(0, std::string_view("Thu Dec  _ _:_:_").size()).find("_:_:_");
    if (time == std::string_view::npos) {
        return 0;
    }
    return text[3] == ' ' && names.find(text.substr(0, 4)) != std::string_view::npos ? time - 1 : 0;
}

/// A name that quotes a log line must not depend on the day. Masking it here, and not before it is
/// stored, also unites the groups in existing stores.
std::string without_dates(std::string_view name) {
    std::string masked;
    while (!name.empty()) {
        const std::size_t length = date_length(name);
        masked += length > 0 ? '_' : name.front();
        name.remove_prefix(std::max<std::size_t>(length, 1));
    }
    return masked;
}

GroupNames dated_names_of(const store::NewFailure& failure) {
    const nlohmann::json evidence = nlohmann::json::parse(failure.evidence, nullptr, false);
    if (!evidence.is_object()) {
        return {failure.signature, failure.signature};
    }
    if (evidence.contains("sentence")) {
        const std::string sentence = named_after(evidence, "sentence");
        return {failure.signature,
                sentence.empty() ? failure.signature : failure.check + ": " + sentence};
    }
    const std::string sentence = named_after(evidence, "shape");
    return {sentence.empty() ? failure.signature : today(failure, sentence), failure.signature};
}

}  // namespace

GroupNames names_of(const store::NewFailure& failure) {
    GroupNames names = dated_names_of(failure);
    names.today = without_dates(names.today);
    return names;
}

bool tells_of(const std::string& pattern, const std::string& check, const std::string& today) {
    const std::optional<checker::Anomaly> anomaly = pattern.find("op #") == std::string::npos
                                                        ? std::nullopt
                                                        : checker::anomaly_of_words(pattern);
    return anomaly && today == check + ": " + std::string(in_words(*anomaly));
}

}  // namespace squall::harness::triage
