#include "harness/services/exchange.hpp"
#include "harness/services/watch.hpp"

namespace squall::harness::services {

HttpRequest filled(const RequestText& text, const Names& names) {
    HttpRequest request{text.method, fill(text.path, names), fill(text.body, names)};
    for (const std::string& word : text.words) {
        request.words.push_back(fill(word, names));
    }
    request.hook = text.hook;
    for (std::string& word : request.hook.command) {
        word = fill(word, names);
    }
    if (!text.hook.op.empty()) {
        request.hook.arguments = names;
    }
    return request;
}

std::optional<HttpRequest> request_for(const Description& service,
                                       const workloads::Request& request) {
    Names names{{"key", request.key}};
    if (request.function == "read" && service.has_reads()) {
        return filled(service.read.request, names);
    }
    if (request.function == "write" && service.write) {
        names["value"] = to_wire(request.value);
        return filled(service.write->request, names);
    }
    if (request.function == "local-read" && service.local_read) {
        return filled(service.local_read->request, names);
    }
    if (request.function == "digest" && service.digest) {
        return filled(service.digest->request, {});
    }
    if (request.function == "append" && service.append) {
        names["value"] = suffix_to_wire(request);
        return filled(service.append->request, names);
    }
    if (request.function == "increment" && service.increment) {
        names["value"] = to_wire(request.value);
        return filled(service.increment->request, names);
    }
    if (request.function == "enqueue" && service.queue) {
        names["value"] = to_wire(request.value);
        return filled(service.queue->enqueue.request, names);
    }
    if (request.function == "dequeue" && service.queue) {
        return filled(service.queue->dequeue.request, names);
    }
    const history::Value::List* both = request.value.as_list();
    if (request.function == "cas" && service.cas && both != nullptr && both->size() == 2) {
        names["old"] = to_wire(both->front());
        names["value"] = to_wire(both->back());
        return filled(service.cas->request, names);
    }
    if (request.function == "watch" && service.watch) {
        return watch_request(*service.watch, request);
    }
    return std::nullopt;
}

}  // namespace squall::harness::services
