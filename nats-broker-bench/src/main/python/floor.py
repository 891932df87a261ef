"""The least that a synced write of one group of messages takes on this machine: a round trip to another process, and one fdatasync."""
import multiprocessing
import os
import socket
import time
from typing import NamedTuple

from servers import HOST

PAGE = 4096
GROUPS = 2_000


class Floor(NamedTuple):
    """In seconds, for one group."""
    trip: float
    sync: float

    def rate(self, group):
        return group / (self.trip + self.sync)

    def __str__(self):
        return f"a round trip of {self.trip * 1e6:.0f} µs and a sync of {self.sync * 1e6:.0f} µs"


def measure_floor(folder, messages, size, group):
    """For publishers that wait, with `group` messages in flight. Only an acknowledgement comes back, so the round trip is that of one message."""
    os.sync()  # what a server has left in the page cache
    count = max(1, min(GROUPS, messages // group))
    return Floor(round_trip_seconds(count, size), sync_seconds(folder, count, group * size))


def _echo(listener, size):
    connection, _ = listener.accept()
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    while message := connection.recv(size, socket.MSG_WAITALL):
        connection.sendall(message)


def round_trip_seconds(count, size):
    """The mean time for a message to another process and back, over loopback."""
    with socket.create_server((HOST, 0)) as listener:
        echo = multiprocessing.get_context("fork").Process(target=_echo, args=(listener, size), daemon=True)
        echo.start()
        with socket.create_connection(listener.getsockname()) as connection:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            message, begin = bytes(size), time.monotonic()
            for _ in range(count):
                connection.sendall(message)
                connection.recv(size, socket.MSG_WAITALL)
            seconds = time.monotonic() - begin
    echo.join()
    return seconds / count


def sync_seconds(folder, count, size):
    """The mean time to write a message and sync it. The file has its blocks already, so that no sync waits for the file system's journal."""
    with open(os.path.join(folder, "floor"), "wb", buffering=0) as file:
        for _ in range(count * size // PAGE + 1):
            file.write(bytes(PAGE))  # after one large write, the kernel would write back in large units
        os.fsync(file.fileno())
        message, begin = os.urandom(size), time.monotonic()
        for number in range(count):
            os.pwrite(file.fileno(), message, number * size)
            os.fdatasync(file.fileno())
        return (time.monotonic() - begin) / count
