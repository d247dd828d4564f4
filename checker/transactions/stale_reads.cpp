#include "checker/transactions/stale_reads.hpp"

#include <algorithm>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::KeyId;
using history::nothing;
using history::TransactionHistory;
using history::TransactionId;

class StaleReads {
  public:
    StaleReads(const TransactionHistory& history, const Facts& facts, SessionModel model)
        : history_(history),
          touches_(history, facts),
          model_(model),
          before_(history.size(), nothing),
          places_(history.size(), nothing),
          version_bits_(version_numbers(history), 0),
          key_bits_(history.keys.size(), 0),
          marks_(history.size()) {
        sort_causally(facts);
    }

    StaleReadSearch find(std::uint64_t steps_max) {
        const std::vector<Suspect> all = suspects();
        for (std::size_t first = 0; first < all.size() && search_.steps <= steps_max;
             first += batch_size) {
            follow(std::span(all).subspan(first, std::min(batch_size, all.size() - first)));
        }
        return search_;
    }

  private:
    /// One bit for each version of the current batch.
    using Bits = std::uint64_t;

    static constexpr std::size_t batch_size = 64;
    /// A visit costs far less than a step of the other searches.
    static constexpr std::uint32_t visits_per_step = 16;

    /// A version that is read after another write of its key, by places in the order.
    struct Suspect {
        KeyId key = 0;
        ElementId version = nothing;
        std::uint32_t begin = 0;  ///< Its write, or for the initial value the first write.
        std::uint32_t end = 0;    ///< Its last read.
    };

    struct Marks {
        Bits follows = 0;   ///< The versions whose writes had an influence on the operation.
        Bits outdated = 0;  ///< The versions that those who learn from it must not read.
    };

    [[nodiscard]] TransactionId source_of(const Touch& touch) const {
        return touch.read == nothing ? nothing : history_.elements[touch.read].writer;
    }

    /// Returns an operation that has to be placed before this one and is not yet, or `nothing`.
    [[nodiscard]] TransactionId awaited_by(TransactionId id) const {
        if (before_[id] != nothing && places_[before_[id]] == nothing) {
            return before_[id];
        }
        for (const Touch& touch : touches_.of(id)) {
            const TransactionId source = source_of(touch);
            if (source != nothing && places_[source] == nothing) {
                return source;
            }
        }
        return nothing;
    }

    /// Stays close to the order of invocation, which keeps writes near their reads.
    void sort_causally(const Facts& facts) {
        std::unordered_map<history::ClientId, TransactionId> last;
        std::unordered_map<TransactionId, std::vector<TransactionId>> waiting;
        std::vector<TransactionId> ready;
        for (TransactionId next = 0; next < history_.size(); ++next) {
            if (facts.took_effect[next] != 0) {
                before_[next] = std::exchange(
                    last.try_emplace(history_.clients[next], nothing).first->second, next);
                ready.push_back(next);
            }
            while (!ready.empty()) {
                const TransactionId id = ready.back();
                ready.pop_back();
                if (const TransactionId awaited = awaited_by(id); awaited != nothing) {
                    waiting[awaited].push_back(id);
                    continue;
                }
                places_[id] = static_cast<std::uint32_t>(order_.size());
                order_.push_back(id);
                if (const auto released = waiting.extract(id)) {
                    ready.insert(ready.end(), released.mapped().begin(), released.mapped().end());
                }
            }
        }
        search_.has_circle = !waiting.empty();
    }

    /// In order of their beginnings.
    [[nodiscard]] std::vector<Suspect> suspects() const {
        std::vector<std::uint32_t> last_reads(version_numbers(history_), 0);
        for (const Touch& touch : touches_.all()) {
            if (touch.reads && places_[touch.by] != nothing) {
                std::uint32_t& last = last_reads[version_number(history_, touch.key, touch.read)];
                last = std::max(last, places_[touch.by]);
            }
        }
        std::vector<Suspect> found;
        std::vector<ElementId> current(history_.keys.size(), nothing);
        for (const TransactionId id : order_) {
            for (const Touch& touch : touches_.of(id)) {
                if (touch.written == nothing) {
                    continue;
                }
                const ElementId old = std::exchange(current[touch.key], touch.written);
                const std::uint32_t end = last_reads[version_number(history_, touch.key, old)];
                const TransactionId first = old == nothing ? id : history_.elements[old].writer;
                if (end > places_[id]) {
                    found.push_back({touch.key, old, places_[first], end});
                }
            }
        }
        std::ranges::stable_sort(found, {}, &Suspect::begin);
        return found;
    }

