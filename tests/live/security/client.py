"""client.py get PATH | create PATH VALUE | reconfig LINE | hold: one kazoo session, with the keyword arguments in $OPTIONS.

Prints the znode's value, or the name of the error with which the server refused. A new znode is for the
session's identities alone. `hold` prints the session's id and source address, and stays connected.
"""
import json
import os
import sys
import threading

from kazoo import exceptions
from kazoo.client import KazooClient, KeeperState
from kazoo.security import CREATOR_ALL_ACL


class LoginRequired(exceptions.ZookeeperError):
    """SESSIONCLOSEDREQUIRESASLAUTH, which kazoo does not know. Servers use it for every scheme."""


def finish(result):
    print(result, flush=True)
    os._exit(0)


def main(action, path=None, value=None):
    exceptions.EXCEPTIONS[-124] = LoginRequired
    options = json.loads(os.environ["OPTIONS"])
    logins = [("digest", options.pop("digest"))] if "digest" in options else []
    retry = {"max_tries": 90, "max_delay": 1}
    client = KazooClient(timeout=40, auth_data=logins, connection_retry=retry, command_retry=retry, **options)
    client.add_listener(lambda _: client.client_state == KeeperState.AUTH_FAILED and finish("AuthFailed"))
    client.start(timeout=90)
    try:
        client.retry(client.sync, "/")
        if action == "hold":
            print(hex(client.client_id[0]), client._connection._socket.getsockname()[0], flush=True)
            threading.Event().wait()
        if action == "reconfig":
            client.reconfig(joining=path, leaving=None, new_members=None)
            finish("reconfigured")
        if action == "create":
            client.create(path, value.encode(), acl=CREATOR_ALL_ACL)
        result = client.retry(client.get, path)[0].decode()
    except exceptions.AuthFailedError:
        finish("AuthFailed")
    except (LoginRequired, exceptions.NoAuthError, exceptions.NoNodeError) as error:
        finish(type(error).__name__.removesuffix("Error"))
    client.stop()
    finish(result)


main(*sys.argv[1:])
