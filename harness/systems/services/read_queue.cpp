// Queues in a description, and keys that must be made before they are used.
#include "harness/systems/services/description_fields.hpp"

namespace squall::harness::services {

namespace {

void read_creation(TomlFields create, bool redis, Description& target) {
    Creation& creation = target.creation.emplace();
    creation.request = read_request(create, {"key"}, redis);
    if (!create.has("missing")) {
        create.fail("missing",
                    "is missing; give a pattern that matches the response for a missing key");
    }
    read_pattern(create, "missing", creation.missing);
    create.finish();
}

}  // namespace

void read_queue(TomlFields& client, bool redis, Description& target) {
    if (client.has("create")) {
        read_creation(client.table("create"), redis, target);
    }
    if (!client.has("enqueue") && !client.has("dequeue")) {
        return;
    }
    for (const char* part : {"enqueue", "dequeue"}) {
        if (!client.has(part)) {
            client.fail(part, "is missing; queues need both [client.enqueue] and [client.dequeue]");
        }
    }
    Queue& queue = target.queue.emplace();
    TomlFields enqueue = client.table("enqueue");
    queue.enqueue.request = read_request(enqueue, {"key", "value"}, redis);
    read_pattern(enqueue, "ok", queue.enqueue.ok);
    enqueue.finish();
    TomlFields dequeue = client.table("dequeue");
    queue.dequeue.request = read_request(dequeue, {"key"}, redis);
    queue.dequeue.none_status = target.read.none_status;
    read_value(dequeue, queue.dequeue);
    dequeue.finish();
}

}  // namespace squall::harness::services
