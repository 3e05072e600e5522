#!/usr/bin/env python3
"""What `make bench` holds backups and logs against. Speaks ZooKeeper's wire itself, so that no client library is measured.

fill HOST PORT PATH NODES BYTES  creates so many znodes of random bytes, a thousand to a folder
raw HOST PORT                    reads all data as a new observer does, and keeps none
walk HOST PORT                   reads data and ACL of every znode, with 64 requests in flight
serial HOST PORT FOLDER NODES    lists so many znodes of a folder of `fill`, one at a time; prints the microseconds for one
write HOST PORT SECONDS          writes one znode again and again; prints the 99th percentile in ms
  [PERCENTILE DIGITS]            or this percentile, with so many decimals
txnlog FILE CHILDREN             writes a transaction log that creates /list with so many children of 100 bytes
logs                             reads `logs -o json`; prints lines, those out of order, and the longest delay in s
"""
import collections, datetime, json, os, socket, struct, sys, time, zlib

CREATE, GET, SET, ACL, CHILDREN, MULTI = 1, 4, 5, 6, 8, 14


def sized(data):
    return struct.pack(">i", len(data)) + data


def connect(host, port):
    line = socket.create_connection((host, int(port)), timeout=60)
    line.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return line, line.makefile("rb")


class Session:
    def __init__(self, host, port):
        self.line, self.input = connect(host, port)
        self.line.sendall(sized(struct.pack(">iqiq", 0, 0, 30000, 0) + sized(bytes(16))))
        self.frame()

    def frame(self):
        return self.input.read(int.from_bytes(self.input.read(4), "big"))

    def send(self, kind, body):
        self.line.sendall(sized(struct.pack(">ii", 1, kind) + body))

    def answer(self):
        frame = self.frame()
        assert frame[12:16] == bytes(4), frame[:16]
        return frame[16:]

    def create(self, paths, size):
        rest = struct.pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone") + bytes(4)
        each = (struct.pack(">i?i", CREATE, False, -1) + sized(it.encode()) + sized(os.urandom(size)) + rest for it in paths)
        self.send(MULTI, b"".join(each) + struct.pack(">i?i", -1, True, -1))
        assert self.answer()[:4] == struct.pack(">i", CREATE), paths[0]


def fill(host, port, path, nodes, size):
    session = Session(host, port)
    session.create([path], 0)
    at_once = 250 if int(size) <= 2000 else 25  # a request has at most 1 MB
    for folder in range(int(nodes) // 1000):
        session.create([f"{path}/{folder}"], 0)
        for first in range(0, 1000, at_once):
            session.create([f"{path}/{folder}/{it}" for it in range(first, first + at_once)], int(size))


def raw(host, port):
    line, said = connect(host, port)
    packet = lambda kind, zxid, data: struct.pack(">iq", kind, zxid) + sized(data) + struct.pack(">i", -1)
    line.sendall(packet(16, 0, struct.pack(">qiq", -1, 0x10000, 0)))
    said.read(24)
    line.sendall(packet(18, -1, struct.pack(">i", -1)))
    last = b""
    while b"BenWasHere" not in last:
        last = last[-10:] + (said.read1(1 << 20) or sys.exit("the leader closed the connection"))


def walk(host, port):
    session, due, sent = Session(host, port), collections.deque([(CHILDREN, b"/")]), collections.deque()
    while due or sent:
        while due and len(sent) < 64:
            kind, path = due.popleft()
            session.send(kind, sized(path) + bytes(kind != ACL))
            sent.append((kind, path))
        (kind, path), answer, at = sent.popleft(), session.answer(), 4
        if kind == GET and answer[-12:-8] != bytes(4):
            due.append((CHILDREN, path))
        while kind == CHILDREN and at < len(answer):
            name = answer[at + 4 : at + 4 + int.from_bytes(answer[at : at + 4], "big")]
            due.extend((it, path.rstrip(b"/") + b"/" + name) for it in (GET, ACL))
            at += 4 + len(name)


def serial(host: str, port: str, folder: str, nodes: str) -> None:
    session, began = Session(host, port), time.monotonic()
    for number in range(int(nodes)):
        session.send(CHILDREN, sized(f"{folder}/{number}".encode()) + bytes(1))
        session.answer()
    print(round((time.monotonic() - began) * 1e6 / int(nodes)))


def write(host, port, seconds, percentile="99", digits="1"):
    session, times, end = Session(host, port), [], time.monotonic() + float(seconds)
    while (began := time.monotonic()) < end:
        session.send(SET, sized(b"/small") + sized(b"x") + struct.pack(">i", -1))
        session.answer()
        times.append(time.monotonic() - began)
        time.sleep(0.005)
    print(f"{sorted(times)[len(times) * int(percentile) // 100] * 1000:.{digits}f}")


def txnlog(path: str, children: str) -> None:
    acl = struct.pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone")
    with open(path, "wb") as log:
        log.write(b"ZKLG" + struct.pack(">iq", 2, 0))
        for number in range(int(children) + 1):
            name = b"/list/n-%010d" % number if number else b"/list"
            record = struct.pack(">qiqqi", 1, number, number + 1, 0, CREATE)
            record += sized(name) + sized(bytes(100)) + acl + struct.pack(">?i", False, number or 1)
            log.write(struct.pack(">q", zlib.adler32(record)) + sized(record) + b"B")
        log.write(bytes(4096))


def logs():
    count = disorder = delay = newest = 0
    for line in sys.stdin:
        written = datetime.datetime.fromisoformat(json.loads(line)["time"]).timestamp()
        count, disorder = count + 1, disorder + (written < newest)
        delay, newest = max(delay, time.time() - written), max(newest, written)
    print(count, disorder, f"{delay:.2f}")


if __name__ == "__main__":
    {it.__name__: it for it in (fill, raw, walk, serial, write, txnlog, logs)}[sys.argv[1]](*sys.argv[2:])
