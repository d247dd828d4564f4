// The examples' state machine must survive any bytes: an exception would stop every node.
#include "raft/api/examples/registers.hpp"

#include <gtest/gtest.h>

namespace squall::raft::api::examples {
namespace {

TEST(ExampleRegisters, MalformedBytesChangeNothing) {
    Registers registers;
    const Replicated write{7, {MaelstromNode::Kind::write, "x", "5"}};
    ASSERT_TRUE(
        Replicated::decode(write.encode()).value_or(Replicated{}).apply_to(registers).applied);

    for (const char* bytes : {"",
                              "[",
                              "\xff",
                              "null",
                              "[]",
                              R"({"x":1})",
                              "[1,2,3,4,5]",
                              R"([false,"x",6,"",false])",
                              "[1,2,3,4,5,6,7,8]"}) {
        EXPECT_FALSE(registers.apply(bytes)) << bytes;
        EXPECT_FALSE(registers.restore(bytes)) << bytes;
        EXPECT_FALSE(Replicated::decode(bytes)) << bytes;
    }

    EXPECT_EQ(registers.query("x"), "5");
}

}  // namespace
}  // namespace squall::raft::api::examples
