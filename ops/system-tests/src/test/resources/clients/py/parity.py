"""Serves the parity gate: names the operations of a driver, then answers each line of input with one line."""

import json
import os
import re
import sys

BOOTSTRAP, SASL_BOOTSTRAP, USER, PASSWORD = sys.argv[1:5]
SECONDS = 60


def serve(driver, refusal, code_of):
    """`refusal` is the library's class of errors. Any other error ends the script."""
    operations = {
        re.sub("_(.)", lambda letter: letter[1].upper(), name): getattr(driver, name)
        for name in vars(type(driver))
        if not name.startswith("_")
    }
    print(*operations, flush=True)
    for line in sys.stdin:
        name, *words = line.split()
        arguments = [int(word) if re.fullmatch(r"-?\d+", word) else word for word in words]
        try:
            print("ok", json.dumps(operations[name](*arguments), default=str), flush=True)
        except refusal as error:
            print("refused", code_of(error), flush=True)
    # Clients keep threads of their own.
    os._exit(0)
