#include <utility>

#include "harness/verdict/store/sqlite_store.hpp"
#include "harness/verdict/store/sqlite_values.hpp"

namespace squall::harness::store {

std::vector<FailureRow> SqliteStore::failures(std::size_t most) {
    Statement asked(
        database_,
        "SELECT * FROM (SELECT f.id, f.attempt, s.id, c.name, s.version, s.directory || '/' || "
        "a.directory, a.bytes > 0, f.at, f.signature, f.violated, f.reason, f.evidence, f.faults, "
        "f.command, f.cost_s, f.seed, f.whole_signature, f.shrunk, s.name, a.program, a.identity "
        "FROM failures f JOIN attempts a ON a.id = f.attempt JOIN "
        "cells c ON c.id = a.cell JOIN suites s ON s.id = c.suite ORDER BY f.id DESC LIMIT ?) "
        "ORDER BY 1");
    asked.bind(signed_of(most));
    std::vector<FailureRow> rows;
    while (asked.next()) {
        FailureRow& row = rows.emplace_back();
        row.id = asked.integer();
        row.attempt = asked.integer();
        row.suite = asked.integer();
        row.cell = asked.text();
        row.version = asked.text();
        row.directory = asked.text();
        row.kept = asked.integer() != 0;
        row.at = asked.integer();
        row.failure.signature = asked.text();
        row.failure.check = asked.text();
        row.failure.reason = asked.text();
        row.failure.evidence = asked.text();
        row.failure.faults = asked.text();
        row.failure.command = asked.text();
        row.failure.cost_s = asked.number();
        row.failure.seed = unsigned_of(asked.text());
        row.failure.whole_signature = asked.text();
        row.failure.shrunk = asked.integer() != 0;
        row.suite_name = asked.text();
        row.program.version = asked.text();
        row.program.identity = asked.text();
    }
    return rows;
}

std::vector<TestedSeeds> SqliteStore::tested(const std::string& suite_name) {
    Statement asked(database_,
                    "SELECT c.name, a.program, a.identity, min(s.id), sum(a.seeds) FROM suites s "
                    "JOIN cells c ON c.suite = s.id JOIN attempts a ON a.cell = c.id WHERE s.name "
                    "= ? AND a.state = 'ended' AND a.identity != '' GROUP BY c.name, a.identity");
    asked.bind(suite_name);
    std::vector<TestedSeeds> rows;
    while (asked.next()) {
        TestedSeeds& row = rows.emplace_back();
        row.cell = asked.text();
        row.program.version = asked.text();
        row.program.identity = asked.text();
        row.first_suite = asked.integer();
        row.seeds = static_cast<std::uint64_t>(asked.integer());
    }
    return rows;
}

std::map<std::string, CellPast> SqliteStore::past(UnixMs recent) {
    std::map<std::string, CellPast> found;
    Statement attempts(
        database_,
        "SELECT c.name, count(*), sum(a.seeds), avg(a.duration_ms), (SELECT count(*) FROM "
        "failures f JOIN attempts b ON b.id = f.attempt JOIN cells d ON d.id = b.cell WHERE "
        "d.name = c.name AND f.at >= ?), (SELECT s.version FROM cells e JOIN suites s ON s.id "
        "= e.suite WHERE e.name = c.name AND e.state = 'done' ORDER BY e.id DESC LIMIT 1) FROM "
        "attempts a JOIN cells c ON c.id = a.cell WHERE a.state = 'ended' GROUP BY c.name");
    attempts.bind(recent);
    while (attempts.next()) {
        CellPast& past = found[attempts.text()];
        past.attempts = static_cast<std::uint64_t>(attempts.integer());
        past.seeds = static_cast<std::uint64_t>(attempts.integer());
        past.attempt_ms = attempts.integer();
        past.failures_recent = static_cast<std::uint64_t>(attempts.integer());
        past.last_version = attempts.text();
    }
    Statement covered(database_, "SELECT cell, fault, state, times FROM coverage");
    while (covered.next()) {
        Coverage& coverage = found[covered.text()].covered;
        std::string fault = covered.text();
        std::string state = covered.text();
        coverage[{std::move(fault), std::move(state)}] =
            static_cast<std::uint64_t>(covered.integer());
    }
    return found;
}

std::vector<KeptRun> SqliteStore::kept_runs() {
    Statement asked(
        database_,
        "SELECT a.id, s.directory || '/' || a.directory, a.verdict, a.started + a.duration_ms, "
        "a.bytes, coalesce(f.signature, ''), coalesce(f.shrunk, 0) FROM attempts a JOIN cells c ON "
        "c.id = a.cell JOIN "
        "suites s ON s.id = c.suite LEFT JOIN failures f ON f.attempt = a.id WHERE a.state = "
        "'ended' AND a.bytes > 0 ORDER BY a.id");
    std::vector<KeptRun> rows;
    while (asked.next()) {
        KeptRun row;
        row.attempt = asked.integer();
        row.directory = asked.text();
        row.verdict = asked.text();
        row.at = asked.integer();
        row.bytes = static_cast<std::uint64_t>(asked.integer());
        const std::string signature = asked.text();
        row.shrunk = asked.integer() != 0;
        if (rows.empty() || rows.back().attempt != row.attempt) {
            rows.push_back(std::move(row));
        }
        if (!signature.empty()) {
            rows.back().signatures.push_back(signature);
        }
    }
    return rows;
}

}  // namespace squall::harness::store
