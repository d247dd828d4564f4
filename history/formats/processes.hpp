// Which events of a Jepsen history belong to clients, if their process is not a number. Named
// processes and events without a process become clients with numbers of their own. The nemesis and
// other helpers of a test are skipped and counted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "history/formats/import.hpp"

namespace squall::history::formats {

class Processes {
  public:
    /// Returns the client of an event with a named process, or nothing if the event is skipped.
    /// `type` is nothing if it is not valid, and `function` is empty if it is missing.
    [[nodiscard]] std::optional<ClientId> named(std::string_view name,
                                                std::optional<EventType> type,
                                                std::string_view function);

    /// The same for an event without a process. Every operation gets a new client, and a completion
    /// belongs to the open invocation of its function and value. Throws BadInput if several match.
    [[nodiscard]] std::optional<ClientId> unnamed(const ImportedEvent& event, const Edn* value);

    /// Adds the counts and the warnings.
    void report(Imported& imported) const;

  private:
    struct Open {
        ClientId client = 0;
        std::string function;
        Edn value;
    };

    /// Far above the process numbers of real tests, which may be in the same file.
    static constexpr ClientId first_client = 1'000'000;

    std::nullopt_t skip(std::string_view name);

    ClientId next_ = first_client;
    std::map<std::string, ClientId, std::less<>> clients_;
    std::vector<Open> open_;
    std::string first_named_;
    std::string first_skipped_;
    std::uint64_t nemesis_ = 0;
    std::uint64_t skipped_ = 0;
};

}  // namespace squall::history::formats
