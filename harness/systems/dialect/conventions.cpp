#include "harness/systems/dialect/conventions.hpp"

#include <algorithm>
#include <set>

#include "harness/systems/dialect/acknowledged_index.hpp"
#include "harness/systems/dialect/decode.hpp"

namespace squall::harness::dialect {
namespace {

using Samples = std::vector<const Sample*>;

bool counts_entries(const Number& number) {
    return contains_any(word_of(number.path), "len");
}

/// Returns the path of a part of an entry that no node changes. Programs add a client's address to
/// an operation, or turn it into the response, so of an object only the key qualifies.
std::string stable_content(const Body& entry) {
    for (const auto& [path, json] : entry.fields()) {
        const std::string word = word_of(path);
        if (word == "key" || (is_among(word, "op command cmd data") && json.starts_with('"'))) {
            return path;
        }
    }
    return {};
}

std::vector<std::string> possible_terms(const Body& entry) {
    std::vector<std::string> paths;
    for (const auto& [path, json] : entry.fields()) {
        if ((path.size() == 1 && integer_of(path)) ||
            is_among(word_of(path), "term t epoch entryterm logterm")) {
            paths.push_back(path);
        }
    }
    return paths;
}

bool is_no_op(const Body& entry) {
    const auto names_it = [](const Body::Field& field) {
        return is_among(word_of(unquoted(field.json)), "noop nop");
    };
    const auto has_content = [](const Body::Field& field) {
        return is_set(field.json) && !integer_of(field.json);
    };
    return std::ranges::any_of(entry.fields(), names_it) ||
           std::ranges::none_of(entry.fields(), has_content);
}

/// Returns the index that an append's first entry carries, not counting a dummy entry.
std::optional<std::int64_t> first_own_index(const Shape& append, const Body& body) {
    for (Children each(body[append.entries]); each.next();) {
        if (integer_of(value_at(each.json(), append.entry_term)) != 0) {
            return own_index_of(each.json());
        }
    }
    return std::nullopt;
}

class Guesser {
  public:
    Guesser(std::span<const MessageType> types, std::span<const Sample> samples)
        : types_(types), samples_(samples) {
        for (const MessageType& type : types) {
            shapes_.push_back(type.shape());
        }
    }

    std::vector<Shape> guess() && {
        // A heartbeat with a log position is an empty append, and so is acknowledged like one.
        if (std::ranges::count(shapes_, Kind::heartbeat, &Shape::kind) == 0) {
            for_kind(Kind::heartbeat_response, [](Shape& shape, const MessageType&) {
                shape.kind = shape.granted == Condition{} ? Kind::unknown : Kind::append_response;
            });
        }
        doubt_bare_positions();
        if (const Samples appends = of_kind(Kind::append_request); !appends.empty()) {
            appointed_ = value_of(shape(*appends.front()).term, appends.front()->body) == 0;
            read_results(appends);
            lay_out_entries(appends);
            place_log(appends);
            place_commit(appends);
            place_votes();

            pair(Kind::vote_response);
            pair(Kind::append_response);
            for_kind(Kind::append_response, [this](Shape& shape, const MessageType& type) {
                shape.index = acknowledged_index(
                    type, acknowledgements(shape), origin_, !shape.token.empty());
            });
            place_snapshots(shape(*appends.front()));
            adjust_terms();
        } else {
            place_votes();
            if (std::ranges::all_of(shapes_, is_without_log)) {
                pair(Kind::vote_response);
                adjust_terms();
            }
        }
        return std::move(shapes_);
    }

  private:
    [[nodiscard]] const Shape& shape(const Sample& sample) const { return shapes_.at(sample.type); }

    [[nodiscard]] std::int64_t read(const Sample& sample, Number Shape::*number) const {
        return value_of(shape(sample).*number, sample.body).value_or(0);
    }

    template <typename Each>
    void for_kind(Kind kind, const Each& each) {
        for (std::size_t type = 0; type < shapes_.size(); ++type) {
            if (shapes_[type].kind == kind) {
                each(shapes_[type], types_[type]);
            }
        }
    }

    [[nodiscard]] Samples of_kind(Kind kind) const {
        Samples found;
        for (const Sample& sample : samples_) {
            if (shape(sample).kind == kind) {
                found.push_back(&sample);
            }
        }
        return found;
    }

