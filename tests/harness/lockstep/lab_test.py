"""The system mit-lab, and the reports that name lines of Go code: lab_test.py SQUALL"""
import json
import os
import re
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from hosts_test import EXAMPLES, ROOT, Case

sys.path.insert(0, str(ROOT / "hosts/mit-lab"))
from assignments import report_assignments  # noqa: E402

VOTE = "\t\trf.persist() // The vote must survive a restart.\n"
ENTRIES = "\t\t\trf.persist() // The leader counts on these entries.\n"
DELIVERY = "\t\trf.mu.Unlock() // The service may call Snapshot before it receives again.\n\t\tapplyCh <- message\n"
# One program has all bugs, and $LAB_BUG chooses one.
BUGS = {
    VOTE: '\t\tif bug != "vote" { rf.persist() }\n',
    ENTRIES: '\t\t\tif bug != "entries" { rf.persist() }\n',
    DELIVERY: '\t\tif bug == "deadlock" {\n\t\t\tapplyCh <- message // HOLDS\n'
              '\t\t\trf.mu.Unlock()\n\t\t\tcontinue\n\t\t}\n'
              '\t\trf.mu.Unlock()\n\t\tif bug == "skip" && applied == 5 { continue }\n'
              '\t\tapplyCh <- message // DELIVERS\n',
    "\trf.committed, rf.commit =": '\tlives++\n\tunnamed.counts[1]++\n\tunnamed.sum++\n'
                                   '\tif lives+unnamed.counts[1]+unnamed.sum != 5 { panic("shared variable") }\n'
                                   '\tif bug == "term" { rf.Term = 0 }\n\trf.committed, rf.commit =',
    "\tif index > rf.First {": '\tif bug == "fatal" { log.Fatal("no room") } // EXITS\n'
                               '\tif bug == "cuts" { rf.Log = rf.Log[:0] } // CUTS\n'
                               '\tif bug == "hides" { defer rf.GetState(); panic("hidden") } // PANICS\n'
                               '\tif bug == "twice" { rf.GetState() }\n\tif index > rf.First {',
    "\tif rf.resetTimer(); !rf.holds(": '\tif bug == "rejects" {\n\t\trf.resetTimer()\n'
                                        "\t\trf.commit = -1 // LOWERS\n\t\treturn // REJECTS\n\t}\n"
                                        '\tif args.Entries != nil && len(args.Entries) == 0 { panic("not nil") }\n'
                                        "\tif rf.resetTimer(); !rf.holds(",
    "\treturn rf.lastIndex(), rf.Term, rf.leads":
        '\tif bug == "saves" && rf.lastIndex() == 200 { panic("saved") }\n\treturn rf.lastIndex(), rf.Term, rf.leads',
    "\trf.persister.Save(state, rf.snapshot)": '\tif bug == "memory" { return }\n'
                                               '\tif bug == "keeps" { rf.persister.Keep(state, rf.snapshot); return }\n'
                                               '\tfor i := 0; bug == "eager" && i < 200; i++ {\n'
                                               '\t\trf.persister.Save(append(state, "  "[i%2:]...), rf.snapshot)\n\t}\n'
                                               "\trf.persister.Save(state, wrap(rf.snapshot))",
    "persister.ReadSnapshot()}": "unwrap(persister.ReadSnapshot())}",
    "\t\trf.Log = append(rf.Log, Entry{rf.Term, command})\n": "\t\trf.Log.add(Entry{rf.Term, command})\n",
    "\tLog                   []Entry": "\tLog entries",
    "\targs := RequestVoteArgs{rf.Term, rf.me, rf.lastIndex(), rf.entry(rf.lastIndex()).Term}\n":
        "\targs := RequestVoteArgs{rf.Term, rf.me, rf.lastIndex(), rf.entry(rf.lastIndex()).Term}\n"
        '\tif bug == "claims" && rf.next != nil { args.LastLogIndex = 1 }\n',
    "args.Entries[offset:]...)": "\n\t\t\t\targs.Entries[offset:]...)",  # A statement is reported at its first line.
    "rf.holds(majority, rf.Term) {": 'rf.holds(majority, rf.Term) && (bug != "commit" || majority < 4) {',
    '\t"lab/labrpc"\n)': '\t"log"\n\t"net/http"\n\t"os"\n\n\t"lab/labrpc"\n)\n\n'
                           'var bug, lives = os.Getenv("LAB_BUG"), 0\n'
                           'var unnamed = &struct { sum int; counts []int }{0, []int{1, 2}}\n'
                           'func init() { os.Stdout.WriteString("printing is harmless\\n") }',
}
ADDITIONS = """
type entries []Entry

func (l *entries) add(entry Entry) { *l = append(*l, entry) } // ADDS

func wrap(snapshot []byte) []byte {
	if bug == "encodes" {
		snapshot, _ = json.Marshal(snapshot)
	} else if bug == "wraps" {
		snapshot = append(append([]byte("<"), snapshot...), '>')
	}
	return snapshot
}

func unwrap(data []byte) (snapshot []byte) {
	if bug == "encodes" {
		json.Unmarshal(data, &snapshot)
		return snapshot
	} else if bug == "wraps" && len(data) > 0 {
		return data[1 : len(data)-1]
	}
	return data
}

func (p *Persister) Keep(state, snapshot []byte) {
	p.state, p.snapshot = state, snapshot
}

var none = struct{ term, index int }{-1, -1} // Its words resemble the highest address.

func init() { none.term *= len(bug) + 1 }

var lines = make(chan string)
var _ = poll()

func init() { poll() }

func init() { go http.ListenAndServe("localhost:0", nil) }

func poll() bool {
	go func() {
		for ; bug == "polls"; time.Sleep(time.Millisecond) {
			select {
			case <-lines:
			default:
			}
		}
	}()
	return true
}
"""


