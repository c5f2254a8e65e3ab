"""The body of the program `trunkline` in these tests: has `launcher.py` run the command, and passes signals on."""

import json
import os
import signal
import socket
import sys

SIGNALS = (signal.SIGINT, signal.SIGTERM)

signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
with socket.socket(socket.AF_UNIX) as launcher:
    launcher.connect("/run/launcher")
    socket.send_fds(launcher, [b" "], [0, 1, 2])
    launcher.sendall(json.dumps([sys.argv, dict(os.environ), os.environ["PWD"]]).encode() + b"\n")
    replies = launcher.makefile()
    pid = int(replies.readline())
    for one in SIGNALS:
        signal.signal(one, lambda number, frame: os.kill(pid, number))
    signal.pthread_sigmask(signal.SIG_UNBLOCK, SIGNALS)
    sys.exit(int(replies.readline()))
