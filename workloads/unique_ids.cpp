// Clients that ask for unique ids, and nothing else.
#include "workloads/workload.hpp"

namespace squall::workloads {

namespace {

/// Where a store has to keep the last one.
constexpr std::string_view counter = "ids";

class UniqueIdsGenerator final : public Generator {
  public:
    [[nodiscard]] Request operation(std::uint32_t /*slot*/, std::uint64_t /*ordinal*/) override {
        return {std::string("generate"), std::string(counter), {}};
    }

    void observe(const Request& /*request*/, const history::Event& /*completion*/) override {}

    [[nodiscard]] std::vector<Request> final_requests() const override {
        return {{std::string("generate"), std::string(counter), {}}};
    }
};

class UniqueIdsWorkload final : public Workload {
  public:
    [[nodiscard]] std::string_view name() const override { return "unique-ids"; }

    [[nodiscard]] std::string_view description() const override {
        return "requests unique ids; no id may be returned twice";
    }

    [[nodiscard]] std::string_view model() const override { return ""; }

    [[nodiscard]] bool needs_newest_level() const override { return true; }

    [[nodiscard]] std::unique_ptr<Generator> generator(
        const GeneratorConfig& /*config*/) const override {
        return std::make_unique<UniqueIdsGenerator>();
    }
};

}  // namespace

const Workload& unique_ids_workload() {
    static const UniqueIdsWorkload instance;
    return instance;
}

}  // namespace squall::workloads