def build(source, output):
    done = subprocess.run([ROOT / "hosts/mit-lab/build", output], text=True, capture_output=True, check=False,
                          env={**os.environ, "GOPROXY": "off", "SQUALL_LIBRARY": str(source)})
    if "this host needs Go" in done.stderr:
        raise unittest.SkipTest(done.stderr)
    assert done.returncode == 0, done.stderr


class Bugs(Case):
    @classmethod
    def setUpClass(cls):
        source = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        shutil.copytree(EXAMPLES / "lab", source, dirs_exist_ok=True)
        cls.text = (source / "raft/raft.go").read_text()
        for old, new in BUGS.items():
            assert cls.text.count(old) == 1, old
            cls.text = cls.text.replace(old, new)
        cls.text += ADDITIONS
        (source / "raft/raft.go").write_text(cls.text)
        (source / "raft/old.go").write_text("package raft\n\n/*\nfunc (rf *Raft) Old(a *A, r *R) {\n}\n*/\n")
        cls.host = source / "host"
        build(source, cls.host)

    def place(self, mark):
        return f"raft.go:{self.text[:self.text.index(mark)].count(chr(10)) + 1} "

    def sim(self, bug, flags="--faults none --nodes 3 --rate 20 --time-limit 4", code=None):
        self.environment["LAB_BUG"] = bug
        return self.squall(int(bool(bug)) if code is None else code, f"sim --seed 1 --jobs 1 --no-shrink {flags} --bin",
                           self.host)

    def test_the_probes_pass_a_correct_solution_with_its_own_package_variables(self):
        self.assertIn("at least 3 nodes", self.sim("", "--search --seeds 10"))
        self.assertIn("needs at least 3", self.squall(64, "sim --seed 1 --nodes 2 --bin", self.host))

    def test_each_unsaved_promise_is_found_within_ten_plans_and_replays(self):
        for bug, clue, line in [("vote", r"unsaved +\S+ s: n\d changed VotedFor from -1 to \d", "rf.VotedFor, reply"),
                                ("term", r"s: n\d changed Term from 0", "rf.Term, rf.VotedFor"),
                                ("entries", r"unsaved +\S+ s: n\d changed Log from length", "rf.Log = append(rf.Log[")]:
            with self.subTest(bug):
                output = self.sim(bug, "--search --seeds 10")
                killed = float(re.search(r"before +(\S+) s: n\d was killed", output)[1])
                self.assertLess(killed, float(re.search(r"sent by +(\S+) s", output)[1]))
                self.assertRegex(output, rf"{clue} .*at {self.place(line)}")
                failed = self.checks("invalid")
                self.assertTrue(failed & {"vote-once", "durable-acknowledgement"}, failed)
                (self.folder / "plan.json").write_text(self.read("plan.json"))
                self.squall(1, "sim --plan plan.json --no-shrink")

    def test_a_solution_without_saves_passes_with_its_limit(self):
        self.sim("memory", "--search --seeds 10")
        output = self.squall(0, "sim --seed 1 --search --seeds 10 --limit log_in_memory --bin", self.host)
        self.assertIn("VALID", output)

    def test_a_method_that_the_solution_has_added_to_the_persister_saves(self):
        self.sim("keeps", "--search --seeds 10", code=0)

    def test_a_snapshot_in_a_wrapper_is_restored_or_leaves_the_run_unknown(self):
        flags = "--faults kill --nodes 3 --rate 50 --time-limit 8 --set snapshot_every="
        self.sim("wraps", flags + "50", code=0)
        self.assertIn("cannot find its snapshot", self.sim("encodes", flags + "50", code=2))
        self.sim("encodes", flags + "0", code=0)

    def test_the_saves_of_a_step_share_one_sync_and_survive_a_power_loss(self):
        self.sim("eager", "--faults power --nodes 3 --rate 20 --time-limit 8", code=0)
        later_steps = [step for step in self.read("nodes/1/output.jsonl").split("step_ok") if "raft.next" not in step]
        self.assertEqual(max(step.count('"type":"sync"') for step in later_steps), 1)

    def test_goroutines_of_initializers_run_only_within_nodes(self):
        self.sim("polls", code=0)

    def test_a_report_shows_the_entry_of_start_and_no_initialization(self):
        output = self.sim("claims", "--faults pause,partition --nodes 3 --rate 20 --set snapshot_every=0")
        self.assertRegex(output, rf"changed entries from length .* at {self.place('// ADDS')}.*Start")
        self.assertNotIn("in Make", self.sim("skip"))

    def test_a_deadlock_names_the_holder_of_the_lock_with_its_source(self):
        output = self.sim("deadlock", "--faults none --nodes 3 --rate 200 --time-limit 2 --set snapshot_every=3")
        self.assertRegex(output, rf"No progress: .* waits at {self.place('// HOLDS')}.* while it holds a lock")
        for text in output, self.read("report.md"), self.read("report.html"):
            self.assertIn("- message // HOLDS", text)
        self.assertIn("a lock that the same task holds", self.sim("twice"))
        self.assertIn(f"in a deferred call after a panic at {self.place('// PANICS')}", self.sim("hides"))

    def test_an_exit_and_a_wrong_delivery_have_their_lines(self):
        self.assertRegex(self.sim("fatal"), rf"stack +{self.place('// EXITS')}")
        self.assertRegex(self.sim("cuts"), rf"log cut .* Log from length \d+ to length 0 at {self.place('// CUTS')}")
        self.assertRegex(self.sim("skip"), rf"(?s)delivered index 6 after index 4.*stack +{self.place('// DELIVERS')}")

    def test_a_crashed_node_has_not_received_what_it_did_not_read(self):
        self.sim("saves", "--faults none --nodes 5 --rate 5000 --concurrency 30 --time-limit 4 --set snapshot_every=0")
        crashed = next(check["node"] for check in json.loads(self.read("results.json"))["checks"]
                       if check["name"] == "no-crash")
        inputs = map(json.loads, self.read(f"nodes/{crashed}/input.jsonl").splitlines())
        peers = sum(line["src"].startswith("n") for line in inputs)
        logged = [message for message in map(json.loads, self.read("messages.jsonl").splitlines())
                  if message["to"] == crashed and "client" not in message]
        self.assertEqual(sum(message["fate"] == "arrived" for message in logged), peers)
        self.assertIn("nobody", {message["fate"] for message in logged})

    def test_an_outage_names_its_stage(self):
        output = self.sim("rejects")
        self.assertRegex(output, r"No progress: n\d rejects every append of leader n\d")
        self.assertRegex(output, rf'(?s)\d+ times .*"Success":false.*sent by .*{self.place("// REJECTS")}')
        self.assertRegex(output, rf"assigned next of n\d, which stayed at 1, at {self.place('rf.next[peer] = max')}")
        self.assertRegex(output, r"handled +\S+ s, n\d took the response of n\d as far as raft.go:\d+ in")
        self.assertRegex(output, rf"lowered +\S+ s: n\d changed commit from 0 to -1 at {self.place('// LOWERS')}")
        self.assertNotIn("a task waits", output)
        self.assertRegex(output, r'\d+ times .*"msg_id":(\d+)\b.*\n.*"in_reply_to":\1\b')
        self.assertIn("does not commit entries that a majority has acknowledged", self.sim("commit"))
        stored = json.loads(self.read("results.json"))["clues"][0]["lines"][1]
        self.assertIn(stored, self.squall(1, "report runs/latest"))


