"""The results as text, a row at a time."""
from __future__ import annotations

from steady import Row

LAYOUT = "{:<11}{:<17}{:<27} {:<27}{:>6}"
LATENCIES = ("p50", "p99", "p99.9", "max")
COLUMNS = {"rate": "a second", "us": "us/msg", "jit_us": "jit", "core_percent": "% core", "rss_mib": "MiB", "written_mb": "MB/s",
           "syncs": "syncs", "iops": "IOPS", "operations": "ops/msg", "gp3_percent": "% gp3"}


def print_head() -> None:
    print(LAYOUT.format("scenario", "side", f"ack ms: {' '.join(LATENCIES)}", "e2e ms", "late"), *(f"{title:>8}" for title in COLUMNS.values()))


def print_row(scenario: str, side: str, row: Row) -> None:
    ack, e2e = (" ".join(rounded(row.get(kind, {}).get(each)) for each in LATENCIES) for kind in ("ack", "e2e"))
    figures = (f"{rounded(row.get(key)):>8}" for key in COLUMNS)
    print(LAYOUT.format(scenario, side, ack, e2e, rounded(row.get("late", {}).get("p99"))), *figures, "", "; ".join(notes(row)), flush=True)
    for stall in row.get("stalls", [])[:3]:
        if stall["beside"]:
            print(f"{'':<30}{stall['ms']:,} ms at {stall['at']} s: {', '.join(stall['beside'])}", flush=True)


def notes(row: Row) -> list[str]:
    behind = ["cannot keep up"] if row.get("behind") else []
    counts = [f"{row[key]:,} {key}" for key in ("missing", "repeated", "resent", "errors") if row.get(key)]
    return behind + counts + [row[key].strip() for key in ("first_error", "note", "failed") if row.get(key)]


def rounded(value: float | None) -> str:
    if value is None:
        return ""
    decimals = 0 if value >= 20 else 1 if value >= 2 else 2
    return f"{value:,.{decimals}f}"
