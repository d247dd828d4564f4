"""No verdict of `squall check` rests on a guess about the fields of a file: imports_test.py SQUALL"""
import itertools
import json
import random
import re
import shlex
import sys
import unittest
from collections.abc import Iterable, Iterator
from pathlib import Path

from checked_files import SEED, CheckedFiles, edn, sequential

ROOT = Path(__file__).resolve().parents[3]
REGISTER = f"{sys.executable} -S {Path(__file__).with_name('register_model.py')}"
LOCK = f"{sys.executable} -S {ROOT / 'scripts/examples/reentrant_lock.py'}"


def one_struct(op, ok=True, returned="", **fields):
    return {"Op": op, "Key": "a", "Value": "", "From": "", "To": "", **fields}, {"Value": returned, "Ok": ok}


def lab(op, value="", version=0, returned=("", 0), error="OK"):
    return ({"Op": op, "Key": "k", "Value": value, "Version": version},
            {"Value": returned[0], "Version": returned[1], "Err": error})


class GoStructs(CheckedFiles):
    def mapping(self, text):
        return "--mapping", self.write(text)

    def test_an_unset_field_does_not_replace_the_value(self):
        calls = one_struct("put", Value="x"), one_struct("cas", From="x", To="y")
        result = self.expect("valid", sequential(*calls, one_struct("get", returned="y")))
        self.assertEqual(result["warnings"], [])
        self.assertIn("put is write(Key, Value) -> (Ok)", result["interpretation"])
        self.expect("invalid", sequential(calls[0], one_struct("get")))

    def test_a_cas_may_write_zero(self):
        cas = {"Op": "cas", "From": 1, "To": 0, "Value": 0}
        for verdict, value in (("valid", 0), ("unknown", 1)):
            self.expect(verdict, sequential(({"Op": "put", "Value": 1}, {}), ({**cas, "Value": value}, True),
                                            ({"Op": "get"}, 0)))

    def test_a_value_that_the_guessed_operation_lacks_withholds_the_verdict(self):
        def history(read):
            return sequential(({"Op": 0, "Value": "x"}, {}), ({"Op": 0, "Value": "y"}, {}),
                              ({"Op": 1, "Value": ""}, {"Value": read}))

        self.expect("unknown", history("x"), words='"Input.Value" is not used')
        swapped = self.mapping('[ops]\n0 = "put"\n1 = "get"\n')
        self.expect("invalid", history("x"), *swapped)
        self.expect("valid", history("y"), *swapped)

    def test_a_mapping_names_or_ignores_a_field(self):
        def history(timeout):
            return sequential(({"Op": "put", "Value": "x"}, {"Timeout": False}),
                              ({"Op": "get"}, {"Value": "", "Timeout": timeout}))

        self.expect("unknown", history(True), words='h1:2: the field "Output.Timeout"')
        self.expect("valid", history(True), *self.mapping('output.unknown = "Timeout"'))
        self.expect("invalid", history(True), *self.mapping('ignore = ["Output.Timeout"]'))
        self.assertIn("Output.Timeout", self.expect("invalid", history(False))["warnings"][0])

    def test_other_names_need_a_mapping(self):
        def history(read):
            return sequential(({"Writes": True, "Arg": 7}, {"Res": 0}), ({"Writes": False, "Arg": 0}, {"Res": read}))

        mapping = self.mapping('ops = {true = "put", false = "get"}\ninput = {op = "Writes", value = "Arg"}\n'
                               'output.value = "Res"')
        self.expect(None, history(7), words="--mapping")
        self.expect("valid", history(7), *mapping)
        self.expect("invalid", history(8), *mapping)
        self.expect("unknown", sequential(({"Writes": True, "Arg": 7}, {"Res": 5})), *mapping, words="Output.Res")

    def test_a_wrong_mapping_is_refused(self):
        history = sequential(one_struct("put", Value="x"))
        self.expect(None, history, *self.mapping('input.key = "Kye"'), words='no operation has the field "Kye"')
        self.expect(None, history, *self.mapping('input.op = "Po"'), words='lacks the field "Po"')
        self.expect(None, edn((0, "read", "nil", "nil")), *self.mapping('input.key = "k"'), words="porcupine-json")
        for text, problem in (('input.kye = "Key"', ":1:7"), ('ops.0 = "fetch"', "must be get")):
            done = self.squall("check", self.write(history), *self.mapping(text))
            self.assertEqual(done.returncode, 64)
            self.assertIn(problem, done.stderr)

    def test_an_ambiguous_ok_withholds_only_the_verdict_that_depends_on_it(self):
        lost = sequential(one_struct("put", False, Value="x"), one_struct("get", False))
        self.expect("unknown", lost, words="false Ok")
        self.expect("invalid", lost, *self.mapping('output.applied = "Ok"'))
        self.expect("valid", lost, *self.mapping('output.ok = "Ok"'))
        absent = [one_struct("put", Value="x"), one_struct("get", returned="x"), one_struct("get", False)]
        self.expect("unknown", sequential(*absent), words="false Ok")
        self.expect("invalid", sequential(*absent), *self.mapping('output.exists = "Ok"'))
        self.expect("valid", sequential(*absent), *self.mapping('output.ok = "Ok"'))
        self.expect("valid", sequential(absent[2], *absent[:2]))

    def test_the_response_to_a_write_is_not_dropped(self):
        for output, verdict in (("timeout", "unknown"), ({"Value": "old"}, "unknown"), ("OK", "valid"),
                                ({"Value": "x"}, "valid"), (None, "valid"), (True, "valid")):
            self.expect(verdict, sequential(({"Op": "put", "Value": "x"}, output), ({"Op": "get"}, "x")))


