"""The ratios between the builds' turns, and the mark of a cost that has risen."""
from __future__ import annotations

import math
import random
from statistics import mean
from typing import NamedTuple, Sequence

from cost.build import Turn

TOLERATED = 1.1
RESAMPLES = 1000
ROUNDS_FOR_AN_INTERVAL = 5
LAYOUT = "{:<13}{:<7}{:>11}{:>11}  {:<21}{:<21}{:>11}  {:<21}{}"
HEAD = LAYOUT.format("scenario", "of", "ours ns", "peer ns", "cost, ours / peer", "control", "ours msg/s", "rate, ours / peer", "").rstrip()


class Ratio(NamedTuple):
    """With its 95 % interval, if there are enough rounds."""
    value: float
    low: float = 0
    high: float = math.inf

    def __str__(self) -> str:
        return f"{self.value:.2f} ({self.low:.2f} to {self.high:.2f})" if self.low else f"{self.value:.2f}"


def ratio(dividends: Sequence[float], divisors: Sequence[float]) -> Ratio:
    """Of the totals. The interval is a bootstrap over whole rounds, whose turns have met the machine in the same state."""
    def of(rounds: Sequence[int]) -> float:
        return sum(dividends[each] for each in rounds) / sum(divisors[each] for each in rounds)

    rounds = range(len(dividends))
    if len(rounds) < ROUNDS_FOR_AN_INTERVAL:
        return Ratio(of(rounds))
    drawn = sorted(of(random.choices(rounds, k=len(rounds))) for _ in range(RESAMPLES))
    outside = RESAMPLES // 40
    return Ratio(of(rounds), drawn[outside], drawn[-1 - outside])


def mark(cost: Ratio, control: Ratio) -> str:
    """.ci/record-release looks for these words."""
    if cost.value <= TOLERATED:
        return ""
    is_clear = cost.low > max(control.value, 1 / control.value)
    return f"COSTS {100 * (cost.value - 1):.0f} % MORE" + ("" if is_clear else ", which may be noise")


def print_rows(scenario: str, ours: list[Turn], again: list[Turn], peer: list[Turn]) -> None:
    elapsed = [turn.elapsed for turn in ours]
    rate = ratio([turn.elapsed for turn in peer], elapsed)
    for part in ours[0].costs:
        of_ours, of_again, of_peer = ([turn.costs[part] for turn in turns] for turns in (ours, again, peer))
        cost, control = ratio(of_ours, of_peer), ratio(of_ours, of_again)
        print(LAYOUT.format(scenario, part, f"{1e9 * mean(of_ours):,.0f}", f"{1e9 * mean(of_peer):,.0f}", str(cost), str(control),
                            f"{1 / mean(elapsed):,.0f}", str(rate), mark(cost, control)).rstrip(), flush=True)
