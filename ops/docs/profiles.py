#!/usr/bin/env python3
"""Sorts a node's processor time into the steps of the data path, and prints a Markdown table.

usage: profiles.py CELL.collapsed...

Each file is what async-profiler wrote with `-e cpu -t -o collapsed`, kernel frames included, and becomes a row with the
file's name. The JIT compiler's threads are left out, as in the bench.
"""
import collections
import pathlib
import re
import sys

# The first column whose pattern is in a stack takes it.
KERNEL = {
    "files": r"sys_(pwrite|pread|openat|close|f?(data)?sync|rename|newf?stat|statx|mincore|mkdir)|filemap_splice_read",
    "receiving": r"sys_recv|tcp_recvmsg",
    "sending": r"sys_(send|writev|setsockopt)",
    "waiting, waking": r"sys_(epoll|futex|timerfd)|eventfd",
    "other kernel": r"_\[k\]",
}
PROCESS = {
    "requests": r"^\[moldau-(network|background)",
    "upkeep, collector": r"",
}
COMPILER = re.compile(r"^\[C[12] Compiler")


def shares(file):
    """Percent by column."""
    samples = collections.Counter()
    for line in file.read_text(encoding="utf-8").splitlines():
        stack, count = line.rsplit(" ", 1)
        if not COMPILER.match(stack):
            columns = KERNEL if stack.endswith("_[k]") else PROCESS
            samples[next(name for name, pattern in columns.items() if re.search(pattern, stack))] += int(count)
    return {name: 100 * samples[name] / samples.total() for name in (*KERNEL, *PROCESS)}


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    print("| cell | " + " | ".join((*KERNEL, "**kernel**", *PROCESS)) + " |")
    print("|---|" + "--:|" * (len(KERNEL) + 1 + len(PROCESS)))
    for file in map(pathlib.Path, sys.argv[1:]):
        found = shares(file)
        kernel = [found[name] for name in KERNEL]
        words = [f"{it:.0f}" for it in kernel] + [f"**{sum(kernel):.0f}**"] + [f"{found[name]:.0f}" for name in PROCESS]
        print(f"| {file.stem} | " + " | ".join(words) + " |")


if __name__ == "__main__":
    main()