class VersionedRegisters(CheckedFiles):
    def test_the_puts_of_the_labs_are_conditional(self):
        first = lab(1, "a")
        for verdict, *calls in (("valid", lab(1, "b", 1), lab(0, returned=("b", 2))),
                                ("invalid", lab(1, "b", 0)),
                                ("valid", lab(1, "b", 0, error="ErrVersion"), lab(0, returned=("a", 1))),
                                ("invalid", lab(1, "b", 1, error="ErrVersion")),
                                ("invalid", lab(1, "b", 0, error="ErrVersion"), lab(0, returned=("b", 2))),
                                ("valid", lab(1, "b", 1, error="ErrMaybe"), lab(0, returned=("b", 2))),
                                ("valid", lab(1, "b", 1, error="ErrMaybe"), lab(0, returned=("a", 1))),
                                ("invalid", lab(0, returned=("a", 2))),
                                ("invalid", lab(1, "b", 5, error="ErrNoKey")),
                                ("invalid", lab(0, error="ErrNoKey"))):
            result = self.expect(verdict, sequential(lab(0, error="ErrNoKey"), first, *calls))
            self.assertEqual((result["model"], result["warnings"]), ("versioned-register", []))

    def test_a_history_of_the_labs_survives_a_lost_response_and_a_conversion(self):
        for verdict, version in (("valid", 1), ("invalid", 2)):
            lost, read = sequential(lab(1, "a"), lab(0, returned=("a", version)))
            history = [{**lost, "Output": None, "Return": -1}, read]
            self.expect(verdict, history)
            self.expect(verdict, self.squall("convert", self.write(history), "--to", "jsonl").stdout)

    def test_another_version_field_is_not_guessed(self):
        self.expect("unknown", sequential(({"Op": "put", "Value": "a", "Version": 5}, {})), words="Input.Version")

    def test_jepsens_pairs_with_and_without_keys(self):
        for wrap in ("[0 {}]", "{}"):
            for verdict, cas, read in (("valid", 2, "[2 4]"), ("invalid", 3, "[3 4]"), ("invalid", 2, "[1 3]"),
                                       ("invalid", 2, "[1 4]"), ("invalid", 2, "[nil nil]")):
                calls = (("write", "[nil 3]", "[1 3]"), ("cas", "[nil [3 4]]", f"[{cas} [3 4]]"),
                         ("read", "[nil nil]", read))
                result = self.expect(verdict, edn(*((0, f, wrap.format(a), wrap.format(b)) for f, a, b in calls)))
                self.assertEqual((result["model"], result["warnings"]), ("versioned-register", []))

    def test_a_value_that_only_a_completion_has_is_no_violation(self):
        self.expect("unknown", edn((0, "write", 1, "[5 1]"), (0, "read", "nil", "[5 1]")), words="h1:2: a read")
        self.expect("invalid", edn((0, "write", 1, "[5 1]"), (0, "read", "nil", 2)))

    def test_a_delete_that_applied_twice_is_described_as_such(self):
        events = [{"type": "invoke", "f": "write", "value": 1}, {"type": "ok"},
                  *[{"type": "invoke", "f": "delete"}, {"type": "ok", "applied": True}] * 2]
        history = [{"squall_history": 1}, *({"index": i, "time": i, "client": 0, **e} for i, e in enumerate(events))]
        result = self.expect("invalid", history, words="delete (#4) applied")
        self.assertIn("then #4 is not possible in the state nil", result["details"])


