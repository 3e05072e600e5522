"""Reads a JSON list of requests from standard input, runs each in a kazoo session of its own, and prints their results.

A request has an `action`, a `path`, a `host`, the `name` that the server's certificate must have, and the `logins`.
Its result is the action's value, or the name of the error.
"""
import json
import logging
import os
import socket
import ssl
import sys
import tempfile
import time
import zlib
from pathlib import Path
from typing import Any

from kazoo import exceptions
from kazoo.client import KazooClient

TLS_PORT = 2182
TIMEOUT = 40


def get(client: KazooClient, path: str) -> str:
    """Returns a short value as text, and a long one as its checksum."""
    data = client.get_async(path).get(timeout=TIMEOUT)[0] or b""
    return data.decode() if len(data) < 100 else str(zlib.crc32(data))


def tree(client: KazooClient, path: str) -> dict[str, str]:
    znodes = {path: get(client, path)}
    for child in client.get_children(path):
        znodes |= tree(client, f"{path}/{child}")
    return znodes


def protect(client: KazooClient, path: str) -> str:
    """Creates a znode with the ACL of its parent, and with its path as its value."""
    return client.create(path, path.encode(), acl=client.get_acls(path.rpartition("/")[0])[0])


def connect(request: dict[str, Any], directory: Path) -> KazooClient:
    logins = request["logins"]
    (directory / "ca").write_text(request["trust"])
    options: dict[str, Any] = {"use_ssl": True, "ca": str(directory / "ca")}
    context = ssl.create_default_context(cadata=request["trust"])
    if "x509" in logins:
        (directory / "key").write_text(logins["x509"])
        options["certfile"] = options["keyfile"] = str(directory / "key")
        context.load_cert_chain(directory / "key")
    if "sasl" in logins:
        user, password = logins["sasl"].split(":", 1)
        options["sasl_options"] = {"mechanism": "DIGEST-MD5", "username": user, "password": password}
    if "digest" in logins:
        options["auth_data"] = [("digest", logins["digest"])]
    if request["action"] == "tree":  # kazoo does not verify the server's name.
        context.wrap_socket(socket.create_connection((request["host"], TLS_PORT), TIMEOUT), server_hostname=request["name"]).close()
    return KazooClient(f"{request['host']}:{TLS_PORT}", timeout=TIMEOUT, connection_retry={"max_tries": 0}, **options)


def hold(request: dict[str, Any], directory: Path) -> None:
    """Opens `count` sessions, writes to the file `path`, and waits until that file or the server is gone."""
    clients, marker = [connect(request, directory) for _ in range(request["count"])], Path(request["path"])
    for client in clients:
        client.start(TIMEOUT)
    marker.write_text("open")
    while marker.exists() and clients[0].connected:
        time.sleep(0.2)
    for client in clients:
        client.stop()


def perform(request: dict[str, Any], directory: Path) -> Any:
    if request["action"] == "hold":
        return hold(request, directory)
    client = connect(request, directory)
    try:
        connected, deadline = client.start_async(), time.monotonic() + TIMEOUT
        while not connected.wait(0.05):
            if client._connection.connection_stopped.is_set() or deadline < time.monotonic():
                return "NoSession"
        client.sync_async("/").get(timeout=TIMEOUT)
        return {"get": get, "tree": tree, "protect": protect}[request["action"]](client, request["path"])
    finally:
        client.stop()


def result(request: dict[str, Any]) -> Any:
    with tempfile.TemporaryDirectory() as directory:
        try:
            return perform(request, Path(directory))
        except (exceptions.KazooException, OSError) as error:
            return repr(error)


logging.disable()
# kazoo does not know the error with which a server closes a session that lacks the required login.
exceptions.EXCEPTIONS[-124] = exceptions.NoAuthError
# Otherwise, kazoo parses and trusts the CAs of the system in every session.
os.environ["SSL_CERT_FILE"] = os.environ["SSL_CERT_DIR"] = os.devnull
json.dump([result(it) for it in json.load(sys.stdin)], sys.stdout)
