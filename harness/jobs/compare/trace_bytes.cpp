#include "harness/jobs/compare/trace_bytes.hpp"

#include <concepts>
#include <map>
#include <type_traits>
#include <utility>
#include <variant>

#include "harness/support/failure.hpp"

namespace squall::harness::compare {
namespace {

using checker::TraceBody;
using checker::TraceRecord;
using history::NodeId;

/// Passes the fields of a record's body to a Writer or a Reader, in the order of the format.
template <typename Body, typename Stream>
void body_fields(Body& body, Stream& stream) {
    using Kind = std::remove_const_t<Body>;
    if constexpr (std::same_as<Kind, checker::TraceInit>) {
        stream.fields(body.term, body.vote, body.snapshot_term, body.snapshot_index);
        stream.fields(body.last_term, body.last_index, body.hash);
    } else if constexpr (std::same_as<Kind, checker::TraceHardState>) {
        stream.fields(body.term, body.vote);
    } else if constexpr (std::same_as<Kind, checker::TraceRole>) {
        stream.fields(body.role, body.term, body.leader);
    } else if constexpr (std::same_as<Kind, checker::TraceAppend>) {
        stream.fields(body.first, body.terms);
    } else if constexpr (std::same_as<Kind, checker::TraceDurable>) {
        stream.fields(body.term, body.index);
    } else if constexpr (std::same_as<Kind, checker::TraceCommit>) {
        stream.fields(body.index, body.term, body.match);
    } else if constexpr (std::same_as<Kind, checker::TraceApply>) {
        stream.fields(body.first, body.terms, body.hashes, body.effects);
    } else if constexpr (std::same_as<Kind, checker::TraceSnapshot>) {
        stream.fields(body.installed, body.term, body.index, body.hash);
    } else if constexpr (std::same_as<Kind, checker::TraceBound>) {
        stream.fields(body.what, body.value, body.limit);
    } else {
        static_assert(std::same_as<Kind, checker::TraceConfiguration>);
        stream.fields(body.index, body.voters, body.outgoing, body.learners);
    }
}

class Writer {
  public:
    void fields(const auto&... values) { (field(values), ...); }

    [[nodiscard]] std::string take() { return std::move(out_); }

  private:
    /// Seven bits a byte, the lowest first (LEB128): most numbers of a trace are small.
    void number(std::uint64_t value) {
        while (value >= 0x80) {
            out_.push_back(static_cast<char>(static_cast<unsigned char>(value | 0x80U)));
            value >>= 7U;
        }
        out_.push_back(static_cast<char>(static_cast<unsigned char>(value)));
    }

    void field(std::integral auto value) { number(static_cast<std::uint64_t>(value)); }

    void field(const std::string& text) {
        number(text.size());
        out_.append(text);
    }

    void field(const checker::TraceEffect& effect) { fields(effect.session, effect.sequence); }

    template <typename Value>
    void field(const std::vector<Value>& values) {
        number(values.size());
        for (const Value& value : values) {
            field(value);
        }
    }

    void field(const std::map<NodeId, std::uint64_t>& match) {
        number(match.size());
        for (const auto& [node, index] : match) {
            fields(node, index);
        }
    }

    std::string out_;
};

/// Behind those of the variant: an init whose node replaced another. Simulators of earlier versions
/// write the others as this one does.
constexpr std::uint64_t init_replaced = 64;

void write(const TraceBody& body, Writer& out) {
    const auto* first = std::get_if<checker::TraceInit>(&body);
    out.fields(first != nullptr && first->replaced ? init_replaced : body.index());
    std::visit([&out](const auto& each) { body_fields(each, out); }, body);
}

class Reader {
  public:
    explicit Reader(std::string_view bytes) : rest_(bytes) {}

    [[nodiscard]] bool done() const { return rest_.empty(); }

    std::uint64_t number() {
        std::uint64_t value = 0;
        for (unsigned shift = 0; shift < 64; shift += 7) {
            const auto byte = static_cast<unsigned char>(take(1).front());
            value |= static_cast<std::uint64_t>(byte & 0x7fU) << shift;
            if ((byte & 0x80U) == 0) {
                return value;
            }
        }
        throw Failure("a recorded trace holds a number that is too long");
    }

    void fields(auto&... values) { (field(values), ...); }

  private:
    template <std::integral Integer>
    void field(Integer& value) {
        value = static_cast<Integer>(number());
    }

    void field(std::string& text) { text = take(number()); }

    template <std::integral Integer>
    void field(std::vector<Integer>& values) {
        const std::uint64_t count = number();
        // Each takes a byte at least, so that a count alone cannot make us reserve anything.
        if (count > rest_.size()) {
            throw Failure("a recorded trace ends within a list");
        }
        values.resize(count);
        for (Integer& value : values) {
            field(value);
        }
    }

    void field(std::vector<checker::TraceEffect>& effects) {
        for (std::uint64_t left = number(); left > 0; --left) {
            checker::TraceEffect& effect = effects.emplace_back();
            fields(effect.session, effect.sequence);
        }
    }

    void field(std::map<NodeId, std::uint64_t>& match) {
        for (std::uint64_t left = number(); left > 0; --left) {
            const auto node = static_cast<NodeId>(number());
            match[node] = number();
        }
    }

    std::string_view take(std::uint64_t count) {
        if (count > rest_.size()) {
            throw Failure("a recorded trace ends within a record");
        }
        const std::string_view taken = rest_.substr(0, count);
        rest_.remove_prefix(count);
        return taken;
    }

    std::string_view rest_;
};

/// Returns the alternative with the index `kind`.
template <std::size_t index = 0>
TraceBody empty_body(std::uint64_t kind) {
    if constexpr (index < std::variant_size_v<TraceBody>) {
        return kind == index ? TraceBody(std::in_place_index<index>) : empty_body<index + 1>(kind);
    } else {
        throw Failure("a recorded trace holds a record of an unknown kind");
    }
}

TraceBody read_body(Reader& in) {
    const std::uint64_t kind = in.number();
    TraceBody body =
        kind == init_replaced ? checker::TraceInit{.replaced = true} : empty_body(kind);
    std::visit([&in](auto& each) { body_fields(each, in); }, body);
    return body;
}

}  // namespace

std::string trace_bytes(std::span<const TraceRecord> records) {
    Writer out;
    for (const TraceRecord& record : records) {
        out.fields(record.node, record.incarnation, record.sequence, record.raw_time_ns);
        write(record.body, out);
    }
    return out.take();
}

std::vector<TraceRecord> traces_from(std::string_view bytes) {
    Reader in(bytes);
    std::vector<TraceRecord> records;
    while (!in.done()) {
        TraceRecord record;
        in.fields(record.node, record.incarnation, record.sequence, record.raw_time_ns);
        record.body = read_body(in);
        records.push_back(std::move(record));
    }
    return records;
}

}  // namespace squall::harness::compare
