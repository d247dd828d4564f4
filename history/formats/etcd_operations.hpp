// Translates the requests of etcd's robustness tests (tests/robustness/model) into the operations
// of the workload `key-value`. Where the history leaves an effect open, the translation permits
// more than etcd does, so that it causes no false positive.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "history/formats/porcupine.hpp"

namespace squall::history::formats {

class EtcdOperations {
  public:
    [[nodiscard]] static bool is_request(const Edn& input);

    /// `timed` has the line, the client and the times. Throws BadInput.
    void add(TimedOperation timed, const Edn& input, const Edn* output);

    /// Adds the operations to `all`, and warnings about ignored requests to `imported`.
    void finish(std::vector<TimedOperation>& all, Imported& imported);

  private:
    /// A comparison that succeeded: the key was last modified at this revision.
    struct Condition {
        std::size_t operation = 0;
        std::string key;
        std::int64_t revision = 0;
    };

    void add_range(TimedOperation timed, const Edn& request, const Edn* output);
    void add_transaction(TimedOperation timed, const Edn& request, const Edn* output);
    [[nodiscard]] Value step_of(const Edn& request, const Edn* result, std::uint64_t revision);
    [[nodiscard]] Value range_step(const Edn& request, const Edn* result, std::int64_t revision);
    void add_revocations(std::vector<TimedOperation>& all) const;

    std::vector<TimedOperation> operations_;  ///< As batches.
    std::vector<Condition> conditions_;
    std::map<std::pair<std::string, std::int64_t>, Value> versions_;  ///< By key and revision.
    std::map<std::int64_t, std::set<std::string>> leased_keys_;
    std::vector<std::pair<std::int64_t, TimedOperation>> revocations_;  ///< With their leases.
    std::uint64_t ignored_ = 0;
};

}  // namespace squall::history::formats
