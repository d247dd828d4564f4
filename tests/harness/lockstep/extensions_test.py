"""Connections, stalls, actions, independent syncs and varied settings, each with a defect that only it exposes:
extensions_test.py SQUALL"""
import json
import sys
import unittest
from pathlib import Path

from hosts_test import Case

PRIMARY = Path(__file__).with_name("primary_host.py")
SHORT = "--time-limit 3 --interval 0.5 --rate 40 --keys 1"


class Extensions(Case):
    def primary(self, code, defect, flags, seed=1):
        return self.squall(code, f"sim --jobs 1 --seed {seed} {flags} --bin", sys.executable, "--", PRIMARY, defect)

    def test_connections(self):
        flags = f"{SHORT} --nodes 3 --no-shrink --seeds 2 --faults"
        self.primary(0, "none", f"{flags} partition,packet,message,duplicate")
        self.primary(1, "datagrams", f"{flags} partition,packet,message,duplicate")
        self.primary(0, "none", f"{flags} kill,power")
        self.assertIn("connection reset by peer", self.primary(1, "reset", f"{flags} kill"))

    def test_a_stall_is_a_default_fault_and_shrinks(self):
        self.primary(0, "busy", f"{SHORT} --nodes 1 --faults kill,action")
        self.primary(0, "none", f"{SHORT} --nodes 1")
        self.assertIn("nodes stalled", self.read("report.md"))
        flags = "--time-limit 1 --interval 0.2 --rate 30 --keys 1 --nodes 1 --faults stall,action"
        self.assertIn("stall apply on n1", self.primary(1, "busy", flags))
        self.assertEqual([fault["name"] for fault in json.loads(self.read("shrunk/plan.json"))["faults"]], ["stall"])

    def test_an_action(self):
        self.primary(0, "reload", f"{SHORT} --nodes 1 --faults stall")
        self.primary(1, "reload", f"{SHORT} --nodes 1 --faults action --no-shrink")
        self.assertIn("call reload on n1", self.read("realised.json"))

    def replay(self, code, plan, flags="--no-shrink"):
        (self.folder / "edited.json").write_text(json.dumps(plan))
        return self.squall(code, f"sim --jobs 1 --plan edited.json {flags}")

    def test_independent_syncs(self):
        self.primary(1, "last-sync", f"{SHORT} --nodes 1 --faults power --seeds 300 --no-shrink", seed=21)
        plan = json.loads(self.read("plan.json"))
        self.replay(0, {**plan, "program": [*plan["program"][:-1], "none"]})
        plan["host_faults"].remove("independent-syncs")
        self.replay(0, plan)

    def test_settings_by_start(self):
        self.primary(0, "format", f"{SHORT} --nodes 1 --faults kill --election-timeout 0.2")
        plan = {**json.loads(self.read("plan.json")), "host_defaults": {"format": 1, "unused": 0},
                "host_settings": {"format": 2, "unused": 5},
                "host_node_settings": {"format": [[1, 2]], "unused": [[7]]}}
        self.replay(0, plan, "--set format=2")
        self.replay(1, plan, "")
        shrunk = json.loads(self.read("shrunk/plan.json"))
        self.assertEqual((shrunk["host_settings"]["unused"], shrunk["host_node_settings"]), (0, {"format": [[1, 2]]}))
        self.assertIn("by node and start", self.replay(64, {**plan, "host_node_settings": {"format": [[]]}}))
        undeclared = {"id": 1, "name": "stall", "shape": "one:threads"}
        self.assertIn("stall:threads", self.replay(64, {**plan, "faults": [undeclared]}))

    def test_undeclared_classes(self):
        for fault, field in ("stall", "stalls"), ("action", "actions"), ("operator", "procedures"):
            self.assertIn(f"declare `{field}`", self.store(64, "none", f"--faults {fault}"))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