class UnknownNames(CheckedFiles):
    """Adds a field, column or file with a random name at every place of a valid input."""

    def setUp(self):
        super().setUp()
        self.chance = random.Random(SEED)

    def name(self):
        return "zq" + "".join(self.chance.choices("abcdefghijklmnopqrstuvwxyz", k=self.chance.randint(1, 8)))

    def with_member(self, forms: list) -> Iterator[tuple[str, list]]:
        def objects(part):
            children = part.values() if isinstance(part, dict) else part if isinstance(part, list) else ()
            return [part] * isinstance(part, dict) + [found for child in children for found in objects(child)]

        for place, value in itertools.product(range(len(objects(forms))), (1, "text", True, [1], {"a": 2})):
            name, spoiled = self.name(), json.loads(json.dumps(forms))
            objects(spoiled)[place][name] = value
            yield name, spoiled

    def with_text(self, text: str, places: str, *additions: str) -> Iterator[tuple[str, str]]:
        """Inserts each addition, with a name in place of NAME, before each match of `places`."""
        for place, addition in itertools.product(re.finditer(places, text), additions):
            name = self.name()
            yield name, text[:place.start()] + addition.replace("NAME", name) + text[place.start():]

    def with_file(self, files: dict, *paths: str) -> Iterator[tuple[str, dict]]:
        for path in paths:
            name = self.name()
            yield name, {**files, path.replace("NAME", name): ""}

    def expect_reported(self, valid: object, spoiled: Iterable[tuple], verdict: str | None, words: str = "") -> None:
        """A message must have `words`, or else the added name."""
        names, inputs = zip(*spoiled, strict=True)
        original, *results = self.check_all([valid, *inputs])
        self.assertEqual((original["verdict"], original["warnings"]), ("valid", []), original)
        for name, result in zip(names, results, strict=True):
            self.assertIn(words or name, " ".join(result["warnings"]) + result.get("error", ""), result)
            self.assertEqual(result["verdict"], verdict, result)

    def test_fields_of_jepsen_are_reported(self) -> None:
        register = edn((0, "write", 1, 1), (1, "read", "nil", 1))
        steps = edn((0, "txn", "[[:w 1 1]]", "[[:w 1 1]] :position {:term 1, :index 2}"),
                    (0, "txn", "[[:r 1 nil]]", "[[:r 1 1]] :position {:term 1, :index 3}"))
        for text in (register, f"[{register.strip()}]", register.replace("{", "#jepsen.history.Op{"), steps,
                     steps.replace(":process 0,", ""),
                     edn((0, "put", '"a" :key "k"', '"a" :key "k"'), (1, "get", 'nil :key "k"', '"a" :key "k"'))):
            self.expect_reported(text, self.with_text(text, "(?<={)|:value|}", " :NAME 1 ", " :NAME [:a] "), "valid")
        for fields in ({"f": "read", "value": None}, {"value": [["r", 1, None]], "position": {"index": 1}}):
            events = [{"process": 0, "type": kind, **fields} for kind in ("invoke", "ok")]
            self.expect_reported(events, self.with_member(events), "valid")

    def test_fields_of_squall_are_reported(self) -> None:
        fault = {"id": 1, "name": "power", "phase": "begin", "detail": "", "targets": [{"node": 1, "role": "leader"}],
                 "lost": [{"node": 1, "file": "log", "kind": "tail", "ranges": [[0, 1]]}]}
        events = [{"type": "fault", "fault": fault}, {"type": "note", "text": "a"}]
        for client, outcome in enumerate(({"type": "ok", "position": {"term": 1, "index": 1}}, {"type": "fail"},
                                          {"type": "info", "error": "timeout"})):
            events += [{"client": client, "type": "invoke", "f": "read"}, {"client": client, **outcome}]
        history = [{"squall_history": 1}, *({"index": i, "time": i, **event} for i, event in enumerate(events))]
        self.expect_reported(history, self.with_member(history), "valid")
        fault["effect"] = {self.name(): 1}  # The format leaves the names of these counters open.
        self.assertEqual(self.expect("valid", history)["warnings"], [])

    def test_fields_of_a_hist_header_are_reported(self) -> None:
        for initial in ("0", "", "a b", '"a b=c"', "[1 2]"):
            text = f"#hist-v1 model=cas init={initial}\nI\t0\tread\tk\nO\t0\tread\tk\t{initial}\n"
            self.expect_reported(text, self.with_text(text, " init|\nI", " NAME=1", "\ta=1 NAME=b"), "unknown")
            self.expect("valid", text.replace("\n", " seed=1\n", 1), "--mapping", self.write('ignore = ["seed"]'))
        text = "#hist-v1 model=kv init=a b\nI\t0\tput\tk\tc\nO\t0\tput\tk\nI\t0\tget\tk\nO\t0\tget\tk\tc\n"
        self.expect_reported(text, self.with_text(text, "(?<=a b)", " NAME=1"), "valid")

    def test_a_field_in_place_of_the_value_withholds_the_verdict(self):
        misnamed = edn((0, "write", 1, 1), (1, "read", "nil", 2)).replace(":value 2", ":result 2")
        self.expect("unknown", misnamed, words='"result" is not used')
        self.expect("unknown", misnamed, "--consistency-model", "sequential")
        self.expect("unknown", edn((0, "txn", "[[:r 1 nil]]", "[[:r 1 5]]")).replace(":value", ":steps"), words="steps")

    def test_a_lock_needs_no_value(self):
        self.expect("invalid", edn((0, "acquire", 1, 1), (1, "acquire", 1, 1)).replace(":value", ":thread"))

    def test_further_columns_are_reported(self) -> None:
        lines = ("invoke write :a", "ok write :a", "invoke write 1", "fail write 1 :busy", "invoke read nil",
                 "ok read :a", "invoke write 2", "info write 2 :timeout")
        for logger in ("", "INFO jepsen.util - "):
            text = "".join(logger + "0\t:" + line.replace(" ", " :", 1).replace(" ", "\t") + "\n" for line in lines)
            self.expect_reported(text, self.with_text(text, "\n", "\tNAME", "\t:NAME"), "valid", 'field "column')
        text = "#hist-v1 model=cas init=nil\nI\t0\twrite\tk\t1\nO\t0\twrite\tk\t1\nI\t0\tread\tk\nO\t0\tread\tk\t1\n"
        self.expect_reported(text, self.with_text(text, "(?<=1)\n", "\tNAME"), "unknown", '"column b"')
        self.expect_reported(text, self.with_text(text, "(?<=1)\n", "\t\tNAME"), None, "more than 6 columns")

    def test_fields_of_go_structs_withhold_the_verdict(self) -> None:
        for history in (sequential(one_struct("put", Value="x"), one_struct("cas", From="x", To="y"),
                                   one_struct("get", returned="y")),
                        sequential(lab(1, "a"), lab(0, returned=("a", 1)))):
            self.expect_reported(history, self.with_member(history), "unknown")

    def test_fields_and_files_of_an_etcd_report_withhold_the_verdict(self):
        entry = {"Key": "a", "Value": {"Value": "1"}, "ModRevision": 2, "Version": 1}
        put = {"Type": "put-operation", "Put": {"Key": "a", "Value": {"Value": "1"}}}
        steps = [put, {"Type": "range-operation", "Range": {"Start": "a"}}]
        delete = {"Type": "delete-operation", "Delete": {"Key": "a"}}
        events = [{"Type": "put-operation", "Key": "a", "Value": {"Value": "1"}, "Revision": 2, "IsCreate": True},
                  {"Type": "delete-operation", "Key": "a", "Revision": 3,
                   "PrevValue": {"Value": {"Value": "1"}, "ModRevision": 2, "Version": 1}}]
        report = {"client-1/operations.json": sequential(
            ({"Type": "txn", "Txn": {"Conditions": [{"Key": "a"}], "OperationsOnSuccess": steps,
                                     "OperationsOnFailure": [delete]}},
             {"Txn": {"Results": [{}, {"KVs": [entry]}]}, "Revision": 2}),
            ({"Type": "range", "Range": {"Start": "a"}}, {"Range": {"KVs": [entry]}, "Revision": 2}),
            ({"Type": "leaseGrant", "LeaseGrant": {"LeaseID": 1}}, {"LeaseGrant": {}, "Revision": 2}),
            ({"Type": "leaseRevoke", "LeaseRevoke": {"LeaseID": 1}}, {"LeaseRevoke": {}, "Revision": 2}),
            ({"Type": "compact", "Compact": {"Revision": 1}}, {"Compact": {}, "Revision": -1}),
            ({"Type": "defragment", "Defragment": {}}, {"Defragment": {}, "Revision": -1}),
            ({"Type": "txn", "Txn": {"OperationsOnSuccess": [delete]}}, {"Error": "timeout"})),
            "client-2/watch.json": [{"Request": {"Key": "a", "WithPrevKV": True}, "Responses": [{"Events": events}]}]}
        for file, forms in report.items():
            spoiled = ((name, {**report, file: changed}) for name, changed in self.with_member(forms))
            self.expect_reported(report, spoiled, "unknown")
        report |= {"history.html": "", "traffic.json": "{}", "server-1/member": ""}
        self.expect_reported(report, self.with_file(report, "client-1/NAME", "client-3/NAME/a", "NAME.json"), "unknown")
        self.expect_reported(report, self.with_file(report, "NAME", "NAME/operations.json"), "valid")
        events[1]["Value"] = {self.name(): 1}  # A deletion uses no value, so all of it is reported.
        self.expect("unknown", report, words='"Responses.Events.Value" is not used')

    def test_files_beside_a_history_are_reported(self):
        lines = "0\t:invoke\t:read\tnil\n0\t:ok\t:read\tnil\n"
        for name, text in (("history.edn", edn((0, "read", "nil", "nil"))), ("history.txt", lines),
                           ("jepsen.log", lines.replace("0", "INFO jepsen.util - 0")),
                           ("history.jsonl", self.squall("convert", self.write(lines), "--to", "jsonl").stdout)):
            test = {name: text, "results.edn": "", "n1/etcd.log": "", "rate.png": ""}
            self.expect_reported(test, self.with_file(test, "NAME", "NAME.edn", "NAME.jsonl", "NAME.txt"), "valid")

    def test_the_number_of_warnings_is_bounded(self):
        fields = {f"F{i}": 1 for i in range(1000)}
        result = self.expect("unknown", sequential(({"Op": "get", **fields}, {})))
        self.assertEqual(len(result["warnings"]), 21)


