"""Reports of etcd's robustness tests are checked against etcd's specification: etcd_report_test.py SQUALL

The oracle is a second, naive implementation of the store, with a search through every order.
"""
import copy
import random
import unittest

from checked_files import SEED, CheckedFiles, sequential

EMPTY = {"revision": 1, "compacted": -1, "keys": {}, "leases": set(), "events": [], "past": {1: {}}}


def put(key, value, lease=0):
    return {"Type": "put-operation", "Put": {"Key": key, "Value": {"Value": value}, "LeaseID": lease}}


def delete(key):
    return {"Type": "delete-operation", "Delete": {"Key": key}}


def txn(*steps, conditions=(), otherwise=()):
    return {"Type": "txn", "Txn": {"Conditions": list(conditions), "OperationsOnSuccess": list(steps),
                                   "OperationsOnFailure": list(otherwise)}}


def get(start, end="", limit=0, revision=0):
    return {"Type": "range", "Range": {"Start": start, "End": end, "Limit": limit, "Revision": revision}}


def other(kind, **fields):
    return {"Type": kind, kind[0].upper() + kind[1:]: fields}


def listed(keys, options):
    names = [key for key in sorted(keys) if key == options["Start"] or options["Start"] <= key < options["End"]]
    return {"KVs": [{"Key": key, **keys[key][0]} for key in names[:options["Limit"] or None]], "Count": len(names)}


def change(state, key, value=None, lease=0):
    previous = state["keys"].pop(key, [None])[0]
    event = {"Type": "delete-operation", "Key": key, "Revision": state["revision"] + 1, "PrevValue": previous}
    if value is not None:
        event |= {"Type": "put-operation", "Value": value, "IsCreate": previous is None}
        state["keys"][key] = ({"Value": value, "ModRevision": event["Revision"],
                               "Version": previous["Version"] + 1 if previous else 1}, lease)
    state["events"] = [*state["events"], event]


def transact(state, request):
    def holds(condition):
        entry = state["keys"].get(condition["Key"], [{"ModRevision": 0, "Version": 0}])[0]
        return (entry["Version"] == condition["ExpectedVersion"] if condition.get("ExpectedVersion")
                else entry["ModRevision"] == condition.get("ExpectedRevision", 0))

    failed, results = not all(map(holds, request["Conditions"])), []
    for step in request["OperationsOnFailure" if failed else "OperationsOnSuccess"]:
        results.append({"Deleted": 0})
        if "Range" in step:
            results[-1] = listed(state["keys"], step["Range"])
        elif "Put" in step and step["Put"]["LeaseID"] in {0, *state["leases"]}:
            change(state, step["Put"]["Key"], step["Put"]["Value"], step["Put"]["LeaseID"])
        elif "Delete" in step and step["Delete"]["Key"] in state["keys"]:
            change(state, step["Delete"]["Key"])
            results[-1]["Deleted"] = 1
    return {"Txn": {"Failure": failed, "Results": results}}


def execute(before, request):
    """Returns the next state and the response."""
    state, response = {**before, "keys": dict(before["keys"])}, {}
    kind, fields = request["Type"], request[request["Type"][0].upper() + request["Type"][1:]]
    if fields.get("Revision", 0) > state["revision"]:
        return state, {"ClientError": "mvcc: required revision is a future revision"}
    if (kind == "compact" and fields["Revision"] <= state["compacted"]) or (
            kind == "range" and 0 < fields["Revision"] < state["compacted"]):
        return state, {"ClientError": "mvcc: required revision has been compacted"}
    if kind == "compact":
        return {**state, "compacted": fields["Revision"]}, {"Revision": -1}
    if kind == "range":
        response = {"Range": listed(state["past"][fields["Revision"] or state["revision"]], fields)}
    elif kind == "txn":
        response = transact(state, fields)
    elif kind == "leaseGrant":
        state["leases"] = state["leases"] | {fields["LeaseID"]}
    else:
        state["leases"] = state["leases"] - {fields["LeaseID"]}
        for key in sorted(key for key, (_, lease) in state["keys"].items() if lease == fields["LeaseID"]):
            change(state, key)
    if state["events"] is not before["events"]:
        state["revision"] += 1
        state["past"] = {**state["past"], state["revision"]: state["keys"]}
    return state, {**response, "Revision": state["revision"]}


def explains(state, calls, watched):
    """Tries every order. The watch began at revision 1, so it must have a prefix of the events."""
    answered = [call for call in calls if "Error" not in call["Output"]]
    last = watched[-1]["Revision"] if watched else 0
    if not answered and [event for event in state["events"] if event["Revision"] <= last] == watched:
        return True
    for call in calls:
        if all(earlier["Return"] >= call["Call"] for earlier in answered):
            after, response = execute(state, call["Input"])
            if ("Error" in call["Output"] or response == call["Output"]) and explains(
                    after, [rest for rest in calls if rest is not call], watched):
                return True
    return False