class OwnIndices(Case):
    """Entries carry their indices, and the leader repeats the entry at the position of each append."""

    CHANGES = {
        "\tCommand any\n}\n\n// saved": "\tCommand any\n\tIndex int\n}\n\n// saved",
        "Entry{rf.Term, command}": "Entry{rf.Term, command, rf.lastIndex() + 1}",
        "slices.Clone(rf.Log[previous-rf.First+1:])\n":
            "slices.Clone(rf.Log[previous-rf.First+1:])\n"
            "if previous > rf.First && len(entries) > 0 { entries = slices.Clone(rf.Log[previous-rf.First:]) }\n",
        "rf.matched(peer, args.PrevLogIndex+len(args.Entries))":
            "last := args.PrevLogIndex\n"
            "if len(args.Entries) > 0 { last = args.Entries[len(args.Entries)-1].Index }\nrf.matched(peer, last)",
        "\tfor offset, entry := range args.Entries {":
            'if os.Getenv("LAB_BUG") == "" && len(args.Entries) > 0 && args.Entries[0].Index == args.PrevLogIndex {\n'
            "args.Entries = args.Entries[1:] }\nfor offset, entry := range args.Entries {",
        '\t"slices"\n': '\t"os"\n\t"slices"\n',
    }

    def test_a_follower_must_store_each_entry_at_its_own_index(self):
        shutil.copytree(EXAMPLES / "lab", self.folder / "lab")
        source = self.folder / "lab/raft/raft.go"
        text = source.read_text()
        for old, new in self.CHANGES.items():
            self.assertEqual(text.count(old), 1, old)
            text = text.replace(old, new)
        source.write_text(text)
        build(self.folder / "lab", self.folder / "host")
        command = "sim --seed 1 --jobs 1 --search --seeds 5 --no-shrink --bin ./host"

        self.squall(0, command)
        self.environment["LAB_BUG"] = "by position"
        self.squall(1, command)
        self.assertIn("applied-hash", self.checks("invalid"))


