#include "harness/systems/services/secrets.hpp"

#include <gtest/gtest.h>

#include "harness/systems/services/base64.hpp"

namespace squall::harness::services {
namespace {

std::string without_secrets(const std::string& text) {
    Secrets secrets{Plan{}};
    secrets.collect(text);
    return secrets.hidden_in(text);
}

TEST(Secrets, AreReplacedInTheUsualNotations) {
    for (const std::string text : {R"(password = "s3cr-et")",
                                   R"(["--root-password", "s3cr-et"])",
                                   R"(["--token=s3cr-et"])",
                                   R"(["--user", "root:s3cr-et"])",
                                   R"({\"password\":\"s3cr-et\"})",
                                   "requirepass s3cr-et\n",
                                   "<password>s3cr-et</password>",
                                   "CREATE USER a PASSWORD 's3cr-et';",
                                   "MYSQL_PWD=s3cr-et",
                                   "url = 'postgres://me:s3cr-et@host/db'",
                                   "[settings.admin_password]\nvalue = \"s3cr-et\"\n",
                                   R"(Authorization = "Bearer s3cr-et")"}) {
        std::string expected = text;
        expected.replace(expected.find("s3cr-et"), 7, "redacted1");

        EXPECT_EQ(without_secrets(text), expected);
    }
}

TEST(Secrets, KeepAgreeingWithEachOther) {
    EXPECT_EQ(
        without_secrets("Authorization: \"Basic " + to_base64("me:s3cr-et") +
                        "\"\nthe node logged s3cr-et"),
        "Authorization: \"Basic " + to_base64("me:redacted1") + "\"\nthe node logged redacted1");
}

TEST(Secrets, OrdinaryWordsAndPlaceholdersStay) {
    EXPECT_EQ(without_secrets("password = \"root\"\nuser = \"root\"\ntoken = \"{token}\""),
              "password = \"redacted1\"\nuser = \"root\"\ntoken = \"{token}\"");
}

TEST(Secrets, MayBeginLikeAFlagOrAVariable) {
    for (const std::string value : {"-MadeUp1", "$MadeUp1", "(MadeUp1"}) {
        EXPECT_EQ(without_secrets("token = \"" + value + "\""), "token = \"redacted1\"");
    }
    for (const std::string text :
         {"--token --http2", "psql --no-password -U me", "token=$API_TOKEN", "token = '(\\w+)'"}) {
        EXPECT_EQ(without_secrets(text), text);
    }
}

TEST(Secrets, LogsAndCodeKeepTheirNumbersAndNames) {
    const std::string log =
        "granted token=1234567\nlogin with password=Made-Up-1\npassword=plain\n";
    const std::string code = "password = args1[0]\nTOKEN = \"Made-Up-2\"\nsecret = 'msg_id'\n";
    Secrets secrets{Plan{}};
    secrets.collect_likely(log, false);
    secrets.collect_likely(code, true);

    EXPECT_EQ(secrets.hidden_in(log),
              "granted token=1234567\nlogin with password=redacted1\npassword=plain\n");
    EXPECT_EQ(secrets.hidden_in(code),
              "password = args1[0]\nTOKEN = \"redacted2\"\nsecret = 'msg_id'\n");
    EXPECT_EQ(secrets.suspicious_lines(secrets.hidden_in(log), false), std::set<std::size_t>{3});
    EXPECT_EQ(secrets.suspicious_lines(secrets.hidden_in(code), true), std::set<std::size_t>{3});
    EXPECT_EQ(secrets.suspicious_lines("a\nit read Made-Up-2", true), std::set<std::size_t>{2});
}

TEST(Secrets, CodeChangesOnlyWithinLiterals) {
    const auto hidden = [](const std::string& code) {
        Secrets secrets{Plan{}};
        secrets.collect_likely(code, true);
        return secrets.hidden_in(code);
    };

    for (const char* code : {R"x(log("token="+str(token1)))x", R"(token = "%s-%d-%d")"}) {
        EXPECT_EQ(hidden(code), code);
    }
    EXPECT_EQ(hidden(R"({"Authorization": "Bearer abc123XYZ"})"),
              R"({"Authorization": "Bearer redacted1"})");
    EXPECT_EQ(hidden("url = 'pg://u:hunter22@db'"), "url = 'pg://u:redacted1@db'");
}

TEST(Secrets, ParsedValuesAreReplacedWhole) {
    Plan plan;
    plan.service_file = "s.toml";
    plan.service = R"toml(system.name = "s"
client.read.request = "GET /{key}"
[node]
command = ["s", "--auth-token", "simple", "--db-password=$a-b c"]
environment = ["A_PASSWORD=one two;\"three", "B_SECRET=/K7MDAAAAAAAAAAAAAAAAA=="]
file = [{name = "password.txt", text = "in-a-file"}])toml";
    plan.program = {"s", "--auth-token", "simple", "--db-password=$a-b c"};

    EXPECT_EQ(Secrets(plan).hidden_in(plan.service.substr(plan.service.find("command"))),
              R"toml(command = ["s", "--auth-token", "simple", "--db-password=redacted1"]
environment = ["A_PASSWORD=redacted2", "B_SECRET=cmVkYWN0ZWQzLS0tLS0tLQ=="]
file = [{name = "password.txt", text = "redacted4"}])toml");
}

TEST(Secrets, PrivateKeysAreRemovedButNotTheirMarkers) {
    const std::string begin = "a\n-----BEGIN RSA PRIVATE KEY-----\n";
    const std::string end = "\n-----END RSA PRIVATE KEY-----\nb";

    EXPECT_EQ(without_secrets(begin + std::string(64, 'A') + end), "a\n(private key left out)\nb");
    EXPECT_EQ(without_secrets(end + begin + "code()"), end + begin + "code()");
}

}  // namespace
}  // namespace squall::harness::services