    /// Returns the messages to which the sample can be a response.
    [[nodiscard]] Samples received_before(const Sample& response) const {
        const auto position = static_cast<std::size_t>(&response - samples_.data());
        Samples found;
        for (const Sample& sample : samples_.first(position)) {
            if (sample.delivered <= position && sample.message->to == response.message->from &&
                sample.message->from == response.message->to) {
                found.push_back(&sample);
            }
        }
        return found;
    }

    /// Beside real appends, a type with only a position may be a follower's report of a conflict.
    void doubt_bare_positions() {
        if (std::ranges::all_of(shapes_, [](const Shape& each) { return each.entries.empty(); })) {
            return;
        }
        for_kind(Kind::append_request, [](Shape& each, const MessageType&) {
            if (each.entries.empty() && each.commit.path.empty()) {
                each = {.kind = Kind::unknown, .when = each.when, .term = each.term};
            }
        });
    }

    /// Returns the value of `path` that let the sender of `success` win or commit, or "". It must
    /// also be the usual value.
    [[nodiscard]] std::string_view success_value(std::size_t type,
                                                 const std::string& path,
                                                 const Sample& success) const {
        const auto position = static_cast<std::size_t>(&success - samples_.data());
        std::vector<std::string_view> values;
        std::string_view deciding;
        for (const Sample& sample : samples_) {
            if (sample.type == type) {
                values.push_back(unquoted(sample.body[path]));
                const bool seen =
                    sample.delivered <= position && sample.message->to == success.message->from;
                deciding = seen ? values.back() : deciding;
            }
        }
        return 2 * std::ranges::count(values, deciding) > std::ssize(values) ? deciding : "";
    }

    /// Maps a result that is an enumeration, or a flag with an unusual name.
    void read_results(const Samples& appends) {
        const auto commit = std::ranges::find_if(appends, [&](const Sample* append) {
            return read(*append, &Shape::commit) > read(*appends.front(), &Shape::commit);
        });
        for (std::size_t type = 0; type < shapes_.size(); ++type) {
            const auto [kind, field] = types_[type].unread_result();
            const auto success = kind == Kind::vote_response     ? appends.begin()
                                 : kind == Kind::append_response ? commit
                                                                 : appends.end();
            if (field.path.empty() || success == appends.end()) {
                continue;
            }
            const std::string_view value = success_value(type, field.path, **success);
            if (value.empty() || value.starts_with('{') || value.starts_with('[')) {
                continue;
            }
            Shape& each = shapes_[type];
            each.kind = kind;
            each.granted = {.path = field.path, .value = std::string(value)};
            // Any other value of an enumeration may also be a success, so it stays unknown.
            if (field.form != MessageType::Form::flag) {
                each.when.push_back(each.granted);
            }
        }
    }

    /// The first candidate has an empty log. If it states a term for it, a dummy entry has that
    /// term.
    /// From index 1 on, it may instead be a real entry with which the cluster was founded.
    [[nodiscard]] bool follows_dummy_entry(const Sample& append) const {
        const Sample& first = samples_.front();
        const std::int64_t term = read(first, &Shape::log_term);
        return shape(first).kind == Kind::vote_request && term > 0 &&
               term == read(append, &Shape::log_term) && term < read(first, &Shape::term);
    }

    /// Whether the indices that entries carry show that the dummy entry is at this position, and
    /// not after it. They do not if a later position is a length, which equals the next entry's
    /// index.
    [[nodiscard]] bool names_dummy(const Samples& appends, std::int64_t position) const {
        bool successor = false;
        for (const Sample* append : appends) {
            const auto own = first_own_index(shape(*append), append->body);
            if (own && own == value_of(shape(*append).log_index, append->body)) {
                return false;
            }
            successor = successor || own == position + 1;
        }
        return successor;
    }

    /// The position without a term is the one before the first entry.
    void place_log(const Samples& appends) {
        for (const Sample* append : appends) {
            const auto index = value_of(shape(*append).log_index, append->body);
            const bool has_term = read(*append, &Shape::log_term) > 0;
            if (appointed_) {
                origin_ = std::min(index.value_or(0), append == appends.front() ? 1 : origin_);
            } else if (append == appends.front() && index <= 0 && follows_dummy_entry(*append)) {
                origin_ = index.value_or(0);
                break;
            } else if (has_term ? index.value_or(0) == 0 : index.has_value()) {
                const std::string_view first = value_at(append->body[shape(*append).entries], "0");
                const bool dummy = integer_of(value_at(first, shape(*append).entry_term)) == 0;
                const bool follows = dummy && !names_dummy(appends, index.value_or(0));
                origin_ = has_term ? -1 : index.value_or(0) + (follows ? 1 : 0);
                break;
            }
        }
        for_kind(Kind::append_request,
                 [this](Shape& each, const MessageType&) { each.log_index.offset = -origin_; });
    }