class Assignments(unittest.TestCase):
    def marked(self, statement):
        """Replaces the additions by brackets with the variable and the peer."""
        text = report_assignments(f"func (l *Log) f() {{\n{statement}\n}}")
        self.assertEqual(text.count("\n"), statement.count("\n") + 2)
        text = re.sub(r"\{ var squallOld .*? \}; ", "<", text)
        text = re.sub(r'; if squalllab.Inspects \{ squalllab.Assigned\("(\w+)", "[\w.]+", ([\w.]+), .*?\) \} \}',
                      r"|\1 \2>", text)
        return text.split("\n", 1)[1][:-2]

    def test_a_statement_ends_where_go_ends_it(self):
        for before, after in [
                ("rf.currentTerm++ // }", "<rf.currentTerm++|term nil> // }"),
                ("rf.commitIndex = a +\n b; f()", "<rf.commitIndex = a +\n b|commit_index nil>; f()"),
                ('l.entries = append(l.entries, E{\n")",\n})',
                 '<l.entries = append(l.entries, E{\n")",\n})|log_end nil>'),
                ("l.data = l.data[i:]", "<l.data = l.data[i:]|log nil>"),
                ("if a { rf.log = nil }", "if a { <rf.log = nil|log nil> }"),
                ("rf.role = `a\n`", "<rf.role = `a\n`|role nil>"),
                ("rf.peers[i].next, x = 1, 2", "<rf.peers[i].next, x = 1, 2|next_index i>"),
                ("atomic.AddInt64(&rf.term, 1) // x", "<atomic.AddInt64(&rf.term, 1)|term nil> // x"),
                ("atomic.StoreInt32((*int32)(&rf.role), 1)", "<atomic.StoreInt32((*int32)(&rf.role), 1)|role nil>"),
                ("rf.match[i].Store(f(a))", "<rf.match[i].Store(f(a))|match_index i>"),
                ("rf.term, rf.votedFor = t, -1", "<<rf.term, rf.votedFor = t, -1|term nil>|vote nil>")]:
            self.assertEqual(self.marked(before), after)

    def test_other_code_is_unchanged(self):
        for code in ["reply.Term = 1", "rf.timer = t", "/*\nrf.log = nil\n*/", "s := `\nrf.log = nil\n`",
                     "return a &&\n rf.state == Leader", "rf.term, ok := f()", "for ; a; rf.lastApplied++ {}",
                     "if a &&\n rf.role.CompareAndSwap(0, 1) {\n}", "f(a,\n rf.term.Add(1),\n)", "rf.log.Add(e)"]:
            self.assertEqual(self.marked(code), code)
        others = "func (r *VoteReply) f() {\nr.Term = 1\n}\nfunc (r *Raft) g() {}\nfunc h(r *Args) {\nr.Term = 1\n}"
        self.assertEqual(report_assignments(others), others)


