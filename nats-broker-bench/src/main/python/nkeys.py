"""NKeys and the JWTs of operator mode, for benchmarks only: this Ed25519 (RFC 8032) does not run in constant time."""
import base64
import binascii
import hashlib
import itertools
import json
import secrets
import time

FIELD = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
CURVE_D = -121665 * pow(121666, -1, FIELD) % FIELD
BASE_X = 15112221349535400772501151409588531511454012693041857206046113283949847762202
BASE_Y = 4 * pow(5, -1, FIELD) % FIELD
PREFIXES = {"operator": 14 << 3, "account": 0, "user": 20 << 3}


def add(first, second):
    """Of two points in extended coordinates."""
    (x1, y1, z1, t1), (x2, y2, z2, t2) = first, second
    a, b = (y1 - x1) * (y2 - x2) % FIELD, (y1 + x1) * (y2 + x2) % FIELD
    c, d = 2 * t1 * t2 * CURVE_D % FIELD, 2 * z1 * z2 % FIELD
    e, f, g, h = b - a, d - c, d + c, b + a
    return e * f % FIELD, g * h % FIELD, f * g % FIELD, e * h % FIELD


DOUBLED_BASES = list(itertools.accumulate(range(252), lambda point, _: add(point, point), initial=(BASE_X, BASE_Y, 1, BASE_X * BASE_Y % FIELD)))


def random_pair():
    """A scalar, and the encoding of its multiple of the base point."""
    scalar, point = 1 + secrets.randbelow(ORDER - 1), (0, 1, 1, 0)
    for bit, doubled in enumerate(DOUBLED_BASES):
        if scalar >> bit & 1:
            point = add(point, doubled)
    inverse = pow(point[2], -1, FIELD)
    x, y = point[0] * inverse % FIELD, point[1] * inverse % FIELD
    return scalar, (y | (x & 1) << 255).to_bytes(32, "little")


def encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Key:
    def __init__(self, kind):
        self.kind = kind
        self.scalar, self.point = random_pair()
        prefixed = bytes([PREFIXES[kind]]) + self.point
        self.name = base64.b32encode(prefixed + binascii.crc_hqx(prefixed, 0).to_bytes(2, "little")).decode()

    def issue(self, subject, **nats):
        """A JWT about another key, which differs from all earlier ones."""
        claims = {"jti": secrets.token_hex(8), "iat": int(time.time()), "iss": self.name, "sub": subject.name, "nats": {**nats, "type": subject.kind, "version": 2}}
        text = ".".join(encode(json.dumps(part).encode()) for part in ({"typ": "JWT", "alg": "ed25519-nkey"}, claims))
        nonce, nonce_point = random_pair()
        challenge = int.from_bytes(hashlib.sha512(nonce_point + self.point + text.encode()).digest(), "little")
        return f"{text}.{encode(nonce_point + ((nonce + challenge * self.scalar) % ORDER).to_bytes(32, 'little'))}"