    [[nodiscard]] bool begins_with_no_op(const Samples& appends) const {
        return std::ranges::any_of(appends, [this](const Sample* append) {
            const std::string_view entry = value_at(append->body[shape(*append).entries], "0");
            return read(*append, &Shape::log_index) == 0 && !entry.empty() && is_no_op(Body(entry));
        });
    }

    /// The first append of a run states that nothing is committed.
    void place_commit(const Samples& appends) {
        const Sample& first = *appends.front();
        const std::int64_t none = value_of(shape(first).commit, first.body).value_or(origin_);
        const bool counts = counts_entries(shape(first).commit);
        // A fault can delay that append until clients have added entries, so those do not count.
        const bool empty_log =
            (read(first, &Shape::log_term) <= 0 && !is_set(first.body[shape(first).entries])) ||
            (none == origin_ + 1 && !begins_with_no_op(appends));
        // A higher value may be a count, or just an initial value. Where the log has entries and
        // starts as usual, it is a premature commit, which the rules must see.
        const bool ambiguous =
            (none > origin_ && !counts && (origin_ < 0 || empty_log)) || (none < 0 && origin_ >= 0);
        for (Shape& each : shapes_) {
            each.commit.offset = counts && (origin_ < 0 || empty_log) ? -none : -origin_;
            each.commit = ambiguous ? Number{} : each.commit;
        }
    }

    /// The first candidate has an empty log, and may state its length instead of its last index.
    void place_votes() {
        const Samples requests = of_kind(Kind::vote_request);
        for_kind(Kind::vote_request, [&](Shape& each, const MessageType&) {
            const auto first = std::ranges::find_if(requests, [&](const Sample* request) {
                return &shape(*request) == &each && read(*request, &Shape::log_term) <= 0;
            });
            if (appointed_) {
                each.log_index.offset = -origin_;  // Its log is not empty; validation tests this.
                return;
            }
            const bool seen = first != requests.end();
            const auto empty =
                seen ? value_of(each.log_index, (*first)->body).value_or(origin_) : 0;
            // If the log starts at 0, an index of 0 may also be clamped.
            const bool length =
                empty == origin_ + 1 && (origin_ >= 0 || counts_entries(each.log_index));
            each.log_index.offset = -empty;
            if (!seen || (empty != origin_ && !length)) {
                each.log_index = each.log_term = {};
            }
        });
    }

    void lay_out_entries(const Samples& appends) {
        std::optional<std::vector<std::string>> terms;
        std::string content;
        for (const Sample* append : appends) {
            const std::int64_t term = read(*append, &Shape::term);
            Children list(append->body[shape(*append).entries]);
            if (!list.next()) {
                continue;
            }
            const Body entry(list.json());
            content = content.empty() ? stable_content(entry) : content;
            if (!terms) {
                terms = possible_terms(entry);
            }
            std::erase_if(*terms, [&](const std::string& path) {
                const auto value = integer_of(entry[path]);
                return !value || *value > term ||
                       (integer_of(path) && *value < read(*append, &Shape::log_term));
            });
        }
        for_kind(Kind::append_request, [&](Shape& each, const MessageType&) {
            each.entry_term = terms && terms->size() == 1 ? terms->front() : "";
            each.entry_data = content;
        });
    }

    [[nodiscard]] static std::string path_of(const MessageType& type, std::string_view word) {
        const std::string number = type.find(word);
        return number.empty() ? type.find(word, MessageType::Form::other) : number;
    }

    [[nodiscard]] bool echoes(const Samples& responses,
                              std::string_view asked,
                              std::string_view answered) const {
        std::vector<std::string> paths(types_.size());
        std::ranges::transform(
            types_, paths.begin(), [&](const auto& type) { return path_of(type, asked); });
        return std::ranges::all_of(responses, [&](const Sample* response) {
            const std::string_view token =
                response->body[path_of(types_[response->type], answered)];
            return !is_nothing(token) &&
                   std::ranges::any_of(received_before(*response), [&](const Sample* request) {
                       return request->body[paths[request->type]] == token;
                   });
        });
    }

