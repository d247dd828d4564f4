"""Turns LLVM's coverage mapping of a Rust program into a table, from which the program itself writes LCOV.

LLVM's tools would read the whole mapping again after each run, which takes longer than the run.

The table is LCOV whose counts are formulas: `DA:7,+3-4|+9` stands for the larger of two sums, counter 3 minus
counter 4, and counter 9. It is appended to the program, before its size in eight bytes. rust/src/coverage.rs reads it.
The formats are those of LLVM 14 or later: https://llvm.org/docs/CoverageMappingFormat.html.
"""
from __future__ import annotations

import hashlib
import io
import struct
import zlib
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path

Sum = Counter[int]  # The factor of each counter.
Region = tuple[str, int, int, int, int]  # The file, and the first and last line and column.


class Reader(io.BytesIO):
    def number(self) -> int:
        value = shift = 0
        while (byte := self.read(1)[0]) > 127:
            value, shift = value | (byte - 128) << shift, shift + 7
        return value | byte << shift

    def records(self, header: str) -> Iterator[tuple[tuple[int, ...], bytes]]:
        """Yields aligned records, each with a header whose second field is the size of its data."""
        while head := self.read(struct.calcsize(header)):
            fields = struct.unpack(header, head)
            yield fields, self.read(fields[1])
            self.read(-self.tell() % 8)


def sections(program: bytes) -> dict[bytes, tuple[int, bytes]]:
    """Returns the address and content of each section of a 64-bit ELF file."""
    start, size, count, names = struct.unpack_from("<Q10xHHH", program, 40)
    headers = [struct.unpack_from("<I12xQQQ", program, start + size * place) for place in range(count)]
    texts = program[headers[names][2]:][:headers[names][3]]
    return {texts[name:].partition(b"\0")[0]: (address, program[offset:offset + length])
            for name, address, offset, length in headers}


def file_names(encoded: bytes) -> list[str]:
    data = Reader(encoded)
    count, _, compressed = data.number(), data.number(), data.number()
    data = Reader(zlib.decompress(data.read())) if compressed else data
    return [data.read(data.number()).decode() for _ in range(count)]


def regions(data: Reader, names: list[str], firsts: list[int]) -> Iterator[tuple[Region, Sum]]:
    """Yields the regions of one function. `firsts` has the first counter of each compiled copy."""
    files = [names[data.number()] for _ in range(data.number())]
    expressions = [(data.number(), data.number()) for _ in range(data.number())]

    def add(total: Sum, term: int, sign: int) -> Sum:
        place, kind = divmod(term, 4)
        if kind == 1:
            total.update({first + place: sign for first in firsts})
        elif kind > 1:
            add(total, expressions[place][0], sign)
            add(total, expressions[place][1], sign if kind == 3 else -sign)
        return total

    for file in files:
        line = 0
        for _ in range(data.number()):
            term, down, left, height, right = (data.number() for _ in range(5))
            assert term % 4 or not term, "rustc emits only regions of code"
            line += down
            yield (file, line, left, line + height, right), add(Counter(), term, 1)


def first_counters(found: dict[bytes, tuple[int, bytes]]) -> dict[tuple[int, int], list[int]]:
    """Returns the first counter of each compiled copy, by the function's name and version.

    New versions of LLVM add fields to these records. Only the right size makes each one point at a counter.
    """
    (address, functions), (base, counters) = found[b"__llvm_prf_data"], found[b"__llvm_prf_cnts"]
    for size in (size for size in range(48, 129, 8) if len(functions) % size == 0):
        firsts: dict[tuple[int, int], list[int]] = defaultdict(list)
        for offset in range(0, len(functions), size):
            name, version, distance = struct.unpack_from("<QQq", functions, offset)
            firsts[name, version].append((address + offset + distance - base) // 8)
        if all(0 <= first < len(counters) // 8 for copies in firsts.values() for first in copies):
            return firsts
    raise AssertionError("this LLVM has another format")


def table(program: bytes) -> str:
    found = sections(program)
    firsts = first_counters(found)
    names = {int.from_bytes(hashlib.md5(data, usedforsecurity=False).digest()[:8], "little"): file_names(data)
             for _, data in Reader(found[b"__llvm_covmap"][1]).records("<4I")}
    mappings = {(name, version): (Reader(data), names[unit])
                for (name, _, version, unit), data in Reader(found[b"__llvm_covfun"][1]).records("<QIQQ")}
    sums: dict[Region, Sum] = defaultdict(Counter)
    for function, (data, files) in mappings.items():
        for region, terms in regions(data, files, firsts[function]):
            sums[region].update(terms)  # Each instance of a generic function has its own counters.
    lines: dict[str, dict[int, set[str]]] = defaultdict(lambda: defaultdict(set))
    for (file, top, _, bottom, _), terms in sums.items():
        formula = "".join(f"{'+' if factor > 0 else '-'}{place}" * abs(factor) for place, factor in terms.items())
        for line in range(top, bottom + 1):
            lines[file][line].add(formula)
    rows = []
    for file in sorted(name for name in lines if not name.startswith("/")):  # Only staged sources have relative names.
        counts = (f"DA:{line},{'|'.join(sorted(formulas))}\n" for line, formulas in sorted(lines[file].items()))
        rows += [f"SF:{file}\n", *counts, "end_of_record\n"]
    return "".join(rows)


def append_table(program: Path) -> None:
    text = table(program.read_bytes()).encode()
    with program.open("ab") as file:
        file.write(text + struct.pack("<Q", len(text)))
