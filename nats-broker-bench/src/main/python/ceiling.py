"""Derives the rate at which more cores stop helping, on a machine that has few.

The server is told that it has 16 processors, and many connections load it. Work that more processors divide sets no limit. Whatever only one
thread can do at a time does: with t seconds of it for each message, the server cannot exceed 1/t messages a second. Times are ns for each message.

- The time of each thread comes from /proc. One that does not exist for each loop or lane is shared, and so is what the busiest loop does beyond the
  median.
- The time under a lock comes from the flight recorder's samples, and the bytecode says which lines hold one. It is an upper bound for the samples'
  error.
- Pauses of the JVM stop every thread, so they add to the largest shared time. They count with all their processor time, although many cores would
  divide it.
"""
import argparse
import collections
import math
import os
import re
import statistics
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from compare import start_cluster, start_single
from processor import thread_nanos
from servers import Client, Failure, LoadGenerator, Workspace, add_selection, selected


class Scenario(NamedTuple):
    count: int  # of natsload
    arguments: str
    replicas: int = 0  # of its streams
    messages_each: int = 1


STREAMS = 32
PUBLISH = f"jspub --pubs 64 --streams {STREAMS} --window 256 --size 128"
REQUEST = "req --pubs 64 --subs 16 --window 256 --size 16"
SCENARIOS = {
    "stored": Scenario(4_000_000, PUBLISH, replicas=1),
    "keys": Scenario(2_000_000, PUBLISH + " --subjects 1000000000", replicas=1),
    "replicated": Scenario(1_000_000, PUBLISH, replicas=3),
    "subjects": Scenario(10_000_000, "spread --pubs 64 --subs 16 --size 16"),
    "inboxes": Scenario(4_000_000, REQUEST + " --inbox new", messages_each=2),
    "subscriptions": Scenario(1_500_000, REQUEST + " --inbox own", messages_each=2),
}
OTHER_SUBSCRIPTIONS = 10_000

# Threads by the first 15 characters of their names; Ratis names those of a group after the server.
# Any other thread counts as shared, together with those of the same name.
LOOPS = re.compile(r"nats-(epoll|nio|kqueue)-\d+")
GROW_WITH_PROCESSORS = re.compile(r"nats-js-(sync-)?\d+|nats-js-files|nats-raft|ours\d/|G1 Conc|G1 Refine")
PAUSES = re.compile(r"GC Thread|VM Thread")
NOT_FOR_MESSAGES = re.compile(r"C[12] Compiler|JFR |Attach Listener")

LOCK = re.compile(r"monitorenter|java/util/concurrent/locks/.*\.(lock|tryLock|lockInterruptibly):")
UNLOCK = re.compile(r"monitorexit|java/util/concurrent/locks/.*\.unlock:")
FRAME = re.compile(r"^\s+([\w.$]+)\.[\w$<>]+\(.*\) line: (\d+)", re.MULTILINE)
# Any other lock counts as shared by all. Each loop and each Raft group has one of these to itself, and the last are the recorder's.
OWN_LOCKS = ("io.netty.util.concurrent.SingleThreadEventExecutor$", "dev.natsbroker.broker.replication.ratis.",
             "dev.natsbroker.broker.replication.log.", "org.apache.ratis.", "jdk.jfr.")


def user_nanos(server):
    ticks = Path(f"/proc/{server.process.pid}/stat").read_text().rsplit(")", 1)[1].split()[11]
    return int(ticks) * 1e9 / os.sysconf("SC_CLK_TCK")


class Recording:
    """Samples of the stacks of a server's running threads, by the flight recorder of its JDK."""

    def __init__(self, server, folder):
        self.pid = str(server.process.pid)
        self.tools = Path(f"/proc/{self.pid}/exe").resolve().parent
        self.libraries = Path(server.command[0]).resolve().parent / "nats-broker-app/target/server/lib/*"
        self.file = Path(folder) / "samples.jfr"
        self.run("jcmd", self.pid, "JFR.start", "name=ceiling", "settings=none", "+jdk.ExecutionSample#enabled=true",
                 "+jdk.ExecutionSample#period=1ms")

    def run(self, tool, *arguments):
        if not (self.tools / tool).exists():
            raise Failure(f"there is no {tool} in {self.tools}: set JAVA_HOME to a JDK")
        return subprocess.run([self.tools / tool, *arguments], capture_output=True, text=True).stdout

    def stop(self):
        """Returns each sample as a list of classes with lines."""
        self.run("jcmd", self.pid, "JFR.stop", "name=ceiling", f"filename={self.file}")
        text = self.run("jfr", "print", "--events", "jdk.ExecutionSample", "--stack-depth", "64", self.file)
        samples = [FRAME.findall(event) for event in text.split("jdk.ExecutionSample {")[1:]]
        if not samples:
            raise Failure("the flight recorder has taken no sample")
        return samples

    def locked_lines(self, classes):
        """The classes with the lines that run under a lock, from their bytecode, so that no list has to name the locks."""
        found, owner = set(), None
        listing = self.run("javap", "-p", "-c", "-l", "-cp", self.libraries, *classes)
        for member in re.split(r"\n(?=\S|  \S)", listing):
            if declared := re.match(r"(?:\w+ )*(?:class|interface) ([\w.$]+)", member):
                owner = declared[1]
            elif not str(owner).startswith(OWN_LOCKS):
                found |= {(owner, line) for line in locked_lines_of(member)}
        return found


