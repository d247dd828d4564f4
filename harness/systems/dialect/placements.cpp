#include "harness/systems/dialect/placements.hpp"

#include <algorithm>
#include <vector>

#include "harness/systems/dialect/decode.hpp"
#include "history/assert.hpp"

namespace squall::harness::dialect {
namespace {

constexpr std::size_t remembered_entries_max = 20'000;

/// Decoding leaves out the dummy entries with which a list may begin.
std::vector<std::string_view> last_children(std::string_view list, std::size_t count) {
    std::vector<std::string_view> texts;
    for (Children each(list); each.next();) {
        texts.push_back(each.json());
    }
    SQUALL_ASSERT(count <= texts.size());
    texts.erase(texts.begin(), texts.end() - static_cast<std::ptrdiff_t>(count));
    return texts;
}

}  // namespace

void Placements::review(const Shape& shape, const Body& body, Message& message) {
    if (!trusted_ || message.kind != Kind::append_request || !message.log ||
        message.entries.empty()) {
        return;
    }
    const LogId position = *message.log;
    const std::vector<std::string_view> texts =
        last_children(body[shape.entries], message.entries.size());
    if (path_.empty()) {
        path_ = own_index_path(texts.front());
    }
    const std::optional<Index> own = own_index(texts.front(), message.origin);
    const Index expected = position.index + 1;
    if (!own || (*own != expected && !repeats(position,
                                              {.term = message.entries.front().term, .index = *own},
                                              texts.front()))) {
        trusted_ = false;
        return;
    }
    if (*own > expected || (*own < expected && !by_index_)) {
        message.misplaced = {.own = *own, .previous = position.index};
        message.log.reset();
        message.entries.clear();
        return;
    }
    const auto skipped = std::min<std::size_t>(expected - *own, texts.size());
    message.entries.erase(message.entries.begin(),
                          message.entries.begin() + static_cast<std::ptrdiff_t>(skipped));
    remember(position.index, std::span(texts).subspan(skipped), message);
}

/// Returns it in the numbering of Message.
std::optional<Placements::Index> Placements::own_index(std::string_view entry,
                                                       std::int64_t origin) const {
    const auto stated = path_.empty() ? std::nullopt : integer_of(value_at(entry, path_));
    if (!stated || *stated <= origin) {
        return std::nullopt;
    }
    return static_cast<Index>(*stated - origin);
}

/// Returns whether the entry is the one that the position names, or was sent in its place before.
bool Placements::repeats(LogId position, LogId own, std::string_view entry) const {
    const auto known = digests_.find(own);
    return (own == position && (continued_ || by_index_)) ||
           (known != digests_.end() && known->second == digest_of(entry));
}

void Placements::remember(Index previous,
                          std::span<const std::string_view> texts,
                          const Message& message) {
    SQUALL_ASSERT(texts.size() == message.entries.size());
    continued_ = continued_ || previous > 0;
    for (std::size_t i = 0; i < texts.size(); ++i) {
        const LogId id{.term = message.entries[i].term, .index = previous + 1 + i};
        if (const auto [place, added] = digests_.try_emplace(id); added) {
            place->second = digest_of(texts[i]);
            trusted_ = trusted_ && own_index(texts[i], message.origin) == id.index;
        }
    }
    while (digests_.size() > remembered_entries_max) {
        digests_.erase(digests_.begin());
    }
}

}  // namespace squall::harness::dialect