class Layouts(Case):
    def test_the_edition_of_2020_has_relative_imports_and_no_module(self):
        shutil.copytree(EXAMPLES / "lab", self.folder / "src", ignore=shutil.ignore_patterns("go.mod"))
        for file in self.folder.glob("src/*/*.go"):
            # Without a module, only a build constraint allows today's language.
            text = file.read_text().replace('"lab/labrpc"', '"../labrpc"')
            text = text.replace("SnapshotValid", "HasSnapshot")  # That edition had no interface for snapshots.
            file.write_text("//go:build go1.22\n\n" + re.sub(r"\bSave\(", "SaveStateAndSnapshot(", text))
        (self.folder / "src/time").mkdir()
        (self.folder / "src/time/unrelated.go").write_text("package time\n")
        build(self.folder, self.folder / "host")
        output = self.squall(0, "sim --seed 1 --nodes 3 --faults kill --rate 20 --time-limit 8 --bin ./host")
        self.assertIn("without snapshots, because ApplyMsg lacks SnapshotValid", output)
        self.assertNotIn("InstallSnapshot", self.read("nodes/1/input.jsonl") + self.read("nodes/1/output.jsonl"))

    def test_a_backup_at_the_top_is_not_the_solution(self):
        find_raft = runpy.run_path(str(ROOT / "hosts/mit-lab/build"))["find_raft"]
        shutil.copy(EXAMPLES / "lab/raft/raft.go", self.folder)
        self.assertEqual(find_raft(self.folder), self.folder)
        shutil.copytree(EXAMPLES / "lab/raft", self.folder / "src/raft1")
        self.assertEqual(find_raft(self.folder), self.folder / "src/raft1")

    def test_a_directory_without_a_solution_is_refused(self):
        self.assertIn("has the lab's `func Make", self.squall(3, "sim --seed 1 --system mit-lab --source ."))
        self.assertIn("with --source", self.squall(64, "sim --seed 1 --system mit-lab"))


if __name__ == "__main__":
    result = unittest.main(argv=sys.argv[:1] + sys.argv[2:], exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
