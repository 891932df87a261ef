"""Draws latency by percentile, from what `run.sh steady --json` has saved: a column for each scenario, and a curve for each side.

Where several files have the same scenario and side, the curve is their median, and bars show their range. A side that cannot keep up gets a remark
instead of a curve, because its latency depends on the length of the run.
"""
from __future__ import annotations

import argparse
import itertools
import json
import math
from pathlib import Path
from typing import Iterator, NamedTuple

from servers import Failure, run_program, selected
from steady import Results, Row, svg
from steady.curves import ENOUGH_SAMPLES, Point, curve, remark
from steady.latency import PERCENTILES

LATENCIES = {"ack": "until acknowledged", "e2e": "until delivered"}
WIDTH, HEIGHT = 240, 190  # of a panel
LEFT, TOP, GAP, LINE, INSET = 84, 88, 32, 18, 20
LEGEND_WIDTH = 220  # of a side
PANELS_HEIGHT = len(LATENCIES) * (HEIGHT + GAP)


class Style(NamedTuple):
    label: str
    colour: str
    dashes: str

    def line(self, points: list[tuple[float, float]]) -> str:
        return svg.line(points, stroke=self.colour, stroke_width=2, stroke_dasharray=self.dashes)


STYLES = {"ours": Style("NATS Broker, which syncs", "#2f81f7", "none"),
          "nats-server": Style("nats-server, without sync", "#d2691e", "7 4"),
          "nats-server-sync": Style("nats-server, sync_interval: always", "#1a9b78", "2 3")}
OTHER_COLOURS = ("#a56de2", "#d6538f", svg.GREY)


class Column:
    """The runs of one scenario."""

    def __init__(self, name: str, files: list[Results]) -> None:
        self.name = name
        self.runs: dict[str, list[Row]] = {}  # by side
        for results in files:
            for side, row in results.get(name, {}).items():
                self.runs.setdefault(side, []).append(row)
        self.loads = {load_of(run) for runs in self.runs.values() for run in runs if "samples" in run}


def load_of(run: Row) -> str:
    servers = "one server" if run["servers"] == 1 else f"{run['servers']} replicas"
    return f"{servers}{', TLS' if run['tls'] else ''}, {run['due_rate']:,} a second"


def styles_of(columns: list[Column]) -> dict[str, Style]:
    sides = {side for column in columns for side in column.runs}
    others = {side: Style(side, colour, "9 3 2 3") for side, colour in zip(sorted(sides - set(STYLES)), itertools.cycle(OTHER_COLOURS))}
    return {**others, **{side: style for side, style in STYLES.items() if side in sides}}


