#!/usr/bin/python3 -IB
"""A Maelstrom lin-kv server of one node, which leaves durability to a storage engine.

Usage: server.py sqlite-journal|sqlite-wal|leveldb|lmdb|lmdb-writemap sync|nosync
"""

import importlib
import json
import os
import sys


class Sqlite:
    def __init__(self, directory, sync, mode):
        self.db = importlib.import_module("sqlite3").connect(f"{directory}/store.db", isolation_level=None)
        # Deleting the rollback journal commits. Only EXTRA syncs the directory after that.
        self.db.execute(f"PRAGMA synchronous = {'EXTRA' if sync else 'OFF'}")
        if self.db.execute(f"PRAGMA journal_mode = {mode}").fetchone() != (mode,):
            sys.exit(f"SQLite refuses the journal mode {mode}")
        self.db.execute("CREATE TABLE IF NOT EXISTS store (key BLOB PRIMARY KEY, value BLOB) WITHOUT ROWID")

    def get(self, key):
        rows = self.db.execute("SELECT value FROM store WHERE key = ?", (key,)).fetchall()
        return rows[0][0] if rows else None

    def put(self, key, value):
        self.db.execute("REPLACE INTO store VALUES (?, ?)", (key, value))


class Leveldb:
    def __init__(self, directory, sync):
        self.db = importlib.import_module("plyvel").DB(directory, create_if_missing=True)
        self.sync = sync

    def get(self, key):
        return self.db.get(key)

    def put(self, key, value):
        self.db.put(key, value, sync=self.sync)


class Lmdb:
    def __init__(self, directory, sync, writemap):
        lmdb = importlib.import_module("lmdb")
        path = f"{directory}/store.mdb"
        if sync and not os.path.exists(path):
            self.create(lmdb, path)
        self.db = lmdb.open(path, subdir=False, map_size=1 << 20, sync=sync, writemap=writemap)

    @staticmethod
    def create(lmdb, path):
        """LMDB syncs neither the header nor the name of a new file, and refuses to open a torn header."""
        draft = f"{path}.new"
        os.close(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644))
        with lmdb.open(draft, subdir=False, lock=False, map_size=1 << 20) as db:
            db.sync(True)
        os.rename(draft, path)
        directory = os.open(os.path.dirname(path), os.O_RDONLY)
        os.fsync(directory)
        os.close(directory)

    def get(self, key):
        with self.db.begin() as transaction:
            return transaction.get(key)

    def put(self, key, value):
        with self.db.begin(write=True) as transaction:
            transaction.put(key, value)


ENGINES = {
    "sqlite-journal": lambda directory, sync: Sqlite(directory, sync, "delete"),
    "sqlite-wal": lambda directory, sync: Sqlite(directory, sync, "wal"),
    "leveldb": Leveldb,
    "lmdb": lambda directory, sync: Lmdb(directory, sync, False),
    "lmdb-writemap": lambda directory, sync: Lmdb(directory, sync, True),
}


def encode(value):
    return json.dumps(value).encode()


def answer(store, request):
    kind = request["type"]
    if kind == "init":
        return {"type": "init_ok"}
    if kind not in ("read", "write", "cas"):
        return {"type": "error", "code": 10}
    key = encode(request["key"])
    if kind != "write":
        stored = store.get(key)
        if stored is None:
            return {"type": "error", "code": 20}
        if kind == "read":
            return {"type": "read_ok", "value": json.loads(stored)}
        if stored != encode(request["from"]):
            return {"type": "error", "code": 22}
    store.put(key, encode(request["value" if kind == "write" else "to"]))
    return {"type": f"{kind}_ok"}


def main(engine, durability):
    store = ENGINES[engine](os.environ["SQUALL_DATA_DIR"], {"sync": True, "nosync": False}[durability])
    for message in map(json.loads, sys.stdin):
        body = answer(store, message["body"]) | {"in_reply_to": message["body"]["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
