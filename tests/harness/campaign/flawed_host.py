"""A store of one node with several defects: flawed_host.py SALT DEFECT=PERCENT...

Another salt moves the defects to other seeds, as a harmless patch that shifts schedules does.
"""
import random
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts/examples"))
import maelstrom
from hosts import squall_host as host

SALT = sys.argv[1]
RATES = {name: int(percent) for name, percent in (word.split("=") for word in sys.argv[2:])}


class Store:
    def __init__(self, start):
        self.values, self.requests, self.seed = {}, 0, start.body["seed"]
        draw = random.Random(f"{SALT} {self.seed}")
        self.defect = draw.choices([*RATES, "none"], [*RATES.values(), 100 - sum(RATES.values())])[0]
        if self.defect == "index" and start.settings["cache"]:
            raise IndexError(f"entry {self.seed:#x} is not among {list(range(1 + self.seed % 5))}")
        if self.defect in ("index", "term"):
            raise ValueError(f"no term {self.seed}")

    def receive(self, request):
        self.requests += 1
        if self.defect in ("abort", "crash") and self.requests > 1:
            return host.reply(request, maelstrom.error(14 if self.defect == "abort" else 13, "stuck"))
        result = maelstrom.execute(self.values, maelstrom.operation(request["body"]))
        return host.reply(request, {**result, "salt": SALT})

    def step(self):
        return None


host.serve(Store, faults=["pause"], settings={"cache": [True, False], "unused": [1, 2]})
