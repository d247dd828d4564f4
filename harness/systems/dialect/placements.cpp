#include "harness/systems/dialect/placements.hpp"

#include <algorithm>

#include "harness/systems/dialect/message_type.hpp"
#include "history/assert.hpp"

namespace squall::harness::dialect {
namespace {

constexpr std::size_t remembered_entries_max = 20'000;

std::string index_path(const Body& entry) {
    const auto found = std::ranges::find_if(entry.fields(), [](const Body::Field& field) {
        return is_among(word_of(field.path), "index logindex") && integer_of(field.json);
    });
    return found == entry.fields().end() ? "" : found->path;
}

}  // namespace

void Placements::review(const Shape& shape, const Body& body, Message& message) {
    if (!trusted_ || message.kind != Kind::append_request || !message.log ||
        message.entries.empty()) {
        return;
    }
    Children entries(body[shape.entries]);
    const bool listed = entries.next();
    SQUALL_ASSERT(listed);
    if (path_.empty()) {
        path_ = index_path(Body(entries.json()));
    }
    // Decoding has left out a dummy entry.
    if (message.log->index == 0 && own_index(shape, entries.json()) == Index{0}) {
        trusted_ = entries.next();
    }
    const std::optional<Index> own = trusted_ ? own_index(shape, entries.json()) : std::nullopt;
    const Index expected = message.log->index + 1;
    if (own == expected) {
        remember(shape, entries, message);
    } else if (!own || !repeats(message, *own, entries.json())) {
        trusted_ = false;
    } else if (by_index_ && *own < expected) {
        const auto skipped = std::min<Index>(expected - *own, message.entries.size());
        message.entries.erase(message.entries.begin(),
                              message.entries.begin() + static_cast<std::ptrdiff_t>(skipped));
    } else {
        message.misplaced = {.own = *own, .previous = message.log->index};
        message.log.reset();
        message.entries.clear();
    }
}

/// Returns it in the numbering of Message.
std::optional<Placements::Index> Placements::own_index(const Shape& shape,
                                                       std::string_view entry) const {
    const auto stated = path_.empty() ? std::nullopt : integer_of(value_at(entry, path_));
    if (!stated || *stated + shape.log_index.offset < 0) {
        return std::nullopt;
    }
    return static_cast<Index>(*stated + shape.log_index.offset);
}

/// Returns whether the first entry was sent in its place before, or is the one that the position
/// names.
bool Placements::repeats(const Message& message, Index own, std::string_view entry) const {
    const checker::rules::LogId id{.term = message.entries.front().term, .index = own};
    const auto known = digests_.find(id);
    return known == digests_.end() ? continued_ && id == message.log
                                   : known->second == digest_of(entry);
}

/// `entries` is at the message's first entry.
void Placements::remember(const Shape& shape, Children entries, const Message& message) {
    SQUALL_ASSERT(message.log.has_value());
    Index index = message.log->index;
    continued_ = continued_ || index > 0;
    for (const checker::rules::Entry& entry : message.entries) {
        const auto [place, added] = digests_.try_emplace({.term = entry.term, .index = ++index});
        if (added) {
            place->second = digest_of(entries.json());
            trusted_ = trusted_ && own_index(shape, entries.json()) == index;
        }
        if (!entries.next()) {
            break;
        }
    }
    while (digests_.size() > remembered_entries_max) {
        digests_.erase(digests_.begin());
    }
}

}  // namespace squall::harness::dialect
