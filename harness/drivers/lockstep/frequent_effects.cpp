#include "harness/drivers/lockstep/frequent_effects.hpp"

#include <charconv>
#include <utility>
#include <vector>

#include "harness/systems/dialect/body.hpp"
#include "harness/systems/services/base64.hpp"

namespace squall::harness::lockstep {
namespace {

/// Reads fields, and remembers whether all of them had their usual form.
class UsualFields {
  public:
    explicit UsualFields(const ScannedLine& line) : line_(line) {}

    [[nodiscard]] bool usual() const { return usual_; }

    void expect(bool condition) { usual_ = usual_ && condition; }

    [[nodiscard]] bool has(std::string_view name) const { return !line_.json(name).empty(); }

    std::uint64_t number(std::string_view name) {
        return digits<std::uint64_t>(line_.json(name), 10);
    }

    std::string_view text(std::string_view name) { return content(line_.json(name)); }

    std::vector<std::uint64_t> numbers(std::string_view name) {
        std::vector<std::uint64_t> all;
        for (dialect::Children each = children(name, '['); each.next();) {
            all.push_back(digits<std::uint64_t>(each.json(), 10));
        }
        return all;
    }

    std::vector<std::uint64_t> hashes(std::string_view name) {
        std::vector<std::uint64_t> all;
        for (dialect::Children each = children(name, '['); each.next();) {
            const std::string_view hex = content(each.json());
            expect(hex.size() == 16);
            all.push_back(digits<std::uint64_t>(hex, 16));
        }
        return all;
    }

    std::map<history::NodeId, std::uint64_t> numbers_by_node(std::string_view name) {
        std::map<history::NodeId, std::uint64_t> all;
        for (dialect::Children each = children(name, '{'); each.next();) {
            const auto node = digits<history::NodeId>(each.name(), 10);
            expect(all.emplace(node, digits<std::uint64_t>(each.json(), 10)).second);
        }
        return all;
    }

  private:
    dialect::Children children(std::string_view name, char opening) {
        const std::string_view json = line_.json(name);
        expect(json.starts_with(opening));
        return dialect::Children(json);
    }

    std::string_view content(std::string_view json) {
        expect(json.starts_with('"') && json.find('\\') == std::string_view::npos);
        return dialect::unquoted(json);
    }

    template <typename Integer>
    Integer digits(std::string_view text, int base) {
        Integer value = 0;
        const auto [end, error] =
            std::from_chars(text.data(), text.data() + text.size(), value, base);
        expect(error == std::errc() && end == text.data() + text.size());
        return value;
    }

    const ScannedLine& line_;
    bool usual_ = true;
};

std::optional<Effect> frequent_trace(std::string_view type, UsualFields& fields) {
    if (type == "append") {
        return checker::TraceAppend{fields.number("first"), fields.numbers("terms")};
    }
    if (type == "durable") {
        return checker::TraceDurable{fields.number("term"), fields.number("index")};
    }
    if (type == "commit") {
        checker::TraceCommit commit{
            fields.number("index"), fields.number("term"), {}, !fields.has("match")};
        if (!commit.omits_match) {
            commit.match = fields.numbers_by_node("match");
        }
        return commit;
    }
    if (type == "apply") {
        checker::TraceApply apply{
            fields.number("first"), fields.numbers("terms"), fields.hashes("hashes")};
        fields.expect(apply.terms.size() == apply.hashes.size() && !fields.has("effects"));
        return apply;
    }
    return std::nullopt;
}

}  // namespace

std::optional<Effect> frequent_effect(const ScannedLine& line, const HostOffer& offer) {
    UsualFields fields(line);
    const auto operation = [&fields](DiskOperation::Kind kind, std::string_view optional) {
        return DiskOperation{
            .kind = kind,
            .file = std::string(fields.text("file")),
            .text = {},
            .number = fields.has(optional) ? std::optional(fields.number(optional)) : std::nullopt};
    };
    std::optional<Effect> effect;
    if (line.type == "sync") {
        effect = operation(DiskOperation::Kind::sync, "id");
    } else if (line.type == "write") {
        if (std::optional<std::string> bytes = services::from_base64(fields.text("base64"))) {
            DiskOperation write = operation(DiskOperation::Kind::write, "offset");
            write.text = std::move(*bytes);
            effect = std::move(write);
        }
    } else if (offer.traces.contains(line.type)) {
        effect = frequent_trace(line.type, fields);
    }
    return fields.usual() ? std::move(effect) : std::nullopt;
}

}  // namespace squall::harness::lockstep
