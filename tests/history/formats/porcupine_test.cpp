#include <gtest/gtest.h>

#include "tests/history/formats/operations_of.hpp"

namespace squall::history::formats {
namespace {

TEST(PorcupineJson, IntervalsAreClosedAndErrorsLeaveTheOutcomeUnknown) {
    const Imported imported = read(R"([
{"ClientId":1,"Input":{"Op":0,"Key":"x"},"Call":5,"Output":{"Value":""},"Return":7},
{"ClientId":0,"Input":{"Op":1,"Key":"x","Value":"a"},"Call":1,"Output":{},"Return":5},
{"ClientId":0,"Input":{"Op":"put","Key":"x","Value":"b"},"Call":8,"Output":{"Err":"no"},"Return":9}
])");

    EXPECT_EQ(imported.format, Format::porcupine_json);
    EXPECT_EQ(operations_of(imported),
              "0-2 0 write x \"a\" ok nil\n"
              "1-3 1 read x nil ok nil\n"
              "4- 0 write x \"b\" info\n");
}

TEST(PorcupineJson, OkRefusesAWriteUnlessItBelongsToACas) {
    const auto outcome = [](const std::string& output) {
        return operations_of(
            read(R"({"Input":{"Op":1,"Value":1},"Call":1,"Return":2,"Output":)" + output + "}"));
    };

    EXPECT_EQ(outcome(R"({"Ok":false})"), "0- 0 write  1 info\n");
    EXPECT_EQ(outcome(R"({"Ok":false,"Unknown":false})"), "0-1 0 write  1 ok nil\n");
}

TEST(PorcupineJson, AnErrorOfAnyTypeCountsUnlessItIsTheZeroValue) {
    const auto outcome = [](const std::string& error) {
        return operations_of(read(
            R"({"Input":{"Op":1,"Value":1},"Call":1,"Return":2,"Output":{"Err":)" + error + "}}"));
    };

    for (const char* none : {"null", "false", "0", "[]", R"("")", R"("OK")"}) {
        EXPECT_EQ(outcome(none), "0-1 0 write  1 ok nil\n") << none;
    }
    for (const char* error : {"true", "2", "{}", R"(["lost"])", R"("ErrNoKey")"}) {
        EXPECT_EQ(outcome(error), "0- 0 write  1 info\n") << error;
    }
}

TEST(PorcupineJson, FieldsOfAnotherTypeAreRefused) {
    const auto problem = [](const std::string& input, const std::string& field) {
        return operations_of(
            read(R"({"Call":1,"Return":2,"Input":)" + input + R"(,"Output":{")" + field + "}}"));
    };

    for (const std::string name : {"ok", "unknown", "exists", "found"}) {
        EXPECT_EQ(problem(R"({"Op":0})", name + R"(":1)"),
                  "h:1: " + name + ": must be true or false");
    }
    EXPECT_EQ(problem(R"({"Op":0})", R"(Revision":"5")"),
              "h:1: revision: must be a 64-bit integer without quotes");
    EXPECT_EQ(problem(R"({"Type":"range","Range":{}})", R"(Persisted":"true")"),
              "h:1: persisted: must be true or false");
}

TEST(PorcupineJson, NamesLineAndField) {
    const std::string first = R"({"ClientId":0,"Input":{"Op":0},"Call":1,"Return":2})"
                              "\n";

    EXPECT_EQ(operations_of(read(first + R"({"Input":{"Op":0},"Call":3,"Return":2})")),
              "h:2: Return: is before Call; use -1 for an unknown outcome");
    EXPECT_TRUE(operations_of(read(first + R"({"Input":{},"Call":3,"Return":4})"))
                    .starts_with("h:2: Input: needs an Op"));
    EXPECT_TRUE(operations_of(read(first + R"({"Input":{"Op":1,"Val":1},"Call":3,"Return":4})"))
                    .starts_with("h:2: Input: needs a Value"));
    EXPECT_EQ(
        operations_of(read(first + R"({"Input":{"Op":0},"Output":{"Val":1},"Call":3,"Return":4})")),
        "h:2: Output: has \"Val\" but no Value; rename the field of the result");
}

TEST(PorcupineJson, RequestsOfEtcdBecomeKeyValueOperations) {
    const Imported imported = read(R"(
{"ClientId":1,"Call":1,"Return":2,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[
  {"Type":"put-operation","Put":{"Key":"k1","Value":{"Value":"a","Hash":0}}}]}},
  "Output":{"Txn":{"Results":[{}]},"Revision":2}}
{"ClientId":1,"Call":3,"Return":4,"Input":{"Type":"range","Range":{"Start":"k","End":"l"}},
  "Output":{"Range":{"KVs":[{"Key":"k1","Value":{"Value":"a"},"ModRevision":2}]},"Revision":2}}
{"ClientId":1,"Call":5,"Return":6,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[
  {"Type":"delete-operation","Delete":{"Key":"k1"}}]}},
  "Output":{"Txn":{"Results":[{"Deleted":1}]},"Revision":3}}
{"ClientId":1,"Call":7,"Return":8,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[
  {"Type":"delete-operation","Delete":{"Key":"k1"}}]}},"Output":{"Error":"timeout"}}
)");

    EXPECT_EQ(imported.model, "key-value");
    EXPECT_EQ(operations_of(imported),
              "0-1 1 write k1 \"a\" ok nil\n"
              "2-3 1 range k \"l\" ok [[\"k1\", \"a\"]]\n"
              "4-5 1 delete k1 nil ok nil applied\n"
              "6- 1 delete k1 nil info\n");
}

}  // namespace
}  // namespace squall::history::formats