def locked_lines_of(method):
    """From each lock to the last unlock before the next lock, or without one to the end. Acquiring counts too."""
    starts = {int(offset): line for line, offset in re.findall(r"line (\d+): (\d+)", method)}
    if " synchronized " in method.partition("\n")[0]:
        return set(starts.values())
    locked, since_lock, line = set(), None, None
    is_released = True
    for offset, instruction in re.findall(r"^ +(\d+): ([a-z].*)", method, re.MULTILINE):
        line = starts.get(int(offset), line)
        if LOCK.search(instruction) and is_released:
            since_lock, is_released = set(), False
        if since_lock is not None:
            since_lock.add(line)
            if UNLOCK.search(instruction):
                locked |= since_lock
                is_released = True
    return locked if is_released else locked | since_lock


def shares_of_locks(recording):
    """For each class with a lock, the most that the samples allow for the share of the time under that lock, with a confidence of 97.5 %."""
    samples = recording.stop()
    locked = recording.locked_lines({owner for sample in samples for owner, _ in sample})
    counts = collections.Counter(owner for sample in samples for owner in {frame[0] for frame in sample if frame in locked})
    named = {f"lock of {owner.rsplit('.', 1)[1]}": count for owner, count in counts.items()}
    return {name: (math.sqrt(count + 1) + 1) ** 2 / len(samples) for name, count in {**named, "any other lock": 0}.items()}


def divide(nanos):
    """Returns the time that more processors divide, and the shared times by name."""
    shared = collections.Counter()
    loops = [time for (_, name), time in nanos.items() if LOOPS.match(name)]
    shared["busiest loop beyond the median"] = max(loops) - statistics.median(loops)
    divided = sum(loops)
    for (_, name), time in nanos.items():
        if GROW_WITH_PROCESSORS.match(name):
            divided += time
        elif PAUSES.match(name):
            shared["pauses of the JVM"] += time
        elif not LOOPS.match(name) and not NOT_FOR_MESSAGES.match(name):
            shared["thread " + re.sub(r"[-#]?\d+$", "", name)] += time
    return divided, shared


def prepare(server, scenario):
    """Returns the client that holds the other subscriptions."""
    client = Client(server)
    client.send("".join(f"SUB other.{i}{'.*' * (i % 2)} {i + 1}\r\n" for i in range(OTHER_SUBSCRIPTIONS)).encode())
    for i in range(STREAMS if scenario.replicas else 0):
        response = client.request(f"$JS.API.STREAM.CREATE.S{i}",
                                  f'{{"name":"S{i}","subjects":["bench.x.{i}.>"],"num_replicas":{scenario.replicas}}}')
        if "error" in response:
            raise Failure(f"the stream S{i} was not created: {response['error']}")
    return client


def measure(executable, scenario, scale):
    """Returns what `divide` does, with the locks, for each message. Of a cluster it measures the server that has the clients."""
    with Workspace() as workspace:
        generator = LoadGenerator(workspace.folder)
        server, *_ = (start_cluster if scenario.replicas > 1 else start_single)(workspace, executable, "ours", "")
        workspace.callback(prepare(server, scenario).close)

        def load():
            return generator.run([server], f"{scenario.arguments} --msgs {max(64, int(scenario.count * scale))}")["msgs"]

        load()  # until the code is compiled
        recording = Recording(server, workspace.new_folder())
        before, user_before = thread_nanos(server.process), user_nanos(server)
        messages = load() * scenario.messages_each
        nanos = {thread: time - before.get(thread, 0) for thread, time in thread_nanos(server.process).items()}
        user = user_nanos(server) - user_before
        divided, shared = divide(nanos)
        shared.update({name: share * user for name, share in shares_of_locks(recording).items()})
        return divided / messages, {name: time / messages for name, time in shared.most_common()}


def report(name, divided, shared):
    """A pause stops every thread, so it adds to the largest of the other shared times."""
    pauses = shared.pop("pauses of the JVM")
    print(f"{name}: ceiling {1000 / (pauses + max(shared.values())):,.1f} million messages a second")
    for what, time in [("divided among the processors", divided), ("pauses of the JVM", pauses), *list(shared.items())[:4]]:
        print(f"  {time:9,.1f} ns  {what}", flush=True)


def main():
    ours, *arguments = sys.argv[1:]
    parser = argparse.ArgumentParser(prog="run.sh ceiling", description=__doc__)
    parser.add_argument("--processors", type=int, default=16, help="how many the server is told that it has")
    parser.set_defaults(rounds=1)
    add_selection(parser)
    options = parser.parse_args(arguments)
    # Without the last flag, a sample in inlined code is attributed to a neighbouring method.
    flags = f"-XX:ActiveProcessorCount={options.processors} -XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints"
    os.environ["NATS_SERVER_JAVA_OPTS"] = f"{flags} {os.environ.get('NATS_SERVER_JAVA_OPTS', '')}"
    for name in selected(parser, options, SCENARIOS):
        report(name, *measure(ours, SCENARIOS[name], options.scale))


if __name__ == "__main__":
    try:
        main()
    except (Failure, OSError) as problem:
        sys.exit(f"ceiling: {problem}")
