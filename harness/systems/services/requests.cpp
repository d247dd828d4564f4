#include "harness/systems/services/exchange.hpp"
#include "harness/systems/services/launch.hpp"
#include "harness/systems/services/watch.hpp"

namespace squall::harness::services {

HttpRequest filled(const RequestText& text, const Names& names) {
    HttpRequest request{text.method, fill(text.path, names), fill(text.body, names)};
    request.words = words_of(text.words, names);
    request.hook = text.hook;
    request.hook.command = words_of(text.hook.command, names);
    if (!text.hook.op.empty()) {
        request.hook.arguments = names;
    }
    return request;
}

const Read* read_for(const Description& service, const workloads::Request& request) {
    if (request.function == "dequeue" && service.queue) {
        return &service.queue->dequeue;
    }
    if (request.function == "local-read" && service.local_read) {
        return &*service.local_read;
    }
    if (request.function == "digest" && service.digest) {
        return &*service.digest;
    }
    return request.function == "read" ? &service.read : nullptr;
}

const Write* write_for(const Description& service, const workloads::Request& request) {
    if (request.function == "enqueue" && service.queue) {
        return &service.queue->enqueue;
    }
    if (request.function == "append" && service.append) {
        return &*service.append;
    }
    if (request.function == "increment" && service.increment) {
        return &*service.increment;
    }
    if (request.function == "delete" && service.removal) {
        return &service.removal->write;
    }
    return request.function == "write" && service.write ? &*service.write : nullptr;
}

std::optional<HttpRequest> request_for(const Description& service,
                                       const workloads::Request& request) {
    Names names{{"key", request.key}};
    if (request.function == "read" && !service.has_reads()) {
        return std::nullopt;
    }
    if (const Read* read = read_for(service, request)) {
        const bool digest = request.function == "digest";
        HttpRequest asked = filled(read->request, digest ? Names() : names);
        asked.hashable = digest;
        return asked;
    }
    if (const Write* write = write_for(service, request)) {
        if (request.function != "delete") {
            names["value"] =
                request.function == "append" ? suffix_to_wire(request) : to_wire(request.value);
        }
        return filled(write->request, names);
    }
    const history::Value::List* both = request.value.as_list();
    if (request.function == "cas" && service.cas && both != nullptr && both->size() == 2) {
        names["old"] = to_wire(both->front());
        names["value"] = to_wire(both->back());
        return filled(service.cas->request, names);
    }
    if (request.function == "range" && service.range) {
        names["end"] = to_wire(request.value);
        return filled(service.range->request, names);
    }
    if (request.function == "watch" && service.watch) {
        return watch_request(*service.watch, request);
    }
    return std::nullopt;
}

}  // namespace squall::harness::services
