// Two Maelstrom programs whose verdicts do not depend on timing. Both forward requests to the
// lin-kv service, so they serve from their start and need no election.
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

namespace squall::harness::cli {

/// Writes correct.py, which is linearizable, and stale.py, whose reads always return the initial
/// state. Any run of stale.py with a successful write is invalid.
inline void write_twin_stores(const std::filesystem::path& directory) {
    for (const bool stale : {false, true}) {
        const std::filesystem::path path = directory / (stale ? "stale.py" : "correct.py");
        std::ofstream(path) << "#!/usr/bin/env -S python3 -IS\nSTALE = " << stale << R"(
import json, sys
for message in map(json.loads, sys.stdin):
    source, target, body = message["dest"], message["src"], message["body"]
    if body["type"] == "init":
        body = {"type": "init_ok", "in_reply_to": body["msg_id"]}
    elif body["type"] == "read" and STALE:
        body = {"type": "error", "code": 20, "in_reply_to": body["msg_id"]}
    else:
        source, target = message["src"], "lin-kv"
    print(json.dumps({"src": source, "dest": target, "body": body}), flush=True)
)";
        std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    }
}

}  // namespace squall::harness::cli
