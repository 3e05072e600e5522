"""experiment.py HOST PORT JARS: fires watches while paused readers fill one server's memory.

The Java client and kazoo each open 30 readers and 8 bystanders, which all watch the same ephemeral znodes. The readers send
their requests through a relay, which stops reading the responses while the session that owns those znodes ends.
Prints what became of each group of sessions, as JSON.
"""
import contextlib
import json
import logging
import os
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

from kazoo.client import KazooClient
from kazoo.protocol.states import EventType

READERS, BYSTANDERS = 30, 8
OWNER_TIMEOUT = 10
# The size of each znode, and how often a reader requests it. Small responses fill the gaps that large ones leave.
READS = {1_000_000: 20, 60_000: 20, 8_000: 20}
# Netty pools its buffers by size. The events that wait for the readers use up the buffers that the bystanders need.
WATCHED = [f"/watched/{number:080}" for number in range(200)]


def spawn(function, *args):
    threading.Thread(target=function, args=args, daemon=True).start()


class Relay:
    """Forwards connections to the server, and reads its responses only while `flowing` is set."""

    def __init__(self, server):
        self.flowing = threading.Event()
        self.flowing.set()
        listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{listener.getsockname()[1]}"
        spawn(self.accept, listener, server)

    def accept(self, listener, server):
        while True:
            spawn(self.serve, listener.accept()[0], server)

    def serve(self, client, server):
        with contextlib.suppress(OSError), client, socket.create_connection(server) as upstream:
            # Otherwise, the kernel's settings decide how much of the backlog stays in the server.
            upstream.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 17)
            spawn(self.copy, client, upstream, lambda: True)
            self.copy(upstream, client, self.flowing.wait)

    @staticmethod
    def copy(source, target, wait):
        with contextlib.suppress(OSError):
            while (data := source.recv(1 << 16)) and wait():
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


def connect(address, timeout=40):
    retry = {"max_tries": -1, "max_delay": 1, "deadline": 180}
    client = KazooClient(address, timeout, connection_retry=retry, command_retry=retry)
    client.start(timeout=60)
    return client


class KazooSession:
    def __init__(self, address):
        self.client = connect(address)
        self.watched, self.states, self.reads, self.probes = set(WATCHED), [], [], []
        self.client.add_listener(self.states.append)
        for request in [self.client.exists_async(path, self.process) for path in WATCHED]:
            request.get(timeout=60)

    def process(self, event):
        if event.type == EventType.DELETED:
            self.watched.discard(event.path)

    def state(self):
        return {
            "pending": sum(not it.ready() for it in self.reads),
            "served": any(it.successful() for it in self.probes),
            "expired": "LOST" in self.states,
            "disconnected": bool(self.states),
            "missed": len(self.watched),
        }


class KazooSessions:
    def __init__(self):
        self.sessions = []

    def run(self, command, *args):
        """Runs `open ADDRESS`, `read SESSIONS PATH`, `probe` or `report`, and returns the state of each session."""
        if command == "open":
            self.sessions.append(KazooSession(args[0]))
        elif command == "read":
            for it in self.sessions[: args[0]]:
                it.reads.append(it.client.get_async(args[1]))
        elif command == "probe":
            for it in self.sessions:
                it.probes.append(it.client.sync_async("/"))
        return [it.state() for it in self.sessions]


class JavaSessions:
    def __init__(self, jars):
        java = ["java", "-XX:TieredStopAtLevel=1", "-Xmx512m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error"]
        java += ["-cp", f"{jars}/*", Path(__file__).with_name("Sessions.java")]
        self.process = subprocess.Popen(java, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def run(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())


def summarize(sessions):
    # A response follows all earlier events, so a session that was served will receive no more of them.
    unaware = [it for it in sessions if it["served"] and not it["disconnected"]]
    return {
        "sessions": len(sessions),
        **{key: sum(bool(it[key]) for it in sessions) for key in sessions[0]},
        "eventsLostUnnoticed": sum(it["missed"] for it in unaware),
    }


def main(host, port, jars):
    logging.disable(logging.CRITICAL)
    threading.excepthook = lambda it: print("a thread died:", it.exc_value, file=sys.stderr)
    server, relay = f"{host}:{port}", Relay((host, int(port)))
    owner = connect(server, OWNER_TIMEOUT)
    # These 150 MB make the heap grow, so that the container's limit is reached before Java's.
    if not owner.exists("/data"):
        for number in range(1500):
            owner.create(f"/data/{number}", bytes(100_000), makepath=True)
    for size in READS:
        owner.ensure_path(f"/read/{size}")
        owner.set(f"/read/{size}", bytes(size))
    for path in WATCHED:
        owner.create(path, ephemeral=True, makepath=True)
    libraries = {"java": JavaSessions(jars), "kazoo": KazooSessions()}

    def run(*words):
        return [state for it in libraries.values() for state in it.run(*words)]

    for address in [relay.address] * READERS + [server] * BYSTANDERS:
        run("open", address)
    relay.flowing.clear()
    for size, count in READS.items():
        for _ in range(count):
            run("read", READERS, f"/read/{size}")
        # The server handles requests in order, so this waits until it has answered the readers.
        time.sleep(1)
        owner.sync_async("/").wait(3)
    # If the server cannot read this request, the session expires, which deletes the znodes too.
    spawn(owner.stop)
    time.sleep(OWNER_TIMEOUT + 3)
    relay.flowing.set()

    time.sleep(5)
    observer = connect(server)
    deadline = time.monotonic() + 60
    while observer.retry(observer.get_children, "/watched"):
        assert time.monotonic() < deadline, "the watched znodes still exist"
        time.sleep(1)
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline and not all(it["served"] for it in run("probe")):
        time.sleep(2)
    # kazoo delivers events on another thread than responses.
    time.sleep(2)
    report = {name: it.run("report") for name, it in libraries.items()}
    groups = {"readers": slice(READERS), "bystanders": slice(READERS, None)}
    print(json.dumps({f"{name} {role}": summarize(it[part]) for name, it in report.items() for role, part in groups.items()}))
    sys.stdout.flush()
    # A kazoo client whose thread has died cannot be stopped.
    os._exit(0)


main(*sys.argv[1:])
