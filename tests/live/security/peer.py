"""peer.py HOST plain | tls [PEM]: greets a leader as an observer does, at its peer and its election port.

Prints `answered` or `refused` for each. It sends no member list and has no vote, so it changes nothing.
A port that is closed or silent is an error, because that would prove nothing about certificates.
"""
import socket
import ssl
import struct
import sys

OBSERVER_INFO, LEADER_INFO = 16, 17
LOOKING, LEADING = 0, 2
ID, ADDRESS = 99, b"127.0.0.1:3888"
TLS_ALERT = b"\x15\x03"


def framed(data):
    return struct.pack(">i", len(data)) + data


def greet(port, greeting, offset, expected):
    host, transport, *identity = sys.argv[1:]
    stream = socket.create_connection((host, port), timeout=60)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if identity:
        context.load_cert_chain(*identity)
    try:
        if transport == "tls":
            stream = context.wrap_socket(stream)
        stream.sendall(greeting)
        answer = stream.makefile("rb").read(8)
    except (ssl.SSLError, ConnectionError):
        return "refused"
    finally:
        stream.close()
    if not answer or answer.startswith(TLS_ALERT):
        return "refused"
    assert struct.unpack_from(">i", answer, offset) == (expected,), answer
    return "answered"


learner = struct.pack(">iq", OBSERVER_INFO, 0) + framed(struct.pack(">qiq", -1, 0x10000, 0)) + struct.pack(">i", -1)
election = struct.pack(">qq", -65536, ID) + framed(ADDRESS) + framed(struct.pack(">iqqqqi", LOOKING, ID, 0, 0, 0, 1))
print(greet(2888, learner, 0, LEADER_INFO), greet(3888, election, 4, LEADING))