class Pages(CheckedFiles):
    def test_the_command_on_the_page_repeats_the_check(self) -> None:
        register = edn((0, "read", "nil", 7))
        for history, flags in (
                (register, []),
                ({"history.edn": register}, ["--model-program", REGISTER]),
                (sequential(({"Op": "get"}, {"Res": "x"})), ["--mapping", self.write('output.value = "Res"')]),
                (register, ["--model", "register", "--format", "jepsen-edn", "--failed-cas", "strict", "--keyed", "no",
                            "--init", '"a b"', "--allow-negative-balances", "--engine", "search", "--time", "300",
                            "--steps", "9000", "--bytes", "9000000", "--ignore-check", "claimed-order"])):
            file = self.expect("invalid", history, *flags, "--jobs", "1", "--html", "page.html")["file"]
            command = re.findall(r'"[^"]*squall check (?:[^"\\]|\\.)*"', (self.folder / "page.html").read_text())[0]
            words = shlex.split(json.loads(command))[1:]
            self.assertEqual(words, ["check", *flags, file.split("/")[0]])
            self.assertEqual(self.squall(*words).returncode, 1)


class Jobs(CheckedFiles):
    def test_uneven_batches_and_long_results_arrive_in_order(self) -> None:
        value = json.dumps("x" * 60)
        long = edn(*[(0, "write", value, "nil")] * 150, (0, "write", 2, 2), (0, "read", "nil", value))
        short = edn((0, "read", "nil", "nil"))
        for jobs in (1, 2, 4):
            results = self.check_all([long, short] * 2 + [long], "--jobs", jobs)
            self.assertEqual([result["verdict"] for result in results], ["invalid", "valid"] * 2 + ["invalid"])
            self.assertGreater(len("".join(results[-1]["details"])), 8192)  # This exceeds one read of the pipe.


