// Sets, lists and counters on a key-value service. A service that can append or increment gets
// those requests. On any other, a collection is one value that clients read and replace by
// compare-and-set. Sends nothing itself.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <variant>

#include "harness/run/attempts.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::services {

/// Returns "append" or "increment" for a workload of collections, else nothing.
[[nodiscard]] std::string_view native_function(std::string_view workload);

using OffersFunction = std::function<bool(std::string_view)>;

[[nodiscard]] bool serves_collections(std::string_view native, const OffersFunction& offers);

/// The keys under which collections are stored. Compare-and-set cannot create a key, and a plain
/// write that timed out could reset a collection at any later time. Each attempt to create one
/// therefore writes a new key, and the first acknowledged key is used from then on.
struct CollectionKeys {
    std::map<std::string, std::string> stored;  ///< By the key of the history.
    std::uint64_t attempts = 0;
};

/// One read or mutation of a collection, as reads, writes and compare-and-sets of a register.
class CollectionOperation {
  public:
    using Next = std::variant<workloads::Request, NodeReply>;

    /// `keys` is shared by all clients, and must outlive it.
    CollectionOperation(CollectionKeys& keys, workloads::Request request);

    [[nodiscard]] workloads::Request first();

    /// Returns the next request, or the result of the whole operation.
    [[nodiscard]] Next heard(NodeReply reply);

    /// Returns the result if the latest request got no response.
    [[nodiscard]] NodeReply lost() const;

  private:
    enum class Step : std::uint8_t { create, read, replace };

    [[nodiscard]] workloads::Request read();
    [[nodiscard]] Next after_read(NodeReply reply);

    CollectionKeys& keys_;
    workloads::Request request_;
    Step step_ = Step::create;
    std::string created_;
    int conflicts_ = 0;
};

}  // namespace squall::harness::services