    void follow(std::span<const Suspect> batch) {
        begin_ = batch.front().begin;
        initial_ = 0;
        std::uint32_t end = 0;
        Bits bit = 1;
        for (const Suspect& suspect : batch) {
            version_bits_[version_number(history_, suspect.key, suspect.version)] = bit;
            key_bits_[suspect.key] |= bit;
            initial_ |= suspect.version == nothing ? bit : 0;
            end = std::max(end, suspect.end + 1);
            bit <<= 1U;
        }
        end = search_.found ? std::min(end, places_[search_.found->read.by]) : end;
        std::uint32_t place = begin_;
        while (place < end && visit(order_[place])) {
            ++place;
        }
        search_.steps += 1 + (place - begin_) / visits_per_step;
        for (const Suspect& suspect : batch) {
            version_bits_[version_number(history_, suspect.key, suspect.version)] = 0;
            key_bits_[suspect.key] = 0;
        }
    }

    /// Operations before the batch still have the marks of other batches.
    [[nodiscard]] Marks marks_of(TransactionId id) const {
        return id == nothing || places_[id] < begin_ ? Marks{initial_, 0} : marks_[id];
    }

    /// Returns the version that later reads must not fall behind, in the sense of the model.
    [[nodiscard]] ElementId met_by(const Touch& touch) const {
        return model_ == SessionModel::monotonic_reads ? touch.read : touch.written;
    }

    [[nodiscard]] Bits outdated_by(const Touch& touch) const {
        const ElementId met = met_by(touch);
        return met == nothing ? 0
                              : marks_of(history_.elements[met].writer).follows &
                                    key_bits_[touch.key] & ~version_bits_[met];
    }

    /// Returns false if the operation has a stale read.
    bool visit(TransactionId id) {
        Marks& marks = marks_[id];
        marks = marks_of(before_[id]);
        for (const Touch& touch : touches_.of(id)) {
            const Marks source = marks_of(source_of(touch));
            marks.follows |=
                source.follows | (touch.written == nothing ? 0 : version_bits_[touch.written]);
            marks.outdated |= model_ == SessionModel::causal ? source.outdated : 0;
        }
        for (const Touch& touch : touches_.of(id)) {
            const Bits read =
                touch.reads ? version_bits_[version_number(history_, touch.key, touch.read)] : 0;
            if ((marks.outdated & read) != 0) {
                search_.found = {touch, newer_than(read, id)};
                return false;
            }
            marks.outdated |= outdated_by(touch);
        }
        return true;
    }

    /// Walks back from the reader to the operation that outdated the version.
    [[nodiscard]] ElementId newer_than(Bits version, TransactionId id) const {
        for (;;) {
            TransactionId earlier = before_[id];
            for (const Touch& touch : touches_.of(id)) {
                if (model_ == SessionModel::causal &&
                    (marks_of(source_of(touch)).outdated & version) != 0) {
                    earlier = source_of(touch);
                }
            }
            id = earlier;
            for (const Touch& touch : touches_.of(id)) {
                if ((outdated_by(touch) & version) != 0) {
                    return met_by(touch);
                }
            }
        }
    }

    const TransactionHistory& history_;
    const Touches touches_;
    const SessionModel model_;
    std::vector<TransactionId> before_;  ///< By operation: the previous one of its client.
    std::vector<std::uint32_t> places_;  ///< By operation: its place in `order_`, or `nothing`.
    std::vector<TransactionId> order_;
    // The current batch.
    std::uint32_t begin_ = 0;
    Bits initial_ = 0;                ///< Initial values precede everything.
    std::vector<Bits> version_bits_;  ///< By number of a version.
    std::vector<Bits> key_bits_;      ///< By key.
    std::vector<Marks> marks_;        ///< By operation.
    StaleReadSearch search_;
};

}  // namespace

StaleReadSearch find_stale_read(const TransactionHistory& history,
                                const Facts& facts,
                                SessionModel model,
                                std::uint64_t steps_max) {
    return StaleReads(history, facts, model).find(steps_max);
}

}  // namespace squall::checker::transactions