    /// Finds the token of votes, or that of all the leader's requests.
    void pair(Kind response) {
        const Samples responses = of_kind(response);
        if (responses.empty()) {
            return;
        }
        std::string asked = "msgid";
        std::string answered = "inreplyto";
        if (!echoes(responses, asked, answered)) {
            const auto& fields = types_[responses.front()->type].fields();
            const auto echoed = std::ranges::find_if(fields, [&](const auto& field) {
                // Two nodes' own counters may agree by chance.
                return names_token(field.word) && !is_among(field.word, "msgid inreplyto") &&
                       echoes(responses, field.word, field.word);
            });
            asked = answered = echoed == fields.end() ? "" : echoed->word;
        }
        const auto assign = [&](Kind request, Kind answer) {
            bool paired = true;
            for_kind(answer, [&](Shape& each, const MessageType& type) {
                each.token = path_of(type, answered);
                paired = paired && !each.token.empty();
            });
            for_kind(request, [&](Shape& each, const MessageType& type) {
                each.token = paired || answer == response ? path_of(type, asked) : "";
            });
        };
        if (response == Kind::vote_response) {
            assign(Kind::vote_request, response);
        } else {
            assign(Kind::append_request, response);
            assign(Kind::heartbeat, Kind::heartbeat_response);
            assign(Kind::snapshot, Kind::snapshot_response);
        }
    }

    [[nodiscard]] std::vector<Acknowledgement> acknowledgements(const Shape& response) const {
        std::vector<std::int64_t> ends(samples_.size());
        const auto end_of = [&](const Sample* sample) -> std::int64_t& {
            return ends.at(static_cast<std::size_t>(sample - samples_.data()));
        };
        std::vector<Acknowledgement> found;
        for (const Sample& sample : samples_) {
            end_of(&sample) = read(sample, &Shape::log_index);
            for (Children each(sample.body[shape(sample).entries]); each.next();) {
                ++end_of(&sample);
            }
            if (&shape(sample) != &response || !is_met(response.granted, sample.body)) {
                continue;
            }
            Acknowledgement& added = found.emplace_back(Acknowledgement{.body = &sample.body});
            for (const Sample* request : received_before(sample)) {
                if (is_leader_request(shape(*request).kind.value_or(Kind::unknown))) {
                    added.ends.push_back(end_of(request));
                    added.stated = std::max(added.stated, read(*request, &Shape::log_index));
                }
            }
        }
        return found;
    }

    /// Snapshots come too late to be validated, so they must follow the conventions of appends.
    void place_snapshots(const Shape& append) {
        for_kind(Kind::snapshot, [&](Shape& each, const MessageType&) {
            each.log_index.offset = -origin_;
            if (counts_entries(each.log_index) != counts_entries(append.log_index)) {
                each.log_index = each.log_term = {};
            }
        });
    }

    /// Term 0 in the first election shows which term a type of message states.
    void adjust_terms() {
        const auto has_zero = [this](Kind kind, bool pre_vote) {
            return std::ranges::any_of(of_kind(kind), [&](const Sample* sample) {
                return shape(*sample).pre_vote.negated == pre_vote &&
                       read(*sample, &Shape::term) == 0 &&
                       (kind == Kind::vote_request || is_met(shape(*sample).granted, sample->body));
            });
        };
        const bool asks_in_own_term = has_zero(Kind::vote_request, true);
        const bool grants_in_own_term = has_zero(Kind::vote_response, true);
        // Such a program fills in its response before it adopts the term of the request.
        const bool stale = has_zero(Kind::vote_response, false);
        for (Shape& each : shapes_) {
            const bool request = each.kind == Kind::vote_request;
            const bool pre_vote = each.pre_vote.negated;
            const bool response = each.kind == Kind::vote_response ||
                                  is_follower_response(each.kind.value_or(Kind::unknown));
            if (response && !each.token.empty() && (pre_vote ? grants_in_own_term : stale)) {
                each.term = {};
            } else if (pre_vote && (request ? asks_in_own_term : grants_in_own_term)) {
                each.term.offset = 1;
            }
            each.term.offset += appointed_ ? 1 : 0;
            each.log_term.offset += appointed_ ? 1 : 0;
        }
    }

    std::span<const MessageType> types_;
    std::span<const Sample> samples_;
    std::vector<Shape> shapes_;
    bool appointed_ = false;   ///< A node leads term 0 without an election.
    std::int64_t origin_ = 0;  ///< The program's index before the first entry.
};

}  // namespace

std::vector<Shape> guess_shapes(std::span<const MessageType> types,
                                std::span<const Sample> samples) {
    return Guesser(types, samples).guess();
}

}  // namespace squall::harness::dialect
