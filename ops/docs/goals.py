#!/usr/bin/env python3
"""Holds what `moldau bench compare --out result.json` found against the project's goals, and prints Markdown.

usage: goals.py result.json... [VARIANT=result.json]... > results.md

The variants `same-heap`, `no-cache` and `cubic` are runs under other conditions (performance.md has the commands).
The variant `first-minute`, which may be given several times, adds the first minute of cells that were run alone for it.
"""
import statistics
import sys

from charts import FIRST_MINUTE, load, number, title

CPU = "processor time"

# In percent of the offered rate, as in the command.
LEAST_SUSTAINED = 98

# Of the JIT compiler in one round, on all nodes: a tenth of a core in 20 s.
MOST_JIT_SECONDS = 2

READS = "F1 F2 F1c F1/cubic F2/cubic F1c/cubic"

# Cells, measure, and by what factor Moldau must lead and aims to lead. Cells go by their name in the JSON.
MAIN_GOALS = [
    ("replicated", CPU, 3, 5),
    ("replicated-max", "throughput", 2.5, 4),
    ("replicated", "acknowledged, p50", 1 / 0.6, 1 / 0.4),
    ("replicated", "acknowledged, p99", 1 / 0.6, 1 / 0.4),
    ("replicated", "end to end, p50", 1 / 0.6, 1 / 0.4),
    ("replicated", "end to end, p99", 1 / 0.6, 1 / 0.4),
    ("replicated-many", CPU, 3, 5),
    ("replicated-tls replicated-flushed", CPU, 2, 3),
    ("replicated-idle", CPU, 5, 10),
    ("P6", CPU, 3, 5),
    (READS, CPU, 1, 1.5),
    (READS, "throughput", 1, 1.5),
    ("backlog", "acknowledged, p99", 1 / 0.6, 1 / 0.4),
    ("create-topics", "topics created", 2, 5),
]

# Cells, measure, unit where the measure has two, and by what factor Moldau has to lead.
GOALS = [
    ("P1 P1a P3", CPU, None, 2.2),
    ("P4 P9", CPU, None, 2.5),
    ("P2 P7", CPU, None, 1.7),
    ("P5", CPU, None, 2),
    ("P8", "throughput", None, 2.5),
    ("Z1", CPU, None, 4),
    ("Z2", CPU, None, 5),
    ("Z3", CPU, None, 10),
    ("F4 F4/cubic", CPU, None, 2.5),
    ("T1", CPU, None, 1.8),
    ("L1 L2", "end to end, p50", None, 1 / 0.7),
    ("L1 L2", "end to end, p99", None, 1 / 0.6),
    ("L1 L2", "end to end, p99.9", None, 1 / 0.6),
    ("S1", "resident memory", None, 3),
    ("I1", "resident memory", None, 4),
    ("I1/same-heap", "resident memory", None, 2),
    ("I1", CPU, None, 4),
    ("S1 S1/no-cache", "start to the first produce", "s", 2),
    ("S1 S1/no-cache", "start to the first produce", "cpu-s", 2),
    ("M1", "to make a partition", None, 4),
    ("M1", "answer with all metadata, median", None, 5),
    ("R1", "to the first produce", "cpu-s", 10),
    ("R2", "more than an empty one", None, 3),
    ("C3", CPU, None, 3),
    ("C3", "acknowledged, p50", None, 1 / 0.7),
    ("C4", "no produce after the stop of a leader", None, 2),
    ("C4", "no produce after the kill of a leader", None, 2),
    ("C4", "no new topic after the kill of the controller", None, 2),
]


def row(*words):
    print("| " + " | ".join(words) + " |")


def label(measure):
    return ", ".join(filter(None, (measure["name"], measure["unit"])))


def median(series):
    return number(series["median"]) if series else "-"


def spread(series):
    return f"{median(series)} ({number(series['least'])} to {number(series['most'])})" if series else "-"


def ratio(measure):
    return f"{measure['ratio']:.2f}" if measure["ratio"] else "-"


def find(cell: dict | None, name: str, unit: str | None = None) -> dict | None:
    return next((m for m in cell["measures"] if m["name"] == name and unit in (None, m["unit"])), None) if cell else None


def behind(result: dict, cell: dict) -> list[str]:
    """The brokers that did not sustain the cell's rate in at least half of their rounds."""
    names = []
    for key, name in result["names"].items():
        sustained = [it.get("sustained", True) for it in cell["rounds"] if it["broker"] == key]
        if sustained and 2 * sustained.count(False) >= len(sustained):
            names.append(name)
    return names


