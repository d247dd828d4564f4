#include <array>
#include <tuple>

#include "checker/model.hpp"
#include "checker/models/append_list.hpp"
#include "checker/models/cas_register.hpp"
#include "checker/models/counter.hpp"
#include "checker/models/creating_register.hpp"
#include "checker/models/kv.hpp"
#include "checker/models/mutex.hpp"
#include "checker/models/queue.hpp"
#include "checker/models/register.hpp"
#include "checker/models/set.hpp"
#include "checker/models/unordered_queue.hpp"
#include "checker/models/versioned_register.hpp"

namespace squall::checker {

namespace {

template <class... Models>
std::span<const Model* const> one_of_each() {
    static const std::tuple<const Models...> objects{};
    static const auto pointers = std::apply(
        [](const auto&... each) { return std::array<const Model*, sizeof...(Models)>{&each...}; },
        objects);
    return pointers;
}

}  // namespace

std::span<const Model* const> models() {
    return one_of_each<RegisterModel,
                       CreatingRegisterModel,
                       CasRegisterModel,
                       KvModel,
                       AppendListModel,
                       SetModel,
                       CounterModel,
                       QueueModel,
                       UnorderedQueueModel,
                       MutexModel,
                       VersionedRegisterModel>();
}

const Model* find_model(std::string_view name) {
    for (const Model* model : models()) {
        if (model->name() == name) {
            return model;
        }
    }
    return nullptr;
}

}  // namespace squall::checker
