"""A blocking client for MQTT 3.1.1, for the scenarios that need no load generator."""
import collections
import socket
import struct

from servers import HOST, TIMEOUT_SECONDS, Failure

CONNECT, CONNACK, PUBLISH, PUBACK, PUBREC, PUBREL, PUBCOMP, SUBSCRIBE, SUBACK = range(1, 10)


def string(text):
    return struct.pack(">H", len(text)) + text.encode()


def packet(kind, flags, body):
    length, digits = len(body), b""
    while length > 127:
        length, digits = length >> 7, digits + bytes([length & 127 | 128])
    return bytes([kind << 4 | flags]) + digits + bytes([length]) + body


class MqttClient:
    """Its session is kept if it has a client id. It acknowledges the QoS 1 messages that it reads."""

    def __init__(self, port, client_id):
        self.socket = socket.create_connection((HOST, port), TIMEOUT_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.unread = collections.defaultdict(collections.deque)
        self.socket.sendall(packet(CONNECT, 0, string("MQTT") + bytes([4, 0 if client_id else 2, 0, 0]) + string(client_id)))
        if self.next(CONNACK)[1]:
            raise Failure("a connection was refused")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.input.close()
        self.socket.close()

    def next(self, kind):
        """The body of the next packet of this kind; of a PUBLISH, its packet id."""
        while not self.unread[kind]:
            first, length, shift, digit = self._read(1)[0], 0, 0, 128
            while digit >= 128:
                digit = self._read(1)[0]
                length, shift = length | (digit & 127) << shift, shift + 7
            body = self._read(length)
            if first >> 4 == PUBLISH:
                body = body[2 + struct.unpack_from(">H", body)[0]:][:2]
                if first >> 1 & 3 == 1:
                    self.socket.sendall(packet(PUBACK, 0, body))
            self.unread[first >> 4].append(body)
        return self.unread[kind].popleft()

    def _read(self, count):
        data = self.input.read(count)
        if len(data) < count:
            raise Failure("the server has closed the connection")
        return data

    def subscribe(self, filters, qos):
        """Sends a packet for each filter, and does not wait."""
        self.socket.sendall(b"".join(packet(SUBSCRIBE, 2, struct.pack(">H", number) + string(each) + bytes([qos]))
                                     for number, each in enumerate(filters, 1)))

    def publish_retained(self, topics):
        self.socket.sendall(b"".join(packet(PUBLISH, 3, string(topic) + struct.pack(">H", number) + b"21.5")
                                     for number, topic in enumerate(topics, 1)))
        for _ in topics:
            self.next(PUBACK)

    def publish_once(self, topic):
        self.socket.sendall(packet(PUBLISH, 4, string(topic) + b"\0\1" + b"21.5"))
        self.socket.sendall(packet(PUBREL, 2, self.next(PUBREC)))
        self.next(PUBCOMP)

    def receive_once(self):
        self.socket.sendall(packet(PUBREC, 0, self.next(PUBLISH)))
        self.socket.sendall(packet(PUBCOMP, 0, self.next(PUBREL)))