def verdict(result: dict, cell: dict, measure: dict, must: float, aim: float | None = None) -> str:
    if slow := behind(result, cell):
        return "**rate not sustained** by " + " and ".join(slow)
    if not measure["ratio"]:
        return "no ratio"
    if measure["ratio"] < must:
        return "**missed**"
    return "aim met" if aim and measure["ratio"] >= aim else "met"


def compiling(result: dict, cell: dict) -> str:
    """Names the brokers that were not warm. On few cores their compilers cost latency and throughput."""
    jit = find(cell, "JIT compiler")
    names = [name for key, name in result["names"].items() if jit and jit[key] and jit[key]["median"] > MOST_JIT_SECONDS]
    return "**not warm**: " + " and ".join(names) if names else ""


def first_minute(cells: dict, key: str, name: str) -> str:
    for cell in (cells.get(key), cells.get(f"{key}/first-minute")):
        if found := find(cell, FIRST_MINUTE + name):
            rate = find(cell, FIRST_MINUTE + "rate sustained")
            queued = rate and any(rate[who] and rate[who]["median"] < LEAST_SUSTAINED for who in ("moldau", "peer"))
            return f"{median(found['moldau'])} / {median(found['peer'])}: {ratio(found)}{' †' if queued else ''}"
    return "-"


def print_main_goals(result: dict) -> None:
    cells = {cell["name"]: cell for cell in result["cells"]}
    print("## Goals\n")
    print("Warm figures, and those of the first minute of load on new nodes, whose processor time includes the JIT compiler.")
    print("† marks a first minute in which a broker did not sustain the rate.\n")
    row("cell", "measure", "Moldau", result["names"]["peer"], "ratio", "must", "aim", "", "first minute")
    print("|---|---|--:|--:|--:|--:|--:|---|--:|")
    for keys, name, must, aim in MAIN_GOALS:
        goals = f"{must:.2f}", f"{aim:.2f}"
        for key in keys.split():
            found = find(cells.get(key), name)
            if found is None:
                row(key, name, "-", "-", "-", *goals, "not measured", "-")
                continue
            figures = median(found["moldau"]), median(found["peer"]), ratio(found)
            outcome = compiling(result, cells[key]) or verdict(result, cells[key], found, must, aim)
            row(title(cells[key]), label(found), *figures, *goals, outcome, first_minute(cells, key, name))


def print_goals(result):
    cells = {cell["name"]: cell for cell in result["cells"]}
    print("\n## Further goals\n")
    row("cell", "measure", "Moldau", result["names"]["peer"], "ratio", "goal", "")
    print("|---|---|--:|--:|--:|--:|---|")
    for keys, name, unit, goal in GOALS:
        for key in keys.split():
            found = find(cells.get(key), name, unit)
            if found is None:
                row(key, name, "-", "-", "-", f"{goal:.2f}", "not measured")
                continue
            figures = median(found["moldau"]), median(found["peer"]), ratio(found)
            row(title(cells[key]), label(found), *figures, f"{goal:.2f}", verdict(result, cells[key], found, goal))


def print_cells(result):
    print("\n## All cells\n\nIn brackets the least and the largest value. The load average is the median over the cell's rounds.\n")
    row("cell", "measure", "Moldau", result["names"]["peer"], "ratio")
    print("|---|---|--:|--:|--:|")
    for cell in result["cells"]:
        pairs = sum(1 for it in cell["rounds"] if it["broker"] == "peer" and "failure" not in it)
        busy = statistics.median(it["loadAverage"] for it in cell["rounds"])
        heading = f"**{title(cell)}** {cell['description']} ({pairs} pairs, load {busy:.1f})"
        for measure in cell["measures"]:
            if measure["better"] != "neither" or measure["name"] == "JIT compiler":
                row(heading, label(measure), spread(measure["moldau"]), spread(measure["peer"]), ratio(measure))
                heading = ""


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    result = load([word for word in sys.argv[1:] if "=" not in word])
    for variant, path in (word.split("=", 1) for word in sys.argv[1:] if "=" in word):
        for cell in load([path])["cells"]:
            if variant == "first-minute":
                cell["measures"] = [it for it in cell["measures"] if it["name"].startswith(FIRST_MINUTE)]
            result["cells"].append({**cell, "name": f"{cell['name']}/{variant}", "title": f"{title(cell)}/{variant}"})
    print("# Results\n\nWritten by `goals.py`. Medians; a ratio above 1 means that Moldau leads.\n")
    print_main_goals(result)
    print_goals(result)
    print_cells(result)


if __name__ == "__main__":
    main()