def any_request(chance, state, number):
    key, second = chance.sample("abc", 2)
    revision, lease = chance.randint(1, state["revision"] + 1), chance.randint(1, 2)
    condition = chance.choice([{"ExpectedRevision": revision}, {"ExpectedVersion": lease}, {}])
    return chance.choice([
        txn(put(key, str(number))), txn(put(key, "same")), txn(delete(key)), txn(put(key, str(number), lease)),
        txn(put(key, str(number)), delete(second), conditions=[{"Key": key, **condition}],
            otherwise=[{"Type": "range-operation", "Range": {"Start": key, "End": "", "Limit": 0}}]),
        get(key), get("a", "z", chance.choice([0, 2])), get("a", "z", revision=revision),
        other("leaseGrant", LeaseID=lease), other("leaseRevoke", LeaseID=lease), other("compact", Revision=revision)])


def correct_run(chance, size, errors):
    """Returns the overlapping calls of a correct store, and its events. Half of the failed calls take effect."""
    state, calls = EMPTY, sequential((get("a"), execute(EMPTY, get("a"))[1]))
    for number in range(1, size):
        request, failed, now = any_request(chance, state, number), chance.random() < errors, 100 + 10 * number
        after, response = execute(state, request)
        state = state if failed and chance.random() < 0.5 else after
        calls.append({"ClientId": number, "Input": request, "Call": now - chance.randrange(25),
                      "Output": {"Error": "timeout"} if failed else response, "Return": now + chance.randrange(25)})
    return calls, state["events"]


def damage(chance, forms):
    """Changes one number, flag or value."""
    def leaves(part):
        items = part.items() if isinstance(part, dict) else enumerate(part)
        return [leaf for name, child in items for leaf in (
            leaves(child) if isinstance(child, dict | list) else [(part, name)] if child is not None and name not in (
                "Type", "Error", "ClientError") and child != -1 else [])]

    if found := leaves(forms):
        part, name = chance.choice(found)
        value = part[name]
        part[name] = (not value if isinstance(value, bool) else value + "x" if isinstance(value, str)
                      else max(1, value + chance.choice([-1, 1])))


def report(calls, *responses, **request):
    watch = {"Request": {"Key": "", "WithPrefix": True, "WithPrevKV": True, "Revision": 1, **request},
             "Responses": list(responses)}
    return {"client-1/operations.json": calls, **({"client-2/watch.json": [watch]} if responses else {})}


def answered(*requests):
    state, calls = EMPTY, []
    for request in (get("a"), *requests):
        state, response = execute(state, request)
        calls.append((request, copy.deepcopy(response)))
    return sequential(*calls), state["events"]


