"""What the Python scripts of the logins have in common.

The third argument is a folder: `logins.json` says where a library's listeners are and for how long a connection stays
in use, and beside it are the certificates and the token.
"""

import json
import os
import threading
import time

from checks import Suite, same

suite = Suite()

with open(os.path.join(suite.phase, "logins.json"), encoding="utf-8") as plan:
    PLAN = json.load(plan)

USER, PASSWORD = PLAN["user"], PLAN["password"]


def file(name):
    return os.path.join(suite.phase, name)


def token():
    with open(file("token"), encoding="utf-8") as held:
        return held.read()


def bootstrap(login):
    """TLS with and without a certificate have listeners of their own; everything else is a login by SASL."""
    return PLAN.get(login, suite.bootstrap)


def stays(login, send, receive):
    """Sends a record at a time while sessions end, reads along, and misses none in the end."""
    sent, found = [], []
    end = None
    # The time counts from the first record on that came back: by then everybody has logged in.
    while end is None or time.monotonic() < end:
        value = b"%d" % len(sent)
        send(value)
        sent.append(value)
        found.extend(receive())
        if found and end is None:
            end = time.monotonic() + PLAN["seconds"]
    last = time.monotonic() + 20
    while len(found) < len(sent) and time.monotonic() < last:
        found.extend(receive())
    same(sent, found, "records by " + login)


def check_all(function):
    """All logins at once, for each of them takes its time."""
    checks = [
        threading.Thread(target=suite.check, args=(function, login), kwargs={"label": login}) for login in PLAN["logins"]
    ]
    for each in checks:
        each.start()
    for each in checks:
        each.join()
    suite.end()
