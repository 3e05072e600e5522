"""stay_connected.py ADDRESS DIRECTORY

Writes over TLS until a line arrives on standard input, and fails if the connection is ever lost.
DIRECTORY has the files of `tls client`.
"""
import select
import sys

from kazoo.client import KazooClient


def main(address: str, files: str) -> None:
    client = KazooClient(
        address, timeout=30, use_ssl=True, ca=f"{files}/ca.crt", certfile=f"{files}/tls.crt", keyfile=f"{files}/tls.key"
    )
    states: list[str] = []
    client.add_listener(states.append)
    client.start(timeout=60)
    client.create("/connected", ephemeral=True)
    print("connected", flush=True)
    while not select.select([sys.stdin], [], [], 0.2)[0]:
        client.set("/connected", b"during")
    client.set("/connected", b"after")
    assert states == ["CONNECTED"], states
    client.stop()


if __name__ == "__main__":
    main(*sys.argv[1:])