class EtcdReports(CheckedFiles):
    def test_small_histories_agree_with_every_order(self):
        chance, reports, expected = random.Random(SEED), [], []
        for _ in range(400):
            calls, events = correct_run(chance, 8, 0.25)
            calls, events = copy.deepcopy(calls), copy.deepcopy(events if chance.random() < 0.5 else [])
            if chance.random() < 0.7:
                damage(chance, events if events and chance.random() < 0.5 else [call["Output"] for call in calls[1:]])
            reports.append(report(calls, *[{"Events": events}] * bool(events)))
            expected.append("valid" if explains(EMPTY, calls, events) else "invalid")
        self.assertGreater(min(map(expected.count, ("valid", "invalid"))), 80)
        for files, verdict, result in zip(reports, expected, self.check_all(reports), strict=True):
            self.assertEqual((result["verdict"], result["warnings"]), (verdict, []), (result, files))

    def test_a_long_history_with_many_errors_is_decided(self):
        calls, events = correct_run(random.Random(1), 1500, 0.05)
        self.expect("valid", report(calls, {"Events": events}))
        self.expect("valid", report(calls))
        self.expect("unknown", report(calls), "--steps", "1000", words="raise --steps")
        read = next(call for call in reversed(calls) if call["Output"].get("Range", {}).get("KVs"))
        read["Output"]["Range"]["KVs"][0] = {**read["Output"]["Range"]["KVs"][0], "ModRevision": 1}
        self.expect("invalid", report(calls))

    def test_revisions_are_global(self):
        for revision, words in ((2, "claimed-order"), (1, "claimed-order"), (4, "can have created revision 3")):
            calls, _ = answered(txn(put("a", "1")), txn(put("b", "2")))
            calls[2]["Output"]["Revision"] = revision
            self.expect("invalid", report(calls), words=words)

    def test_ranges_and_comparisons_are_exact(self):
        correct, _ = answered(txn(put("a", "1"), put("b", "2")), get("a", "z"),
                              txn(conditions=[{"Key": "a", "ExpectedRevision": 2}]))
        self.expect("valid", report(correct))
        calls = copy.deepcopy(correct)
        calls[2]["Output"]["Range"]["KVs"].reverse()
        self.expect("invalid", report(calls))
        correct[3]["Output"]["Txn"]["Failure"] = True
        result = self.expect("invalid", report(correct), words="json:4) failed, although its comparisons hold")
        self.assertEqual([line.split()[0] for line in result["details"]], ["#2..#3", "#6..#7"])

    def test_each_guarantee_of_a_watch(self):
        calls, (a, b, c, d) = answered(txn(put("a", "1"), put("b", "2")), txn(delete("a")), txn(put("b", "3")))

        def progress(revision):
            return {"IsProgressNotify": True, "Revision": revision}

        for words, request, *responses in (
                ("", {}, [a, b], progress(2), [c, d], progress(4)), ("", {"Revision": 0}, [c]),
                ("", {"Key": "b", "WithPrefix": False}, [b, d]), ("", {}, [a, b, {**c, "PrevValue": None}]),
                ("skipped the deletion", {}, [a, b, d]), ("skipped the creation", {}, [c]),
                ("skipped the update", {}, [a, b, c], progress(4)), ("after an event", {}, [a, b, d, c]),
                ("twice", {}, [a, b, b]), ("apart from", {}, [a], [b]), ("does not select", {"Key": "b"}, [a, b]),
                ("after announcing", {}, [a, b], progress(3), [c]),
                ("announced revision 2", {}, [a, b, c], progress(2)),
                ("before its start", {"Revision": 3}, [a, b, c]), ("instead of", {}, [a, {**b, "IsCreate": False}]),
                ("previous value", {}, [a, b, {**c, "PrevValue": d["PrevValue"]}]),
                ("no request can have created revision 5", {}, [a, b, c, d, {**d, "Revision": 5}])):
            with self.subTest(words):
                files = report(calls, *({"Events": one} if isinstance(one, list) else one for one in responses),
                               **request)
                result = self.expect("invalid" if words else "valid", files, words=words)
                self.assertEqual(result["check"], "watch" if words else "linearizable")
        ignored = self.expect("valid", report(calls, {"Events": [c]}), "--ignore-check", "watch")
        self.assertEqual(ignored["ignored_violations"], ["watch"])

    def test_a_report_from_before_is_create(self) -> None:
        calls, _ = answered(txn(put("a", "1")))
        old = {"Type": "put-operation", "Key": "a", "Value": {"Value": "1", "Hash": 0}, "Revision": 2}
        self.assertIn("IsCreate", self.expect("valid", report(calls, {"Events": [old]}))["interpretation"])
        for wrong in ({"IsCreate": False}, {"Value": {"Value": "1"}}, {"Key": "b"}):
            self.expect("invalid", report(calls, {"Events": [old | wrong]}), words="instead of the creation")

    def test_an_empty_file_withholds_the_verdict(self) -> None:
        for name in ("operations.json", "watch.json"):
            self.expect("unknown", report(answered()[0]) | {f"client-3/{name}": ""}, words=f"{name}: the file is empty")

    def test_a_store_that_did_not_begin_empty_is_unknown(self):
        calls = sequential((txn(put("a", "1")), {"Txn": {"Results": [{}]}, "Revision": 50}))
        self.expect("unknown", report(calls), words="began empty")
        earlier = {"KVs": [{"Key": "a", "Value": {"Value": "1"}, "ModRevision": 2}]}
        for found in ({}, earlier):
            self.expect("unknown", report(sequential((get("a"), {"Range": found, "Revision": 2}))), words="began empty")

    def test_a_watch_counts_whatever_else_is_wrong(self):
        calls, (event, _) = answered(txn(put("a", "1")), txn(put("b", "2")))
        name = self.write(report(calls, {"Events": [event]}))
        self.assertEqual(self.squall("check", f"{name}/client-1/operations.json").returncode, 2)
        calls[2]["Output"]["Revision"] = 2
        self.expect("invalid", report(calls, {"Events": [event, event]}), "--ignore-check", "claimed-order",
                    words="twice")

    def test_unusual_revisions(self):
        calls, _ = answered(txn(put("a", "1")), get("a"))
        calls[1]["Output"] = {"Error": "timeout"}
        calls[2]["Input"]["Range"]["Revision"] = -1
        del calls[2]["Output"]["Revision"]
        self.expect("valid", report(calls))
        calls[2]["Output"]["Revision"] = 10**9
        self.expect("invalid", report(calls), "--bytes", "100000")
        calls[2]["Output"] |= {"Revision": 2, "Range": {"KVs": [], "Count": 0}}
        self.expect("invalid", report(calls))


if __name__ == "__main__":
    unittest.main()
