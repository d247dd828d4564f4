#include "harness/drivers/process/service/collection_transport.hpp"

#include <utility>

namespace squall::harness::process {

CollectionTransport::CollectionTransport(std::unique_ptr<ServiceTransport> inner,
                                         std::string native,
                                         services::OffersFunction offers)
    : inner_(std::move(inner)), native_(std::move(native)), offers_(std::move(offers)) {}

void CollectionTransport::ask(ClientId client,
                              NodeId node,
                              const workloads::Request& request,
                              Done done) {
    if (request.object == workloads::Object::value || request.function == "local-read") {
        inner_->ask(client, node, request, std::move(done));
    } else if (offers_(native_)) {
        workloads::Request native = request;
        native.function = request.function == "read" ? request.function : native_;
        inner_->ask(client, node, native, std::move(done));
    } else {
        const auto operation = std::make_shared<services::CollectionOperation>(keys_, request);
        carry_out(client, node, operation, operation->first(), done);
    }
}

std::string CollectionTransport::stored_key(const std::string& key) const {
    const auto found = keys_.stored.find(key);
    return found == keys_.stored.end() ? key : found->second;
}

void CollectionTransport::carry_out(ClientId client,
                                    NodeId node,
                                    const std::shared_ptr<services::CollectionOperation>& operation,
                                    const workloads::Request& request,
                                    const Done& done) {
    inner_->ask(
        client, node, request, [this, client, node, operation, done](const Outcome& outcome) {
            const auto* reply = std::get_if<NodeReply>(&outcome);
            if (reply == nullptr) {
                done(std::holds_alternative<Lost>(outcome) ? Outcome(operation->lost()) : outcome);
                return;
            }
            const services::CollectionOperation::Next next = operation->heard(*reply);
            if (const auto* another = std::get_if<workloads::Request>(&next)) {
                carry_out(client, node, operation, *another, done);
            } else {
                done(std::get<NodeReply>(next));
            }
        });
}

}  // namespace squall::harness::process
