"""How the benchmarks get from their measurements to what they claim. .ci/check-scripts runs this."""
import math
import struct
import tempfile
import unittest
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

from cost.__main__ import take_turns
from cost.verdict import Ratio, mark, ratio
from cost.workloads import Workload
from servers import Failure
from steady.curves import curve, remark
from steady.latency import Sample, has_fallen_behind, percentiles, read_samples
from steady.plot import write_plot
from steady.stalls import stall_figures


def run_with(millis, **changes):
    latencies = percentiles([millis / 1000])
    return {"ack": latencies, "e2e": latencies, "samples": 10_000, "missing": 0, "behind": False, "servers": 1, "tls": False, "due_rate": 1000, **changes}


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)


class LatencyTest(InFolder):
    def test_should_count_from_the_due_time_and_let_a_missing_message_wait_until_the_end(self):
        (self.folder / "samples").write_bytes(struct.pack("8d", 1, 1, 1, 1, 2, 3, 4, 0))
        self.assertEqual(read_samples(self.folder / "samples", begin=2, end=10), [Sample(due=2, late=1, ack=2, e2e=8)])

    def test_should_tell_a_growing_queue_from_a_stall(self):
        self.assertTrue(has_fallen_behind([Sample(due, 0, 0, due / 20) for due in range(60)]))
        self.assertFalse(has_fallen_behind([Sample(due, 0, 0, 60 - due if due > 55 else 0) for due in range(60)]))

    def test_should_name_only_the_events_during_a_stall(self):
        (self.folder / "n0.1.gc").write_text('[11020000000ns] Safepoint "Collect", Time since last: 1 ns, Total: 20000000 ns\n')
        (self.folder / "n0.log").write_text("syncwatch|11000000000|30000000|sync|lane|/a/12.seg\nsyncwatch|12000000000|90000000|read|loop|/a/b\n")
        stalls = stall_figures([Sample(1, 0, 0.05, 0), Sample(1.01, 0, 0.04, 0), Sample(2, 0, 0.001, 0)], self.folder, origin=10)["stalls"]
        self.assertEqual(stalls, [{"ms": 50, "at": 1, "beside": ["sync N.seg on lane 30 ms", "pause Collect 20 ms"]}])


class PlotTest(InFolder):
    def test_should_count_a_run_with_a_fault_as_the_slowest(self):
        runs = [run_with(2), run_with(4), run_with(1, missing=1)]
        self.assertEqual(curve(runs, "ack")[0][:3], (2, 4, math.inf))
        self.assertEqual(remark(runs), "incomplete in 1 of 3 runs")

    def test_should_know_which_percentiles_have_too_few_samples(self):
        self.assertEqual([point.has_enough_samples for point in curve([run_with(1)], "ack")], [True, True, True, True, False])

    def test_should_draw_a_remark_instead_of_a_side_that_cannot_keep_up(self):
        write_plot(self.folder / "plot.svg", [{"one1k": {"a&b": run_with(1, behind=True), "ours": {"failed": "why"}}}], ["one1k"])
        image = ElementTree.parse(self.folder / "plot.svg").getroot()
        self.assertLessEqual({"cannot keep up", "failed"}, set(image.itertext()))
        self.assertEqual(image.findall(".//{*}circle"), [])

    def test_should_refuse_runs_at_different_rates(self):
        with self.assertRaisesRegex(Failure, "the runs of one1k differ"):
            write_plot(self.folder / "plot.svg", [{"one1k": {"ours": run_with(1, due_rate=rate)}} for rate in (10, 1000)], ["one1k"])


class WarmUpTest(InFolder):
    def test_should_leave_no_build_idle_while_the_others_warm_up(self):
        builds, turns = [mock.Mock(**{"deployment.folder": self.folder}) for _ in range(3)], []

        class OneSecond(Workload):
            def turn(self, build):
                turns.append(builds.index(build))

        with mock.patch("time.monotonic", lambda: len(turns)):
            take_turns(OneSecond(), builds, warm_up_seconds=4, rounds=0)
        self.assertEqual(turns, [0, 1, 2] * 4)


class VerdictTest(unittest.TestCase):
    def test_should_cancel_the_noise_that_a_round_shares(self):
        self.assertEqual(ratio([2, 20, 6, 4, 8], [1, 10, 3, 2, 4]), Ratio(2, 2, 2))

    def test_should_mark_over_a_tenth_and_doubt_what_the_control_shows_too(self):
        self.assertEqual(mark(Ratio(1.09, 1.08, 1.1), Ratio(1, 1, 1)), "")
        self.assertEqual(mark(Ratio(1.2, 1.15, 1.25), Ratio(1, 1, 1)), "COSTS 20 % MORE")
        self.assertEqual(mark(Ratio(1.2, 1.15, 1.25), Ratio(0.85, 0.8, 0.9)), "COSTS 20 % MORE, which may be noise")
