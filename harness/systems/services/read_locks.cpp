// Locks and watches in a description.
#include "harness/systems/services/description_fields.hpp"

namespace squall::harness::services {

namespace {

constexpr double renewed_least_often = 60;

void read_session(TomlFields session, bool redis, Locks& locks, KnownNames& known) {
    Locks::Session& target = locks.session.emplace(Locks::Session{});
    target.request = read_request(session, known, redis);
    read_pointer(session, "id", target.id);
    if (!redis && target.id.empty()) {
        session.fail("id", "is missing; give its location in the response, such as \"/ID\"");
    }
    session.finish();
    known.insert("session");
}

void read_renewal(TomlFields renew, bool redis, Locks& locks, const KnownNames& known) {
    Locks::Renewal& target = locks.renewal.emplace(Locks::Renewal{});
    target.request = read_request(renew, known, redis);
    read_duration(renew, "every", target.every, renewed_least_often);
    renew.finish();
}

void read_acquire(TomlFields acquire, bool redis, Locks& locks, KnownNames& known) {
    locks.acquire = read_request(acquire, known, redis);
    read_pattern(acquire, "ok", locks.held);
    if (acquire.has("refused")) {
        read_pattern(acquire, "refused", locks.refused.emplace());
    }
    read_pointer(acquire, "token", locks.token);
    read_pointer(acquire, "lock", locks.lock);
    acquire.finish();
    if (!locks.lock.empty()) {
        known.insert("lock");
    }
}

}  // namespace

void read_locks(TomlFields& client, bool redis, Description& target) {
    for (const char* part : {"session", "renew", "release"}) {
        if (client.has(part) && !client.has("acquire")) {
            client.fail("acquire", "is missing; define the request that acquires a lock");
        }
    }
    if (!client.has("acquire")) {
        return;
    }
    if (!client.has("release")) {
        client.fail("release", "is missing; define the request that releases a lock");
    }
    Locks& locks = target.locks.emplace();
    KnownNames known{"key", "holder"};
    if (client.has("session")) {
        read_session(client.table("session"), redis, locks, known);
    }
    // Renewals begin with the session, when there is no lock yet.
    if (client.has("renew")) {
        read_renewal(client.table("renew"), redis, locks, known);
    }
    read_acquire(client.table("acquire"), redis, locks, known);
    TomlFields release = client.table("release");
    locks.release = read_request(release, known, redis);
    read_pattern(release, "ok", locks.released);
    release.finish();
}

void read_watch(TomlFields& client, bool redis, Description& target) {
    if (!client.has("watch")) {
        return;
    }
    if (redis) {
        client.fail("watch", "needs protocol \"http\", or a client program that offers it");
    }
    TomlFields fields = client.table("watch");
    Watch& watch = target.watch.emplace();
    watch.request = read_request(fields, {"key", "after", "next"}, redis);
    read_pointer(fields, "changes", watch.changes);
    read_pointer(fields, "position", watch.position);
    read_pointer(fields, "value", watch.value);
    read_decode(fields, watch.base64);
    for (const auto& [field, text] : {std::pair{"changes", &watch.changes},
                                      std::pair{"position", &watch.position},
                                      std::pair{"value", &watch.value}}) {
        if (text->empty()) {
            fields.fail(field, "is missing; write a JSON pointer, such as \"/result/events\"");
        }
    }
    fields.finish();
    if (target.position.empty()) {
        client.fail("position",
                    "is missing; a watch is checked against the log positions in write responses");
    }
}

}  // namespace squall::harness::services
