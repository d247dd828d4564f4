"""Declared limits and variants, and the reports of groups, as a user meets them: declarations_test.py SQUALL"""
import json
import sys
import unittest
from pathlib import Path
from typing import Any

from hosts_test import STORE, Case

IDLE = str(Path(__file__).with_name("idle_host.py"))
SHORT = "--seed 1 --jobs 1 --nodes 1 --time-limit 3 --interval 0.5 --rate 60 --no-shrink"


class Declarations(Case):
    def declaring(self, code: int, defect: str, hello: dict[str, Any], flags: str = SHORT) -> str:
        return self.squall(code, f"sim {flags} --bin", sys.executable, "--", STORE, defect, json.dumps(hello))

    def test_a_log_in_memory_is_never_restarted(self) -> None:
        hello = {"limits": {"log_in_memory": True}}
        self.declaring(1, "forgets", {})
        self.assertIn("; limits: log in memory", self.declaring(0, "forgets", hello))
        self.assertIn("; limits: log in memory", self.declaring(0, "forgets", {}, f"{SHORT} --limit log_in_memory"))
        swarm = "--swarm --seed 1 --seeds 3 --jobs 1 --nodes 1 --no-shrink"
        self.assertIn("; limits: log in memory", self.declaring(0, "forgets", hello, swarm))
        self.declaring(1, "evicts", hello)
        self.assertIn("declared limits", self.declaring(64, "forgets", hello, f"{SHORT} --faults kill"))

    def test_a_recovery_time_raises_the_bound_of_new_plans_only(self) -> None:
        hello = {"limits": {"recovers_within_ms": 60000}}
        flags = f"{SHORT} --faults kill"
        self.declaring(1, "slow-recovery", {}, flags)
        (self.folder / "stored.json").write_text(self.read("plan.json"))
        self.declaring(1, "slow-recovery", hello, "--plan stored.json --no-shrink")
        self.declaring(1, "read-only", hello, flags)
        output = self.declaring(0, "slow-recovery", hello, f"{flags} --ignore-check coverage")
        self.assertIn("; limits: recovery within 60 s", output)

    def test_only_one_minority_restarts(self) -> None:
        def restarted() -> set[int]:
            faults = json.loads(self.read("realised.json"))["faults"]
            return {node for fault in faults for node in fault["nodes"]}

        self.squall(0, "sim --seed 1 --nodes 5 --time-limit 6 --interval 0.5 --rate 30 --faults kill,power")
        self.assertGreater(len(restarted()), 2)
        plan = {**json.loads(self.read("plan.json")), "declared_limits": {"minority_restarts": True}}
        (self.folder / "limited.json").write_text(json.dumps(plan))
        self.assertIn("; limits: only a minority restarts", self.squall(0, "sim --plan limited.json"))
        self.assertEqual(len(restarted()), 2)

        plan["declared_limits"]["log_in_memory"] = plan["heal_quorum_only"] = True
        (self.folder / "limited.json").write_text(json.dumps(plan))
        self.squall(0, "sim --plan limited.json")
        self.assertIn("for ever broken: " + " ".join(f"n{node}" for node in sorted(restarted())),
                      self.read("history.jsonl"))

    def test_a_leader_must_replicate_without_new_requests(self) -> None:
        def run(code: int, defect: str, flags: str) -> str:
            return self.squall(code, f"sim {flags} --no-shrink --bin", sys.executable, "--", IDLE, *defect.split())

        run(0, "lazy", "--seed 1 --nodes 3 --time-limit 3 --rate 30 --faults none")
        cut = {"id": 1, "name": "partition", "shape": "one", "nodes": [3], "at_ms": 1000, "duration_ms": 1500}
        plan = {**json.loads(self.read("plan.json")), "faults": [cut], "idle_from_ms": 2000,
                "recovery_bound_ms": 3000}
        (self.folder / "idle.json").write_text(json.dumps(plan))
        self.assertIn("n3 does not catch up while the healed cluster is idle", run(1, "lazy", "--plan idle.json"))
        self.assertEqual(self.checks("invalid"), {"convergence"})
        run(0, "correct", "--plan idle.json")
        self.assertIn("undecided: no leader was seen to last, and n3 had", run(2, "restless", "--plan idle.json"))
        # The wait for the replicas counts towards the recovery bound.
        bound = (plan["time_limit_ms"] + plan["recovery_bound_ms"]) / 1000
        run(0, f"correct {bound - 0.2}", "--plan idle.json")
        run(1, f"correct {bound + 0.1}", "--plan idle.json")
        self.assertEqual(self.checks("invalid"), {"progress"})
        # The final reads make the same leader replicate.
        (self.folder / "busy.json").write_text(json.dumps({**plan, "idle_from_ms": 0}))
        run(0, "lazy", "--plan busy.json")

    def test_a_search_keeps_to_the_named_faults(self) -> None:
        flags = "--search --seed 1 --seeds 30 --jobs 1 --nodes 1 --no-shrink --faults"
        self.declaring(1, "forgets", {}, f"{flags} kill")
        self.declaring(0, "forgets", {}, f"{flags} none")
        self.assertIn("does not declare pause", self.declaring(64, "forgets", {}, f"{flags} pause"))
        few = "sim --search --seed 1 --seeds 2 --faults partition,kill,pause,clock,packet,ramp,disk,transfer"
        self.assertIn("took effect in any seed", self.squall(2, few))
        self.assertIn("--seeds instead", self.squall(64, "sim --search --seed 1 --faults catch-up"))

    def test_a_named_fault_overrides_an_exclusion_by_the_default_settings(self) -> None:
        hello = {"actions": ["noop"], "setting_excludes": [{"settings": {"syncs": True}, "faults": ["action"]}]}
        self.declaring(0, "none", hello, f"{SHORT} --faults all")
        # The store crashes when it gets the call.
        self.assertIn("KeyError: 'action'", self.declaring(1, "none", hello, f"{SHORT} --faults action"))

    def test_bad_declarations_name_a_remedy(self) -> None:
        self.assertIn("needs procedures", self.declaring(3, "none", {"reuses_ids": True}))
        self.assertIn("no_log", self.declaring(3, "none", {"variants": ["no_logs"]}))
        self.assertIn("log_in_memory", self.declaring(3, "none", {"limits": {"log_in_memry": True}}))
        self.assertIn("from 1000", self.declaring(3, "none", {"limits": {"recovers_within_ms": 5}}))
        self.assertIn("no_log", self.squall(64, "sim --seed 1 --variant no_logs"))
        self.assertIn("no_log", self.squall(64, "traces . --variant no_logs"))
        self.assertIn("recovers_within=TIME", self.squall(64, "run --seed 1 --limit memory"))

    def test_traces_take_variants_and_ignored_cases(self) -> None:
        events: list[dict[str, Any]] = [
            {"type": "role", "role": "leader", "term": 1, "leader": 1},
            {"type": "append", "first": 1, "terms": [1, 1]},
            {"type": "configuration", "index": 1, "voters": [2, 3], "outgoing": [], "learners": []},
            {"type": "commit", "index": 1, "term": 1},
            {"type": "commit", "index": 2, "term": 1}]
        lines = [{"squall_trace": 1, "node": 1, "inc": 1},
                 *({"seq": seq, "t": seq, "node": 1, "inc": 1, **event} for seq, event in enumerate(events))]
        Path(self.folder, "trace-1.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
        self.assertIn("goes on leading", self.squall(1, "traces ."))
        self.squall(0, "traces . --variant removed_leader_commits")
        self.assertIn("ignored: leads-without-being-member",
                      self.squall(0, "traces . --ignore-check leads-without-being-member"))
        self.squall(1, "traces . --ignore-check learner-campaigned")

    def test_each_group_has_its_own_report(self) -> None:
        self.declaring(1, "evicts-and-panics", {}, f"{SHORT} --faults none --keys 1 --seeds 1 --keep-going")
        groups = json.loads(next(self.folder.glob("runs/*-groups/groups.json")).read_text())["groups"]
        self.assertEqual([group["check"] for group in groups], ["no-crash", "linearizable"])
        self.assertEqual(groups[0]["signature"], "no-crash: entry _ is gone, at src/log.rs:81")
        for group in groups:
            report = Path(self.folder, group["directory"], "report.md").read_text()
            self.assertTrue(report.partition("\n### ")[2].startswith(group["check"]), report[:500])

    def test_a_released_signature_still_quarantines_a_panic(self) -> None:
        (self.folder / "known.toml").write_text(
            '[[quarantine]]\nsignature = "no-crash: panicked at /a/src/log.rs:_:_:"\nreason = "known"\n')
        flags = f"{SHORT} --faults none --keys 1 --seeds 1 --keep-going --quarantine known.toml"
        self.assertIn("(quarantined): no-crash", self.declaring(1, "evicts-and-panics", {}, flags))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
