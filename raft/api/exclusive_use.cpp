#include "raft/api/exclusive_use.hpp"

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

#include <fmt/format.h>

namespace squall::raft::api {

namespace {

struct Claims {
    std::mutex mutex;
    std::condition_variable released;
    /// By object: the thread that has announced its release, if any.
    std::map<const void*, std::thread::id> ending;
};

/// Never destroyed, because a node with static storage may stop after it.
Claims& claims() {
    static Claims& all = *new Claims;
    return all;
}

/// For the writes that the previous user still has to finish.
constexpr auto release_timeout = std::chrono::seconds(10);

}  // namespace

ExclusiveUse::ExclusiveUse(const void* object, std::string_view kind) : object_(object) {
    Claims& all = claims();
    std::unique_lock lock(all.mutex);
    all.released.wait_for(lock, release_timeout, [&] {
        const auto claim = all.ending.find(object);
        return claim == all.ending.end() || claim->second == std::thread::id() ||
               claim->second == std::this_thread::get_id();
    });
    if (!all.ending.emplace(object, std::thread::id()).second) {
        throw std::logic_error(fmt::format(
            "the {} is in use by another node; stop that node first, or use a second {}",
            kind,
            kind));
    }
}

void ExclusiveUse::announce_release() {
    if (object_ != nullptr) {
        const std::scoped_lock lock(claims().mutex);
        claims().ending.at(object_) = std::this_thread::get_id();
    }
}

void ExclusiveUse::release() {
    if (object_ != nullptr) {
        const std::scoped_lock lock(claims().mutex);
        claims().ending.erase(std::exchange(object_, nullptr));
        claims().released.notify_all();
    }
}

}  // namespace squall::raft::api
