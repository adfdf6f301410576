"""Prints the results of the parts in the given folders, and exits with 1 unless all passed."""

import os
import sys
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

# The generator is built before the test filter, so its tests run in every part.
UNFILTERED = "io.moldau.wire.generator."
FAILURE_TAGS = ("failure", "error", "flakyFailure", "flakyError")
DETAIL_LINES = 16
# Without these the lines that are printed reach the test's own frame, also in the trace of a timeout.
LIBRARY_FRAMES = ("at java.base/", "at org.junit.", "at io.moldau.testing.Await.")
# The suites judge their skipped tests by a list.
SUITES = ("kafka-suite", "librdkafka-suite")
# Outside CI these also run without root or containers.
SHORT_FORMS = ("verify", "ci")
# In CI they may skip only for what no installation can supply: a page cache and glibc's translations.
MACHINE_LIMITS = (".ColdReadsTest#", ".ReadAheadTest#", ".TranslatedErrorsTest#")


@dataclass
class Part:
    name: str
    status: int
    seconds: int
    passed: int = 0
    failed: list[str] = field(default_factory=list)
    skipped: list[str] = field(default_factory=list)

    def result(self) -> str:
        if self.status != 0 or self.failed:
            return "FAILED"
        if self.passed == 0 and self.name != "lint":
            return "NO TEST RAN"
        if not all(self.may_skip(test) for test in self.skipped):
            return "INCOMPLETE"
        return "passed"

    def may_skip(self, test: str) -> bool:
        if self.name in SHORT_FORMS:
            return os.environ.get("CI") != "true" or any(limit in test for limit in MACHINE_LIMITS)
        return self.name in SUITES

    def add(self, case: ElementTree.Element) -> None:
        name = f"{case.get('classname')}#{case.get('name')}"
        failures = [child for child in case if child.tag in FAILURE_TAGS]
        skip = case.find("skipped")
        if failures:
            self.failed.append("\n    ".join([name, *details(failures[0])[:DETAIL_LINES]]))
        elif skip is not None:
            self.skipped.append(": ".join([name, *details(skip)[:1]]))
        elif self.name in ("verify", "unit") or not name.startswith(UNFILTERED):
            self.passed += 1


def details(outcome: ElementTree.Element) -> list[str]:
    text = (outcome.text or "").strip() or outcome.get("message", "")
    return [line[:300] for line in text.splitlines() if not line.strip().startswith(LIBRARY_FRAMES)]


def read(folder: Path) -> Part:
    status, seconds = (folder / "status").read_text().split()
    part = Part(folder.name, int(status), int(seconds))
    for report in sorted(folder.glob("TEST-*.xml")):
        try:
            for case in ElementTree.parse(report).iter("testcase"):
                part.add(case)
        except ElementTree.ParseError as error:
            part.failed.append(f"{report} is unreadable: {error}")
    return part


def main(folders: list[str]) -> int:
    parts = [read(Path(folder)) for folder in folders]
    # CI systems show the end of a log, and Maven prints a module's failures long before it.
    for part in parts:
        for skipped in part.skipped:
            print(f"skipped in {part.name}: {skipped}")
    for part in parts:
        for failed in part.failed:
            print(f"FAILED in {part.name}: {failed}")
    row = "{:<20}{:<13}{:>7}{:>8}{:>9}{:>9}".format
    print()
    print(row("part", "result", "passed", "failed", "skipped", "minutes"))
    for part in parts:
        minutes = f"{part.seconds / 60:.1f}"
        print(row(part.name, part.result(), part.passed, len(part.failed), len(part.skipped), minutes))
    return 0 if parts and all(part.result() == "passed" for part in parts) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