class ModelPrograms(CheckedFiles):
    def program(self, body):
        """`body` is an expression of the request `r`, which gives the response."""
        script = self.write(f"import json, sys\nfor line in sys.stdin:\n r = json.loads(line)\n"
                            f" print(json.dumps({body}), flush=True)\n")
        return "--model-program", f"{sys.executable} -S {script}"

    def test_the_example_tells_the_clients_apart(self):
        def history(*calls):
            return edn(*((process, function, "nil", "nil") for process, function in calls))

        twice = (0, "acquire"), (0, "acquire"), (0, "release")
        self.expect("valid", history(*twice, (0, "release"), (1, "acquire")), "--model-program", LOCK)
        result = self.expect("invalid", history(*twice, (1, "acquire")), "--model-program", LOCK,
                             "--html", "page.html", words="c1's acquire (#6) succeeded")
        self.assertIn('then #6 is not possible in the state [["count", 1], ["holder", 0]]', result["details"])
        self.assertIn("holder", (self.folder / "page.html").read_text())
        self.expect("invalid", history((0, "acquire"), (1, "release")), "--model-program", LOCK)

    def test_a_register_agrees_with_the_built_in_model(self):
        chance, histories = random.Random(SEED), []
        for _ in range(30):
            calls = [chance.choice([("write", n, n), ("read", "nil", n), ("cas", f"[{n} {3 - n}]", f"[{n} {3 - n}]")])
                     for n in chance.choices([1, 2], k=5)]
            events = [edn((i, *call, chance.choice(["ok", "ok", "info", "fail"]))).splitlines(keepends=True)
                      for i, call in enumerate(calls)]
            order = chance.sample(list(range(5)) * 2, 10)
            histories.append("".join(events[i].pop(0) for i in order))
        expected = [result["verdict"] for result in self.check_all(histories, "--model", "cas-register")]
        self.assertEqual(set(expected), {"valid", "invalid"})
        self.assertEqual([result["verdict"] for result in self.check_all(histories, "--model-program", REGISTER)],
                         expected)

    def test_the_initial_state_is_never_replaced(self):
        self.expect("invalid", edn((0, "read", "nil", 0), (0, "write", 1, 1)), "--model-program", REGISTER)

    def test_overlapping_operations_keep_their_client(self):
        seven = self.program('{"state": 0, "features": ["client"]} if r["type"] == "init" else '
                             '{"states": [0] * (r["op"]["client"] == 7)}')
        for verdict, client in (("valid", 7), ("invalid", 8)):
            self.expect(verdict, [{"ClientId": one, "Input": 1, "Call": 1, "Return": 2} for one in (7, client)], *seven)

    def test_a_step_may_have_several_results(self):
        coin = self.program('{"state": 0} if r["type"] == "init" else {"states": [r["state"] + 1, r["state"] + 2] '
                            'if r["op"]["f"] == "bump" else [r["state"]] * (r["state"] == r["op"]["output"])}')
        for verdict, first, second in (("valid", 1, 3), ("valid", 2, 3), ("invalid", 1, 4), ("invalid", 3, 4)):
            self.expect(verdict, edn((0, "bump", "nil", "nil"), (0, "see", "nil", first),
                                     (0, "bump", "nil", "nil"), (0, "see", "nil", second)), *coin)

    def test_structs_arrive_as_written_and_can_be_partitioned(self):
        flags = self.program('{"state": None, "features": ["partition"]} if r["type"] == "init" else '
                             '{"key": r["op"]["input"]["Shard"]} if r["type"] == "partition" else '
                             '{"states": [r["op"]["input"]["New"]] * (r["state"] == r["op"]["output"]["Old"])}')

        def history(old):
            return sequential(({"Shard": 1, "New": True}, {"Old": None}), ({"Shard": 2, "New": 0.5}, {"Old": None}),
                              ({"Shard": 1, "New": {}}, {"Old": old}))

        self.assertEqual(self.expect("valid", history(True), *flags)["keys"], 2)
        self.expect("invalid", history("true"), *flags)

    def test_a_partition_can_join_keys(self):
        joined = self.program('{"state": [], "features": ["partition"]} if r["type"] == "init" else {"key": 0} '
                              'if r["type"] == "partition" else {"states": [r["state"] + [r["op"]["key"]]] * '
                              '(len(set(r["state"])) == r["op"]["output"])}')
        for verdict, count in (("valid", 1), ("invalid", 0)):
            self.expect(verdict, edn((0, "add", 'nil :key "a"', 0), (0, "add", 'nil :key "b"', count)), *joined)

    def test_a_broken_program_gives_no_verdict(self):
        history = edn((0, "read", "nil", 1))
        start = '{"state": 0, "features": ["read_only"]} if r["type"] == "init" else '
        for body, words in (("sys.exit()", "exited without a response"), ("[]", 'a JSON object with "state"'),
                            (start + '{"error": "no such function"}', "no such function"),
                            (start + '{"read_only": False, "states": 1}', "a list"),
                            (start + '{"read_only": True, "states": [5]}', "read-only"),
                            ('{"state": 0, "features": ["keys"]}', '"keys"')):
            self.expect(None, history, *self.program(body), words=words)
        self.expect(None, history, "--model-program", "./absent", words="exited")
        refused = self.squall("check", self.write(history), "--model-program", LOCK, "--init", "0")
        self.assertEqual(refused.returncode, 64)

    def test_the_memory_of_a_program_model_is_bounded(self):
        large = self.program('{"state": 0} if r["type"] == "init" else {"states": ["x" * 200000]}')
        self.expect("unknown", edn((0, "grow", 1, 1)), *large, "--bytes", "100000", words="memory")
        self.assertEqual(json.loads(self.squall("check", "--json", "h2", *large).stdout)["verdict"], "valid")


if __name__ == "__main__":
    unittest.main()