class Plot:
    """All panels have the same logarithmic scale."""

    def __init__(self, columns: list[Column]) -> None:
        self.columns, self.styles = columns, styles_of(columns)
        self.points = [point for column in columns for runs in column.runs.values() for each in LATENCIES for point in curve(runs, each)]
        powers = [math.log10(value) for point in self.points for value in (point.lowest, point.median, point.highest) if value < math.inf]
        self.powers = range(math.floor(min(powers, default=0)), math.floor(max(powers, default=0)) + 2)

    def draw(self) -> str:
        remarks = max(len(self._remarks(column)) for column in self.columns)
        width = LEFT + max(len(self.columns) * (WIDTH + GAP), max(3, len(self.styles)) * LEGEND_WIDTH + 2 * GAP)
        height = TOP + PANELS_HEIGHT + (remarks + 2) * LINE
        return svg.document("Latency by percentile", width, height, [
            svg.moved(LEFT, LINE, self._legend()),
            *(svg.moved(LEFT, TOP + row * (HEIGHT + GAP), self._axis(title)) for row, title in enumerate(LATENCIES.values())),
            *(svg.moved(LEFT + index * (WIDTH + GAP), TOP, self._column(column)) for index, column in enumerate(self.columns)),
            svg.text(LEFT, height - LINE / 2, " ".join(self._footnotes()), font_size=12)])

    def _x(self, index: int) -> float:
        return INSET + index * (WIDTH - 2 * INSET) / (len(PERCENTILES) - 1)

    def _y(self, millis: float) -> float:
        return max(0.0, HEIGHT * (self.powers[-1] - math.log10(millis)) / (len(self.powers) - 1))

    def _legend(self) -> Iterator[str]:
        for index, style in enumerate(self.styles.values()):
            yield svg.moved(index * LEGEND_WIDTH, 0, [style.line([(0, 0), (29, 0)]), svg.text(36, 4, style.label, fill=style.colour)])

    def _axis(self, title: str) -> Iterator[str]:
        yield svg.text(-HEIGHT / 2, LINE - LEFT, title, transform="rotate(-90)", text_anchor="middle", font_weight="bold")
        for millis in (10.0**power for power in self.powers):
            yield svg.text(-8, self._y(millis) + 4, f"{millis:g} ms" if millis < 1000 else f"{millis / 1000:g} s", text_anchor="end")

    def _column(self, column: Column) -> Iterator[str]:
        yield svg.text(WIDTH / 2, -12 - LINE, column.name, text_anchor="middle", font_weight="bold")
        yield svg.text(WIDTH / 2, -12, min(column.loads), text_anchor="middle")
        for row, latency in enumerate(LATENCIES):
            curves = (part for side, runs in column.runs.items() for part in self._curve(curve(runs, latency), self.styles[side]))
            yield svg.moved(0, row * (HEIGHT + GAP), [*self._grid(), *curves])
        for index, (side, words) in enumerate(self._remarks(column).items()):
            y = PANELS_HEIGHT + (index + 0.5) * LINE
            yield svg.moved(0, y, [self.styles[side].line([(0, -4), (29, -4)]), svg.text(36, 0, words, fill=self.styles[side].colour)])

    def _remarks(self, column: Column) -> dict[str, str]:
        remarks = {side: remark(column.runs[side]) if side in column.runs else "not measured" for side in self.styles}
        return {side: words for side, words in remarks.items() if words}

    def _grid(self) -> Iterator[str]:
        for power, factor in [*itertools.product(self.powers[:-1], (1, 2, 5)), (self.powers[-1], 1)]:
            y = self._y(factor * 10.0**power)
            yield svg.line([(0, y), (WIDTH, y)], stroke=svg.GREY, stroke_opacity=0.45 if factor == 1 else 0.14)
        for index, name in enumerate(PERCENTILES):
            yield svg.text(self._x(index), HEIGHT + LINE - 2, name, text_anchor="middle")

    def _curve(self, points: list[Point], style: Style) -> Iterator[str]:
        if points:
            yield style.line([(self._x(index), self._y(point.median)) for index, point in enumerate(points)])
        for index, point in enumerate(points):
            x, fill = self._x(index), style.colour if point.has_enough_samples else "none"
            if point.lowest < point.highest:
                yield svg.line([(x, self._y(point.lowest)), (x, self._y(point.highest))], stroke=style.colour, stroke_width=5, stroke_opacity=0.35)
            yield svg.element("circle", cx=x, cy=self._y(point.median), r=3.5, stroke=style.colour, fill=fill)

    def _footnotes(self) -> Iterator[str]:
        yield "Lower is better."
        if any(point.lowest < point.highest for point in self.points):
            yield "Curves are medians of the runs, and bars their range."
        if not all(point.has_enough_samples for point in self.points):
            yield f"Hollow: fewer than {ENOUGH_SAMPLES} messages were slower."


def write_plot(file: Path, files: list[Results], names: list[str]) -> None:
    """Leaves out the scenarios without a fixed rate, which have no latencies."""
    columns = [column for column in (Column(name, files) for name in names) if column.loads]
    if not columns:
        raise Failure(f"there are no latencies to draw in {', '.join(names)}: choose a scenario with a fixed rate")
    for column in columns:
        if len(column.loads) > 1:
            raise Failure(f"the runs of {column.name} differ ({'; '.join(sorted(column.loads))}): take runs with the same options")
    file.write_text(Plot(columns).draw(), encoding="utf-8")


def saved_results(path: str) -> Results:
    return json.loads(Path(path).read_text())


def main() -> None:
    parser = argparse.ArgumentParser(prog="run.sh plot", description=__doc__)
    parser.add_argument("svg", type=Path, help="the file to write")
    parser.add_argument("json", type=saved_results, nargs="+", help="the saved runs")
    parser.add_argument("--only", metavar="NAME,NAME", help="these scenarios only, in this order")
    options = parser.parse_args()
    if options.svg.suffix != ".svg":
        parser.error(f"the first file, {options.svg}, would be overwritten: name one that ends with .svg")
    saved = list(dict.fromkeys(name for results in options.json for name in results))
    write_plot(options.svg, options.json, selected(parser, options, saved))


if __name__ == "__main__":
    run_program("plot", main)
