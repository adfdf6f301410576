#!/usr/bin/env python3
"""Holds what `moldau bench compare --out result.json` found against the project's goals, and prints Markdown.

usage: goals.py result.json... [VARIANT=result.json]... > results.md

The variants `same-heap`, `no-cache` and `cubic` are runs under other conditions (performance.md has the commands).
"""
import statistics
import sys

from charts import load, number

CPU = "processor time"

# Cells, measure, unit where the measure has two, and by what factor Moldau has to lead.
GOALS = [
    ("P1 P1a P3", CPU, None, 2.2),
    ("P4 P9", CPU, None, 2.5),
    ("P2 P7", CPU, None, 1.7),
    ("P5", CPU, None, 2),
    ("P6", CPU, None, 3),
    ("P8", "throughput", None, 2.5),
    ("Z1", CPU, None, 4),
    ("Z2", CPU, None, 5),
    ("Z3", CPU, None, 10),
    ("F1 F2 F1/cubic F2/cubic", CPU, None, 1.4),
    ("F4 F4/cubic", CPU, None, 2.5),
    ("F1c F1c/cubic", "throughput", None, 1),
    ("F1c F1c/cubic", CPU, None, 1.2),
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


def print_goals(result):
    measures = {cell["name"]: cell["measures"] for cell in result["cells"]}
    print("## Goals\n")
    row("cell", "measure", "Moldau", result["names"]["peer"], "ratio", "goal", "")
    print("|---|---|--:|--:|--:|--:|---|")
    for cells, name, unit, goal in GOALS:
        for cell in cells.split():
            found = next((m for m in measures.get(cell, []) if m["name"] == name and unit in (None, m["unit"])), None)
            if found is None:
                row(cell, name, "-", "-", "-", f"{goal:.2f}", "not measured")
                continue
            verdict = "no ratio" if not found["ratio"] else "met" if found["ratio"] >= goal else "**missed**"
            row(cell, label(found), median(found["moldau"]), median(found["peer"]), ratio(found), f"{goal:.2f}", verdict)


def print_cells(result):
    print("\n## All cells\n\nIn brackets the least and the largest value. The load average is the median over the cell's rounds.\n")
    row("cell", "measure", "Moldau", result["names"]["peer"], "ratio")
    print("|---|---|--:|--:|--:|")
    for cell in result["cells"]:
        pairs = sum(1 for it in cell["rounds"] if it["broker"] == "peer" and "failure" not in it)
        busy = statistics.median(it["loadAverage"] for it in cell["rounds"])
        title = f"**{cell['name']}** {cell['description']} ({pairs} pairs, load {busy:.1f})"
        for measure in cell["measures"]:
            if measure["better"] != "neither":
                row(title, label(measure), spread(measure["moldau"]), spread(measure["peer"]), ratio(measure))
                title = ""


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    result = load([word for word in sys.argv[1:] if "=" not in word])
    for variant, path in (word.split("=", 1) for word in sys.argv[1:] if "=" in word):
        result["cells"] += [{**cell, "name": f"{cell['name']}/{variant}"} for cell in load([path])["cells"]]
    print("# Results\n\nWritten by `goals.py`. Medians; a ratio above 1 means that Moldau leads.\n")
    print_goals(result)
    print_cells(result)


if __name__ == "__main__":
    main()
