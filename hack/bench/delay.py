#!/usr/bin/env python3
"""bench/delay.py PORT MILLISECONDS: a slow link to the test bed's API server, which listens on 127.0.0.1 at PORT.

Listens on a free port of 127.0.0.1 and prints it. Adds MILLISECONDS to every round trip, half in each direction, and does
not limit the bandwidth.
"""
import asyncio
import contextlib
import sys
import time

LOOPBACK = "127.0.0.1"


async def forward(source: asyncio.StreamReader, target: asyncio.StreamWriter, delay: float) -> None:
    """Keeps reading while earlier bytes wait, so that the delays of pipelined requests overlap."""
    in_transit: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue()

    async def receive() -> None:
        with contextlib.suppress(ConnectionError):
            while data := await source.read(1 << 16):
                in_transit.put_nowait((time.monotonic() + delay, data))
        in_transit.put_nowait((time.monotonic() + delay, b""))

    async def deliver() -> None:
        with contextlib.closing(target):
            while True:
                due, data = await in_transit.get()
                await asyncio.sleep(due - time.monotonic())
                if not data or target.is_closing():
                    return
                target.write(data)

    await asyncio.gather(receive(), deliver())


async def main(port: int, delay: float) -> None:
    async def connect(from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        await asyncio.sleep(2 * delay)  # TCP's handshake takes a round trip
        from_server, to_server = await asyncio.open_connection(LOOPBACK, port)
        await asyncio.gather(forward(from_client, to_server, delay), forward(from_server, to_client, delay))

    server = await asyncio.start_server(connect, LOOPBACK, 0)
    print(server.sockets[0].getsockname()[1], flush=True)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main(int(sys.argv[1]), float(sys.argv[2]) / 2000))
