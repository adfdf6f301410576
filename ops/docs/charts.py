#!/usr/bin/env python3
"""Draws what `moldau bench compare --out result.json` found, one chart for each kind of measure.

usage: charts.py result.json...

Writes cpu.svg, throughput.svg, latency.svg, start.svg, and for three replicas replicated.svg and first-minute.svg, into
the current folder, and leaves out those that have no figures. Bars of one cell share a scale, the longer one being the worse (or, for throughput, the better) of the two.
"""
import html
import json
import pathlib
import sys

FIRST_MINUTE = "first minute with JIT: "

# The cells and measures of the charts for three replicas.
REPLICATED = [
    ("replicated", "processor time"),
    ("replicated-max", "throughput"),
    ("replicated", "acknowledged, p50"),
    ("replicated", "acknowledged, p99"),
    ("replicated", "end to end, p50"),
    ("replicated", "end to end, p99"),
    ("replicated-many", "processor time"),
    ("replicated-tls", "processor time"),
    ("replicated-flushed", "processor time"),
    ("replicated-idle", "processor time"),
    ("backlog", "acknowledged, p99"),
]

# Which measure of a cell a chart takes: the first whose unit or name begins so.
CHARTS = {
    "cpu": ("Processor time of the broker", "less is better", lambda m: m["name"] == "processor time"),
    "throughput": ("Throughput", "more is better", lambda m: m["unit"] == "MB/s" and m["better"] == "more"),
    "latency": ("Latency, 99th percentile", "less is better", lambda m: m["name"].endswith("p99") and not m.get("firstMinute")),
    "start": ("Time to the first produce", "less is better", lambda m: m["unit"] == "s" and "first produce" in m["name"]),
}

LABEL, BAR, VALUE, ROW, BAR_HEIGHT, TOP = 400, 300, 150, 42, 13, 62

STYLE = """
text { font: 12px system-ui, sans-serif; fill: #1f2328 }
.title { font-size: 16px; font-weight: 600 }
.quiet { fill: #656d76 }
.moldau { fill: #1a7f64 }
.peer { fill: #a8b1bb }
@media (prefers-color-scheme: dark) {
  text { fill: #e6edf3 }
  .quiet { fill: #8d96a0 }
  .moldau { fill: #3fb98f }
  .peer { fill: #656d76 }
}
"""


def number(value):
    """With three digits that say something."""
    size = abs(value)
    decimals = 0 if size >= 100 or size == 0 else 1 if size >= 10 else 2 if size >= 1 else 3
    return f"{value:,.{decimals}f}"


def text(x, y, words, kind="", end=False):
    anchor = ' text-anchor="end"' if end else ""
    return f'<text x="{x}" y="{y}" class="{kind}"{anchor}>{html.escape(words)}</text>'


def rows(cells, wanted):
    """Cell and measure, where both brokers have a figure."""
    for cell in cells:
        for measure in cell["measures"]:
            if wanted(measure) and measure.get("moldau") and measure.get("peer"):
                yield cell, measure
                break


def title(cell: dict) -> str:
    """Results of older versions have only the code."""
    return cell.get("title", cell["name"])


def replicated(cells: list[dict], prefix: str) -> list[tuple[dict, dict]]:
    """As rows(), with the measure's name in place of the description."""
    return [
        ({**cell, "description": name}, measure)
        for key, name in REPLICATED
        for cell, measure in rows([it for it in cells if it["name"] == key], lambda m, name=name: m["name"] == prefix + name)
    ]


def shorter(words, most=62):
    return words if len(words) <= most else words[: most - 1].rstrip(" ,") + "…"


def chart(result, heading, note, found):
    width, height = LABEL + BAR + VALUE, TOP + ROW * len(found) + 8
    names, conditions = result["names"], result["conditions"]
    out = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}" role="img">',
        f"<title>{html.escape(heading)}</title><style>{STYLE}</style>",
        text(0, 18, heading, "title"),
        text(0, 38, f"{note}, {conditions['processors']} processors", "quiet"),
    ]
    x = LABEL
    for who in ("moldau", "peer"):
        out.append(f'<rect x="{x}" y="28" width="11" height="11" rx="2" class="{who}"/>')
        out.append(text(x + 16, 38, names[who]))
        x += 32 + 7 * len(names[who])
    for i, (cell, measure) in enumerate(found):
        y = TOP + ROW * i
        out.append(text(0, y + 11, shorter(cell["description"])))
        out.append(text(0, y + 26, f"{title(cell)}, {measure['unit']}", "quiet"))
        values = {who: measure[who]["median"] for who in ("moldau", "peer")}
        longest = max(values.values()) or 1
        for line, (who, value) in enumerate(values.items()):
            top, length = y + line * (BAR_HEIGHT + 2), max(1, value / longest * BAR)
            out.append(f'<rect x="{LABEL}" y="{top}" width="{length:.1f}" height="{BAR_HEIGHT}" rx="2" class="{who}"/>')
            out.append(text(round(LABEL + length + 6), top + 11, number(value)))
        if measure["ratio"]:
            out.append(text(width - 2, y + 18, f"{measure['ratio']:.1f}×", "title", end=True))
    return "\n".join(out + ["</svg>", ""])


def load(files):
    """The cells of several runs as one result. Of a cell that was run twice the later file counts."""
    results = [json.loads(pathlib.Path(file).read_text(encoding="utf-8")) for file in files]
    if any("peer" not in result["names"] for result in results):
        sys.exit("Moldau was measured alone; run the comparison with --peer.")
    cells = {cell["name"]: cell for result in results for cell in result["cells"] if cell["measures"]}
    return {**results[0], "cells": list(cells.values())}


def main():
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    result = load(sys.argv[1:])
    medians = f"medians of {result['conditions']['rounds']} rounds"
    charts = {
        name: (heading, f"{better}; {medians}", list(rows(result["cells"], wanted)))
        for name, (heading, better, wanted) in CHARTS.items()
    }
    charts["replicated"] = ("Three replicas, acks=all", f"warm; {medians}", replicated(result["cells"], ""))
    charts["first-minute"] = ("Three replicas, first minute", "with the JIT compiler; one run", replicated(result["cells"], FIRST_MINUTE))
    for name, (heading, note, found) in charts.items():
        if found:
            file = pathlib.Path(f"{name}.svg")
            file.write_text(chart(result, heading, note, found), encoding="utf-8")
            print(file)


if __name__ == "__main__":
    main()
