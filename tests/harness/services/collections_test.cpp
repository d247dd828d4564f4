#include "harness/systems/services/collections.hpp"

#include <gtest/gtest.h>

namespace squall::harness::services {
namespace {

const workloads::Request add_seven{"add", "s1", history::Value(7), workloads::Object::set};

NodeReply collection_reply(NodeReply::Status status, history::Value value = {}) {
    return {.status = status, .value = std::move(value)};
}

TEST(Collections, CreationThatMayStillTakeEffectCannotResetTheCollection) {
    CollectionKeys keys;
    CollectionOperation abandoned(keys, add_seven);
    CollectionOperation winner(keys, add_seven);
    CollectionOperation late(keys, add_seven);
    const std::string doubtful_key = abandoned.first().key;
    const std::string key = winner.first().key;
    static_cast<void>(late.first());

    EXPECT_EQ(abandoned.lost().status, NodeReply::Status::not_leader);
    EXPECT_NE(key, doubtful_key);
    EXPECT_EQ(std::get<workloads::Request>(winner.heard({})).key, key);
    EXPECT_EQ(std::get<workloads::Request>(late.heard({})).key, key);
}

TEST(Collections, OnlyTheReplacementIsUncertainAndConflictsFail) {
    CollectionKeys keys{{{"s1", "stored"}}};
    CollectionOperation operation(keys, add_seven);
    EXPECT_EQ(operation.first().function, "read");
    CollectionOperation::Next next;

    for (int attempt = 0; attempt < 3; ++attempt) {
        EXPECT_EQ(operation.lost().status, NodeReply::Status::not_leader);
        next = operation.heard(collection_reply(NodeReply::Status::ok, std::string("0,3,")));
        EXPECT_EQ(std::get<workloads::Request>(next).value,
                  history::Value(history::Value::List{std::string("0,3,"), std::string("0,3,7,")}));
        EXPECT_EQ(operation.lost().status, NodeReply::Status::unknown);
        next = operation.heard(collection_reply(NodeReply::Status::refused));
    }

    EXPECT_EQ(std::get<NodeReply>(next).status, NodeReply::Status::refused);
}

}  // namespace
}  // namespace squall::harness::services
